/** Saves the evidence of a failed row, because the hosts' disks end with the row. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

const QUERIES = 'exec 2>&1; crm status; crm fence status; crm configure show; crm cluster health';
const QUERIES_MS_MAX = 30_000;

/** Returns the nodes' status, and the name of the directory with the logs. */
export async function saveLogs(hosts: SystemdHosts): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-site-'));
  const events = (await hosts.events()).map((event) => `${JSON.stringify(event)}\n`);
  writeFileSync(join(directory, 'power-events'), events.join(''));
  await hosts.each(async (host) => {
    // The disk can also be read while the host is off.
    const { out, err } = await hosts.client.run(`cd /run/site/disks/${host.name}/var/log
      journalctl --directory journal --output short-precise
      tail -v -n 200 holdfast/*.log libvirt/qemu/*.log`);
    writeFileSync(join(directory, `${host.name}.log`), out + err);
    writeFileSync(join(directory, `${host.name}.console`), host.consoleLog());
  });
  const reports = [hosts.one, hosts.two].map(async (node) => {
    const silence = sleep(QUERIES_MS_MAX, { out: '', err: 'no response' }, { ref: false });
    const { out, err } = await Promise.race([node.run(QUERIES), silence]);
    return `== ${node.name}\n${out}${err}`;
  });
  return [...(await Promise.all(reports)), `The logs are in ${directory}`].join('\n');
}
