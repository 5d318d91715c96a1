- name: Install the packages of the distribution
  ansible.builtin.package:
    name: '{{ holdfast_system_packages }}'
    update_cache: '{{ not ansible_check_mode }}'
  register: holdfast_system_result
  when: holdfast_system_packages | length > 0

- name: Provide the package files
  ansible.builtin.import_tasks: copy-packages.yml

# holdfast depends on holdfast-runtime, which sorts first.
- name: Install the Debian packages
  ansible.builtin.apt:
    deb: '/var/cache/holdfast/{{ item }}'
  loop: "{{ holdfast_packages | reject('search', '[.]rpm$') | map('basename') | sort }}"
  when: not (ansible_check_mode and holdfast_copies is changed)

- name: Install the RPMs
  vars:
    holdfast_rpms: "{{ holdfast_packages | select('search', '[.]rpm$') | map('basename') | list }}"
  ansible.builtin.package:
    name: "{{ holdfast_rpms | map('regex_replace', '^', '/var/cache/holdfast/') | list }}"
    state: present
    # npm run package:rpm does not sign the packages.
    disable_gpg_check: true
  when: holdfast_rpms | length > 0 and not (ansible_check_mode and holdfast_copies is changed)
