- name: Configure the arbitrator
  holdfast_crm:
    command: [cluster, init, qdevice]
    options: '{{ holdfast_arbitrator }}'
    pending: '{{ holdfast_is_pending }}'
  register: holdfast_arbitrator_result
  when: holdfast_arbitrator | length > 0

- name: Add the watchdog as the last fencing level
  holdfast_crm:
    command: [cluster, init, watchdog]
    options: '{{ holdfast_watchdog }}'
    pending: '{{ holdfast_is_pending or holdfast_arbitrator_result is changed }}'
  when: holdfast_watchdog is defined

# Ansible prints the items of a loop, and a service may have a password.
- name: Set up the services
  ansible.builtin.include_tasks: service.yml
  loop: '{{ range(holdfast_services | length) | list }}'
  loop_control:
    loop_var: holdfast_index

- name: Configure the alerts
  holdfast_alerts:
    alerts: '{{ holdfast_alerts }}'
  when: holdfast_alerts | length > 0 and (holdfast_is_node or not ansible_check_mode)
