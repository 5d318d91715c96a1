- name: Require a ready pair
  ansible.builtin.import_tasks: require-ready.yml
  vars:
    holdfast_wait: 10

# An unreachable repository should stop the play before any service moves.
- name: Update the package lists
  ansible.builtin.package:
    update_cache: true
  changed_when: false

- name: Move the services to the other node
  when: not ansible_check_mode
  block:
    - name: Put the node in standby
      ansible.builtin.command: /usr/sbin/holdfast-crm --wait node standby {{ holdfast_node_name | quote }}
      timeout: '{{ holdfast_ready_timeout }}'
      changed_when: true

    - name: Check that no service is down
      ansible.builtin.command: '{{ holdfast_status_command }}'
      register: holdfast_status_result
      until: holdfast_status.findings is defined and 'down' not in holdfast_status.findings | map(attribute='impact')
      retries: 6
      delay: 5
      changed_when: false

  rescue:
    - name: Let the services return
      ansible.builtin.command: /usr/sbin/holdfast-crm node online {{ holdfast_node_name | quote }}
      changed_when: true

    - name: Stop because the services did not move
      ansible.builtin.fail:
        msg: The other node did not take over the services. {{ holdfast_node_name }} is online again and was not patched. See crm status.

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
