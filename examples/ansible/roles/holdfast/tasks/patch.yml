- name: Require a ready pair
  ansible.builtin.import_tasks: require-ready.yml
  vars:
    holdfast_wait: 10

# An unreachable repository should stop the play before any service moves.
- name: Update the package lists
  ansible.builtin.package:
    update_cache: true
  changed_when: false

- name: Vacate the node
  ansible.builtin.import_tasks: standby.yml

- name: Install the updates with apt
  ansible.builtin.apt:
    upgrade: safe
  when: ansible_facts.pkg_mgr == 'apt'

- name: Install the updates with another package manager
  ansible.builtin.package:
    name: '*'
    state: latest
  when: ansible_facts.pkg_mgr != 'apt'

- name: Install the packages of the site
  ansible.builtin.import_tasks: install.yml

# The other node may have failed during the updates, and this one must then take over.
- name: Check again that the node is not needed
  ansible.builtin.import_tasks: standby.yml

- name: Reboot
  ansible.builtin.reboot:
    reboot_timeout: '{{ holdfast_ready_timeout }}'

- name: Bring the node back
  when: not ansible_check_mode
  block:
    - name: Wait for the node to join
      ansible.builtin.command: /usr/sbin/holdfast-crm cluster wait_for_startup {{ holdfast_ready_timeout | int }}
      changed_when: false

    - name: End the standby
      ansible.builtin.command: /usr/sbin/holdfast-crm --wait node online {{ holdfast_node_name | quote }}
      timeout: '{{ holdfast_ready_timeout }}'
      changed_when: true

    - name: Wait for the data to catch up
      ansible.builtin.import_tasks: require-ready.yml
