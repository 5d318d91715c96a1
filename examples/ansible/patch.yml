- name: Update and reboot the hosts, one at a time
  hosts: holdfast
  become: true
  any_errors_fatal: true
  tasks:
    - name: Patch the pair
      ansible.builtin.import_role:
        name: holdfast
        tasks_from: patch
