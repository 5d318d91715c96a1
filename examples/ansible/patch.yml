- name: Update and reboot the hosts, one at a time
  hosts: holdfast
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Patch the host
      ansible.builtin.import_role:
        name: holdfast
        tasks_from: patch
