- name: Run crm setup {{ holdfast_services[holdfast_index].recipe }}
  vars:
    holdfast_service: '{{ holdfast_services[holdfast_index] }}'
  holdfast_crm:
    command: [setup, '{{ holdfast_service.recipe }}', --yes]
    options: '{{ holdfast_service.options }}'
    secrets:
      password-file: "{{ holdfast_service.password | string if 'password' in holdfast_service else '' }}"
    pending: '{{ holdfast_is_pending }}'
  register: holdfast_service_result

- name: Record that check mode has skipped the service
  ansible.builtin.set_fact:
    holdfast_is_pending: true
  when: ansible_check_mode and holdfast_service_result is changed
