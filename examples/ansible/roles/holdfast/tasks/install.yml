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

# holdfast depends on holdfast-runtime, which sorts first.
- name: Install the packages
  ansible.builtin.apt:
    deb: '/var/cache/holdfast/{{ item }}'
  loop: "{{ holdfast_packages | map('basename') | sort }}"
  when: not (ansible_check_mode and holdfast_copies is changed)
