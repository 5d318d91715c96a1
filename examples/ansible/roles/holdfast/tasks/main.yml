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
    holdfast_was_installed: '{{ holdfast_copies is not changed and holdfast_system_result is not changed }}'

# A host that cannot be asked may already run the cluster, and the other one must not create a second cluster.
- name: Require both hosts
  ansible.builtin.import_tasks: require-pair.yml

- name: Choose the host that creates the cluster or already runs it
  ansible.builtin.set_fact:
    holdfast_first: >-
      {{ (holdfast_nodes | map('extract', hostvars) | selectattr('holdfast_is_node')
          | map(attribute='inventory_hostname') | list + holdfast_nodes) | first }}
    # Check mode skips changes on which later commands may depend.
    holdfast_is_pending: >-
      {{ ansible_check_mode and not (holdfast_has_pair and
         holdfast_nodes | map('extract', hostvars, 'holdfast_was_installed') is all) }}

- name: Set up the cluster
  ansible.builtin.import_tasks: setup.yml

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
  check_mode: false
  when: holdfast_has_pair or not ansible_check_mode

- name: Stop if the setup of the other host has failed
  ansible.builtin.import_tasks: require-pair.yml

- name: Configure the cluster
  ansible.builtin.import_tasks: configure.yml
  when: inventory_hostname == holdfast_first

- name: Configure the heartbeat
  ansible.builtin.import_tasks: heartbeat.yml
  when: holdfast_first in ansible_play_batch

- name: Rehearse a failover
  ansible.builtin.include_tasks: rehearse.yml
  when: holdfast_rehearse | bool and inventory_hostname == holdfast_first and ansible_play_batch | length == 2
