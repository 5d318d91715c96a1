/** Makes hathree a libvirt host. Each node has an empty QEMU domain, and runs exactly while that domain does. */
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

export const LIBVIRT_PACKAGES = ['libvirt-daemon-system', 'qemu-system-x86'];

export const domainOf = ({ name }: SystemdHost): string => `vm-${name}`;

/** A container cannot create device nodes or set trusted extended attributes. */
const QEMU_CONF = `namespaces = []
cgroup_controllers = []
security_driver = "none"
remember_owner = 0
`;

/** libvirt waits for the hook, so `virsh destroy` returns only after the node is off. */
const HOOK = String.raw`#!/usr/bin/python3
import json, socket, sys
sys.stdin.read()
button = {"started": "on", "stopped": "off"}.get(sys.argv[2])
if button:
    request = {"do": "press", "machine": sys.argv[1].removeprefix("vm-"), "button": button}
    with socket.socket(socket.AF_UNIX) as lab:
        lab.connect("/srv/share/lab.sock")
        lab.sendall(json.dumps(request).encode() + b"\n")
        sys.exit(json.loads(lab.makefile().readline()).get("error"))
`;

export async function startLibvirt({ one, two, three, client }: SystemdHosts): Promise<void> {
  await client.must('ln /run/site/lab/control.sock /run/site/share/lab.sock');
  await three.install(...LIBVIRT_PACKAGES);
  await three.write('/etc/libvirt/qemu.conf', QEMU_CONF);
  await three.write('/etc/libvirt/hooks/qemu', HOOK, 0o755);
  await three.must('adduser anna libvirt; systemctl restart libvirtd');
  for (const name of [one, two].map(domainOf)) {
    const xml = `<domain type="qemu"><name>${name}</name><memory unit="MiB">16</memory><os><type arch="x86_64">hvm</type></os></domain>`;
    await three.must(`virsh define <(cat); virsh start ${name}`, xml);
  }
}
