holdfast:
  hosts:
    haone:
      holdfast_options: { fence: pdu, fence-address: 192.0.2.254, fence-plug: 1 }
    hatwo:
      holdfast_options: { fence: pdu, fence-address: 192.0.2.254, fence-plug: 2 }
  vars:
    holdfast_cluster_name: shop
    holdfast_packages: "{{ query('fileglob', playbook_dir ~ '/../../dist/holdfast*.deb') }}"
    # The SNMP community of the PDU. Keep a real one in Ansible Vault.
    holdfast_fence_password: private
