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
      until: holdfast_is_current and 'down' not in holdfast_status.findings | map(attribute='impact')
      retries: 6
      delay: 5
      changed_when: false

  rescue:
    - name: Let the services return
      ansible.builtin.command: /usr/sbin/holdfast-crm node online {{ holdfast_node_name | quote }}
      changed_when: true

    - name: Stop because the services are down
      ansible.builtin.fail:
        msg: The services do not run on the other node. {{ holdfast_node_name }} is online again and was not rebooted. See crm status.
