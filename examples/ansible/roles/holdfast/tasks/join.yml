# An invitation needs no SSH access between the two hosts.
- name: Join with an invitation
  vars:
    holdfast_invitation: '{{ holdfast_secrets }}-invitation'
    holdfast_code_pattern: '(?m)^ +(\S+)$'
  block:
    - name: Invite the host
      ansible.builtin.shell: >-
        umask 077; rm -f {{ holdfast_invitation }};
        /sbin/start-stop-daemon --start --background --make-pidfile --pidfile {{ holdfast_invitation }}.pid
        --output {{ holdfast_invitation }} --startas /usr/sbin/holdfast-crm -- cluster invite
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
      ansible.builtin.command:
        argv: "{{ ['/usr/sbin/holdfast-crm', 'cluster', 'join', '--code=-'] + holdfast_arguments }}"
        stdin: '{{ holdfast_invitation_text.content | b64decode | regex_findall(holdfast_code_pattern) | first }}'
      changed_when: true

  always:
    - name: Revoke an unused invitation
      ansible.builtin.shell: >-
        /sbin/start-stop-daemon --stop --oknodo --name node --pidfile {{ holdfast_invitation }}.pid --remove-pidfile;
        rm -f {{ holdfast_invitation }} {{ holdfast_invitation }}.pid
      delegate_to: '{{ holdfast_first }}'
      changed_when: false
