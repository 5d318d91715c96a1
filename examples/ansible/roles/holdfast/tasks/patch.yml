- name: Provide the package files
  ansible.builtin.import_tasks: copy-packages.yml

- name: Patch the pair from its first host
  when: inventory_hostname == holdfast_nodes | first
  vars:
    holdfast_extras: >-
      {{ (holdfast_system_packages + holdfast_packages | map('basename') | map('regex_replace', '^', '/var/cache/holdfast/') | list)
         | map('quote') | join(' ') }}
    # npm run package:rpm does not sign the packages.
    holdfast_upgrades:
      apt: apt-get update --error-on=any && apt-get upgrade --with-new-pkgs && apt-get install {{ holdfast_extras }}
      dnf: dnf --assumeyes --refresh upgrade && dnf --assumeyes --setopt=localpkg_gpgcheck=0 install {{ holdfast_extras }}
      zypper: zypper --non-interactive update && zypper --non-interactive install --allow-unsigned-rpm {{ holdfast_extras }}
    holdfast_patch: "{{ (holdfast_patch_result.stdout | default('') or '{}') | from_json }}"
  block:
    - name: Start the patch, or resume it
      holdfast_crm:
        command: "{{ ['cluster', 'patch'] + ([holdfast_upgrades[ansible_facts.pkg_mgr | replace('dnf5', 'dnf')]] if holdfast_extras else []) }}"
        options:
          { 'yes': true, reboot: true, detach: true, timeout: '{{ holdfast_ready_timeout }}s' }

    - name: Wait for the result
      ansible.builtin.include_tasks: patch-result.yml
      when: not ansible_check_mode

    - name: Stop if the patch has stopped
      ansible.builtin.fail:
        msg: "{{ holdfast_patch.errors | default(['there is no result yet']) | join('; ') }}. See crm cluster patch --status."
      when: not ansible_check_mode and holdfast_patch.patch.state | default('') != 'done'
