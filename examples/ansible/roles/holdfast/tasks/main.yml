- name: Install the packages
  ansible.builtin.import_tasks: install.yml

- name: Read the state of the setup
  ansible.builtin.slurp:
    src: /var/lib/holdfast/bootstrap.json
  register: holdfast_record
  failed_when: false

- name: Look for a cluster configuration
  ansible.builtin.stat:
    path: /etc/holdfast/corosync.conf
  register: holdfast_conf

- name: Determine whether the host is a cluster node
  ansible.builtin.set_fact:
    holdfast_is_node: >-
      {{ holdfast_conf.stat.exists and
         (holdfast_record.content is undefined or (holdfast_record.content | b64decode | from_json).isComplete) }}
    holdfast_known_name: '{{ holdfast_node_name }}'

# A host that cannot be asked may already run the cluster, and the other one must not create a second cluster.
- name: Require both hosts
  ansible.builtin.assert:
    that:
      - holdfast_nodes | length == 2
      - holdfast_nodes | sort == ansible_play_batch | sort
    fail_msg: >-
      The role needs exactly the two hosts in holdfast_nodes ({{ holdfast_nodes | join(', ') }}), but is running on
      {{ ansible_play_batch | join(', ') }}. Make both reachable, and do not use --limit or serial.
    quiet: true

- name: Choose the host that creates the cluster or already runs it
  ansible.builtin.set_fact:
    holdfast_first: >-
      {{ (holdfast_nodes | map('extract', hostvars) | selectattr('holdfast_is_node')
          | map(attribute='inventory_hostname') | list + holdfast_nodes) | first }}

- name: Report the setup in check mode
  ansible.builtin.debug:
    msg: "crm cluster {{ 'init' if inventory_hostname == holdfast_first else 'join' }} would be run"
  changed_when: true
  when: ansible_check_mode and not holdfast_is_node

- name: Set up the cluster
  ansible.builtin.import_tasks: setup.yml
  when: not ansible_check_mode and not holdfast_is_node

- name: Check that both hosts belong to one cluster
  ansible.builtin.command:
    argv:
      [
        grep,
        -qE,
        '^\s*name:\s*{{ hostvars[item].holdfast_known_name | regex_escape }}\s*$',
        /etc/holdfast/corosync.conf,
      ]
  loop: '{{ holdfast_nodes }}'
  changed_when: false
