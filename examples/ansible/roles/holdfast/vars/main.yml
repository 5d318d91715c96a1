# A replacement inherits the fence device of the node that it replaces.
holdfast_is_replacement: "{{ 'replace' in holdfast_options }}"
holdfast_node_options: >-
  {{ {'node': holdfast_node_name} | combine(
       holdfast_options | dict2items | rejectattr('key', 'match', 'fence') | list | items2dict
       if holdfast_is_replacement else holdfast_options) }}
holdfast_node_secrets: >-
  {{ {} if holdfast_is_replacement else
     {'password-file': holdfast_fence_password, 'second-password-file': holdfast_second_fence_password} }}
holdfast_has_pair: "{{ holdfast_nodes | map('extract', hostvars, 'holdfast_is_node') is all }}"
holdfast_status_command: /usr/sbin/holdfast-crm status --json
# The following describe the last result that was registered as holdfast_status_result.
holdfast_status: '{{ holdfast_status_result.stdout | from_json if holdfast_status_result.rc | default(1) == 0 else {} }}'
holdfast_is_current: '{{ holdfast_status.failover is defined and holdfast_status.failover.isCurrent | default(true) }}'
holdfast_is_ready: "{{ holdfast_is_current and holdfast_status.failover.state == 'ready' }}"
