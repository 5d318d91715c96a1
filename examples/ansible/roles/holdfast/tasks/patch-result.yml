# The patch reboots this host, and `until` gives up on an unreachable host. This file therefore includes itself.
- name: Follow the patch until it ends or the host reboots
  ansible.builtin.command: /usr/sbin/holdfast-crm cluster patch --status --json
  register: holdfast_patch_result
  changed_when: false
  ignore_errors: true
  ignore_unreachable: true

- name: Try again later
  when: holdfast_patch.patch is not defined and holdfast_patch_polls | default(0) | int < 30
  block:
    - name: Count the attempt
      ansible.builtin.set_fact:
        holdfast_patch_polls: '{{ holdfast_patch_polls | default(0) | int + 1 }}'

    - name: Let the host boot
      ansible.builtin.wait_for_connection:
        delay: 10
        timeout: '{{ holdfast_ready_timeout }}'

    - name: Wait for the result
      ansible.builtin.include_tasks: patch-result.yml
