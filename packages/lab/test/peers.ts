/** Runs Debian's SNMP tools and fence agents as clients of the simulated PDU. */
import { spawn } from 'node:child_process';

export type Ran = { readonly code: number | null; readonly out: string };

const WHERE: Readonly<Record<string, string>> = {
  snmpset: '/usr/bin/snmpset',
  snmpget: '/usr/bin/snmpget',
  snmpwalk: '/usr/bin/snmpwalk',
  fence_apc: '/usr/sbin/fence_apc',
  fence_apc_snmp: '/usr/sbin/fence_apc_snmp',
  fence_eaton_snmp: '/usr/sbin/fence_eaton_snmp',
  fence_redfish: '/usr/sbin/fence_redfish',
};

/** Runs a third-party program to completion. Tests that use it are skipped if it is not installed. */
export function runPeer(name: string, args: readonly string[]): Promise<Ran> {
  return run(WHERE[name] ?? name, args);
}

export function run(path: string, args: readonly string[]): Promise<Ran> {
  return new Promise((resolve, reject) => {
    const child = spawn(path, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    let out = '';
    child.stdout.on('data', (text: Buffer) => (out += text.toString()));
    child.stderr.on('data', (text: Buffer) => (out += text.toString()));
    child.on('error', reject);
    child.on('close', (code) => {
      resolve({ code, out });
    });
  });
}
