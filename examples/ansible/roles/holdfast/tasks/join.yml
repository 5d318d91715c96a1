# An invitation needs no SSH access between the two hosts.
- name: Join with an invitation
  vars:
    holdfast_invitation: /run/holdfast-ansible-invitation
    holdfast_code_pattern: '(?m)^ +(\S+)$'
  block:
    - name: Invite the host
      ansible.builtin.shell: >-
        systemctl stop holdfast-invitation;
        install -m 600 /dev/null {{ holdfast_invitation }} &&
        systemd-run --collect --unit=holdfast-invitation --uid=root
        /bin/sh -c 'exec /usr/sbin/holdfast-crm cluster invite >{{ holdfast_invitation }} 2>&1'
      delegate_to: '{{ holdfast_first }}'
      changed_when: true

    - name: Wait for the invitation
      ansible.builtin.slurp:
        src: '{{ holdfast_invitation }}'
      delegate_to: '{{ holdfast_first }}'
      register: holdfast_invitation_text
      until: holdfast_invitation_text.content | default('') | length > 0
      retries: 60
      delay: 1
      no_log: true

    - name: Check the invitation
      ansible.builtin.fail:
        msg: 'crm cluster invite failed on {{ holdfast_first }}: {{ holdfast_invitation_text.content | b64decode }}'
      when: holdfast_invitation_text.content | b64decode is not search(holdfast_code_pattern)

    - name: Join the cluster
      holdfast_crm:
        command: [cluster, join, --code=-]
        options: '{{ holdfast_node_options }}'
        secrets: '{{ holdfast_node_secrets }}'
        stdin: '{{ holdfast_invitation_text.content | b64decode | regex_findall(holdfast_code_pattern) | first }}'

  always:
    - name: Revoke an unused invitation
      ansible.builtin.shell: systemctl stop holdfast-invitation; rm -f {{ holdfast_invitation }}
      delegate_to: '{{ holdfast_first }}'
      changed_when: false
