- name: Read the result of the last rehearsal
  ansible.builtin.command: '{{ holdfast_status_command }}'
  register: holdfast_status_result
  changed_when: false
  check_mode: false
  when: holdfast_is_node or not ansible_check_mode

- name: Record that result
  ansible.builtin.set_fact:
    holdfast_last_rehearsal: "{{ holdfast_status.failover.rehearsal | default({'atMs': 0, 'isGood': false}) }}"
    holdfast_polls: 0

- name: Report the rehearsal in check mode
  ansible.builtin.debug:
    msg: crm cluster rehearse would be run
  changed_when: true
  when: ansible_check_mode and not holdfast_last_rehearsal.isGood

- name: Rehearse
  when: not ansible_check_mode and not holdfast_last_rehearsal.isGood
  vars:
    holdfast_rehearsal_command: /usr/sbin/holdfast-crm cluster rehearse --yes --power-cycle
    holdfast_has_result: '{{ holdfast_status.failover.rehearsal.atMs | default(0) > holdfast_last_rehearsal.atMs }}'
  block:
    - name: Require a ready pair
      ansible.builtin.import_tasks: require-ready.yml

    - name: Check that the rehearsal can start
      ansible.builtin.command: '{{ holdfast_rehearsal_command }} --dry-run'
      changed_when: false

    - name: Start the rehearsal
      ansible.builtin.command: systemd-run --collect --unit=holdfast-first-rehearsal {{ holdfast_rehearsal_command }}
      changed_when: true

    - name: Wait for the result
      ansible.builtin.include_tasks: rehearsal-result.yml

    - name: Stop if the rehearsal has failed
      ansible.builtin.fail:
        msg: >-
          The rehearsal has not passed:
          {{ holdfast_status.failover.rehearsal.text if holdfast_has_result else 'there is no result yet' }}.
          See crm status and journalctl -u holdfast-first-rehearsal.
      when: not (holdfast_has_result and holdfast_status.failover.rehearsal.isGood)
