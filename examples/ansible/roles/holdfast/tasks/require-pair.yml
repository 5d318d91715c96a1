- name: Require both hosts
  ansible.builtin.assert:
    that:
      - holdfast_nodes | length == 2
      - holdfast_nodes | sort == ansible_play_batch | sort
    fail_msg: >-
      The role needs exactly the two hosts in holdfast_nodes ({{ holdfast_nodes | join(', ') }}), but is running on
      {{ ansible_play_batch | join(', ') }}. Make both reachable, and do not use --limit or serial.
    quiet: true
