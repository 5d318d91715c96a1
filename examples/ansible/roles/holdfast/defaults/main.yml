holdfast_nodes: "{{ groups['holdfast'] }}"
holdfast_node_name: '{{ inventory_hostname_short }}'
holdfast_packages: []
holdfast_options: {}
holdfast_fence_password: ''
holdfast_second_fence_password: ''
holdfast_system_packages: []
holdfast_arbitrator: {}
holdfast_services: []
holdfast_alerts: {}
holdfast_heartbeat: {}
holdfast_ready_timeout: 600
holdfast_rehearse: false
# An inventory for 0.4.0, whose role left existing nodes alone, has none of these variables.
holdfast_require_match: >-
  {{ [holdfast_second_fence_password, holdfast_system_packages, holdfast_arbitrator, holdfast_services, holdfast_alerts,
      holdfast_heartbeat, holdfast_rehearse | bool, holdfast_watchdog is defined, holdfast_web is defined] is any }}
