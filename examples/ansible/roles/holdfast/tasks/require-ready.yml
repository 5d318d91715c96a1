# crm status exits with 0 whatever the verdict is.
- name: Wait for the failover to be ready
  ansible.builtin.command: '{{ holdfast_status_command }}'
  register: holdfast_status_result
  until: holdfast_is_ready
  retries: '{{ [holdfast_ready_timeout | int // 5, 1] | max }}'
  delay: 5
  changed_when: false
  check_mode: false
  # The next task reports the causes, without the rest of the status.
  ignore_errors: true
  no_log: true

- name: Stop if the failover is not ready
  ansible.builtin.fail:
    msg: >-
      The failover is not ready ({{ holdfast_status.failover.state | default(holdfast_status_result.stderr) | default('unknown') }}).
      {% for cause in holdfast_status.failover.causes | default([]) %}{{ cause.text }}{{ ': ' ~ cause.fix if cause.fix else '' }}. {% endfor %}See
      crm status on {{ inventory_hostname }}.
  when: not holdfast_is_ready
