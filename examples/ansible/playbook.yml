- name: Install Holdfast and create a two-node cluster
  hosts: holdfast
  become: true
  roles:
    - holdfast
