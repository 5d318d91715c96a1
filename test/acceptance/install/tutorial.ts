/** Follows the tutorial: runs each of its commands, and compares the output with what the page shows. */
import { type Hosts, print } from './hosts.ts';
import { readPage, runTranscripts, SSH_ANSWERS } from './pages.ts';
import type { TypedAnswer } from './terminal.ts';

const ANSWERS: readonly TypedAnswer[] = [
  ...SSH_ANSWERS,
  [/Addresses .*: $/, ''],
  [/Number or name.*: $/, ''],
  [/\(y\/n\) $/, 'y'],
];

/** The page marks the steps that are not commands with comments such as `<!-- power off haone -->`. */
export async function followTutorial(hosts: Hosts): Promise<void> {
  const page = readPage('docs/start/tutorial.md');
  for (const part of page.split(/^(?=<!-- power )/m)) {
    const action = /^<!-- power (on|off) haone -->/.exec(part)?.[1];
    if (action !== undefined) print(`\nhaone is powered ${action}`);
    if (action === 'off') await hosts.lab.cutPower('haone');
    if (action === 'on') {
      await hosts.lab.switchOn('haone');
      await hosts.untilBooted('haone');
      // The hosts have no service manager that would start the daemon at boot.
      await hosts.type('haone', 'crm cluster start');
    }
    await runTranscripts(hosts, part, ANSWERS);
  }
}
