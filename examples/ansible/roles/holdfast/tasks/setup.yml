# On a node, init and join only compare the options with the cluster.
- name: Create the cluster, or compare the node with its options
  holdfast_crm:
    command: [cluster, init]
    # A cluster that has only watchdog fencing needs its arbitrator from the start.
    options: >-
      {{ holdfast_node_options | dict2items | rejectattr('key', 'in', ['replace'] if holdfast_is_node else [])
         | list | items2dict | combine(
           {'name': holdfast_cluster_name} if holdfast_cluster_name is defined else {},
           holdfast_arbitrator if holdfast_options.fence | default('') == 'watchdog' and not holdfast_is_node else {}) }}
    secrets: '{{ holdfast_node_secrets }}'
    pending: '{{ not holdfast_was_installed }}'
    advisory: '{{ holdfast_is_node and not holdfast_require_match | bool }}'
  when: holdfast_is_node or inventory_hostname == holdfast_first

- name: Add the second host
  when: not holdfast_is_node and inventory_hostname != holdfast_first and holdfast_first in ansible_play_batch
  block:
    - name: Report the join in check mode
      ansible.builtin.debug:
        msg: crm cluster join would be run
      changed_when: true
      when: ansible_check_mode

    - name: Join the cluster
      ansible.builtin.include_tasks: join.yml
      when: not ansible_check_mode
