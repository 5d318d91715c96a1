holdfast_nodes: "{{ groups['holdfast'] }}"
holdfast_node_name: '{{ inventory_hostname_short }}'
holdfast_packages: []
holdfast_options: {}
holdfast_fence_password: ''
