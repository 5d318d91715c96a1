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
