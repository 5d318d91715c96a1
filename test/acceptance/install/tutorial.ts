/** Follows the tutorial: runs each of its commands, and compares the output with what the page shows. */
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { print } from './hosts.ts';
import { readPage, runTranscripts } from './pages.ts';

/** The page marks the steps that are not commands with comments such as `<!-- power off haone -->`. */
export async function followTutorial(hosts: SystemdHosts): Promise<void> {
  const page = readPage('docs/start/tutorial.md');
  await hosts.each((host) => host.install('nginx'));
  for (const part of page.split(/^(?=<!-- power )/m)) {
    const action = /^<!-- power (on|off) haone -->/.exec(part)?.[1];
    if (action !== undefined) print(`\nhaone is powered ${action}`);
    if (action === 'off') {
      hosts.one.holdBoot();
      await hosts.one.powerOff();
    }
    if (action === 'on') await hosts.one.powerOn();
    await runTranscripts(hosts, part);
  }
}
