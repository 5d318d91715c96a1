# The rehearsal cuts the power of this host, and `until` gives up on an unreachable host. This file therefore includes
# itself, with growing pauses that add up to half an hour.
- name: Let the rehearsal continue
  ansible.builtin.pause:
    seconds: '{{ 15 + 3 * holdfast_polls | int }}'

- name: Read the status, which fails while the host is off
  ansible.builtin.command: '{{ holdfast_status_command }}'
  register: holdfast_status_result
  timeout: 60
  changed_when: false
  ignore_errors: true
  ignore_unreachable: true

- name: Count the attempt
  ansible.builtin.set_fact:
    holdfast_polls: '{{ holdfast_polls | int + 1 }}'

- name: Wait for the result
  ansible.builtin.include_tasks: rehearsal-result.yml
  when: not holdfast_has_result and holdfast_polls | int <= 30
