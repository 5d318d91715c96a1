# Keep real passwords and secret URLs in Ansible Vault.
holdfast:
  hosts:
    haone:
      ansible_host: 192.0.2.1
      holdfast_options: { fence: pdu, fence-address: 192.0.2.254, fence-plug: 1 }
    hatwo:
      ansible_host: 192.0.2.2
      holdfast_options: { fence: pdu, fence-address: 192.0.2.254, fence-plug: 2 }
  vars:
    holdfast_cluster_name: store-3
    holdfast_packages: "{{ query('fileglob', playbook_dir ~ '/../../dist/holdfast*.deb') }}"
    holdfast_system_packages: [postgresql]
    holdfast_fence_password: private
    holdfast_arbitrator: { qnetd-hostname: 192.0.2.3 }
    holdfast_services:
      - recipe: postgres
        options: { address: 192.0.2.110, data: new }
        password: change-me
      - recipe: service
        options: { service: shop.service, with: db, check: 'http://192.0.2.110:8080/health' }
    holdfast_alerts:
      chat: alert_webhook meta incidents=true to https://monitor.example.com/alerts
    holdfast_heartbeat: { url: 'https://monitor.example.com/heartbeat', site: store-3 }
