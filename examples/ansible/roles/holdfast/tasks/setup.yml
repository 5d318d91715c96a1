- name: Create or join the cluster
  block:
    - name: Create the directory for secrets
      ansible.builtin.file:
        path: '{{ holdfast_secrets }}'
        state: directory
        mode: '0700'

    - name: Write the password of the fence device
      ansible.builtin.copy:
        content: '{{ holdfast_fence_password }}'
        dest: '{{ holdfast_secrets }}/password'
        mode: '0600'
      no_log: true

    - name: Create the cluster
      ansible.builtin.command:
        argv: >-
          {{ ['/usr/sbin/holdfast-crm', 'cluster', 'init'] + holdfast_arguments
             + (['--name=' ~ holdfast_cluster_name] if holdfast_cluster_name is defined else []) }}
      changed_when: true
      when: inventory_hostname == holdfast_first

    - name: Join the cluster
      ansible.builtin.import_tasks: join.yml
      when: inventory_hostname != holdfast_first and holdfast_first in ansible_play_batch

  always:
    - name: Remove the secrets
      ansible.builtin.file:
        path: '{{ holdfast_secrets }}'
        state: absent
