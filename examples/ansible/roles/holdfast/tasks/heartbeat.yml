- name: Enable the web process
  holdfast_crm:
    command: [web, enable]
    options: '{{ holdfast_web | default({}) }}'
    pending: '{{ holdfast_is_pending }}'
  register: holdfast_web_result
  when: holdfast_web is defined or holdfast_heartbeat | length > 0

- name: Send a heartbeat
  holdfast_crm:
    command: [web, heartbeat, '-']
    options: "{{ holdfast_heartbeat | combine({'url': none}) }}"
    stdin: '{{ holdfast_heartbeat.url }}'
    pending: '{{ holdfast_is_pending or holdfast_web_result is changed }}'
  when: holdfast_heartbeat | length > 0
