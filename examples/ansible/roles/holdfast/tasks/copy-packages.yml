- name: Create the directory for the packages
  ansible.builtin.file:
    path: /var/cache/holdfast
    state: directory
    mode: '0755'
  when: holdfast_packages | length > 0

- name: Copy the packages
  ansible.builtin.copy:
    src: '{{ item }}'
    dest: /var/cache/holdfast/
    mode: '0644'
  loop: '{{ holdfast_packages }}'
  register: holdfast_copies
