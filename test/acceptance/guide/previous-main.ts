/** Entry point of `npm run accept -- previous-guide`, which runs the latest release's guide as an unattended script. */
import { strict as assert } from 'node:assert';
import {
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { LATEST_RELEASE, missingRelease, releasedFile } from '../../compatibility/build-release.ts';
import { print } from '../install/hosts.ts';
import { sectionOf } from '../install/pages.ts';
import { typeAtTerminal } from '../install/terminal.ts';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { type Step, stepsOf } from './transcript.ts';

type Run = (
  host: SystemdHost,
  command: string,
) => Promise<{ readonly code: number | null; readonly screen: string }>;

const PASSWORD_FILE = '/root/password';

/** The options with which a script for that release avoids its questions. Never add one for a newer question. */
const SCRIPT_OPTIONS: readonly (readonly [RegExp, string])[] = [
  [/^crm cluster (init|join|rehearse)\b/, '--yes'],
  [/^crm setup postgres\b/, `--yes --password-file ${PASSWORD_FILE}`],
];

const withTerminal: Run = (host, command) =>
  typeAtTerminal([...host.enter, 'script', '-qec', command, '/dev/null'], []);

const withoutTerminal: Run = async (host, command) => {
  const { code, out, err } = await host.run(command);
  return { code, screen: out + err };
};

function releasedSteps(page: string, heading?: string): readonly Step[] {
  const text = releasedFile(LATEST_RELEASE, `docs/guide/${page}.md`);
  const steps = stepsOf(heading === undefined ? text : sectionOf(text, heading, page));
  const own = steps.filter(({ command }) => command.startsWith('crm '));
  assert.ok(own.length > 0, `${page}.md of ${LATEST_RELEASE.version} has no commands`);
  return own;
}

/** Only the exit code is judged, because the wording of the output is not stable. */
async function runStep(hosts: SystemdHosts, run: Run, step: Step): Promise<void> {
  const host = hosts.host(step.host);
  const options = SCRIPT_OPTIONS.find(([pattern]) => pattern.test(step.command))?.[1];
  const command = options === undefined ? step.command : `${step.command} ${options}`;
  // The reader waits until the status shows the verdict of the page.
  if (command === 'crm status' && step.expected.includes('Failover: ready'))
    await host.until('sleep 1; crm status', /Failover: ready/);
  print(`\nroot@${host.name}:~# ${command}`);
  const { code, screen } = await run(host, command);
  print(screen.trimEnd());
  assert.equal(code, 0, `${command}: exit code ${code ?? 'none'}`);
}

function walk(run: Run, rehearses: boolean): Promise<void> {
  return withHosts({}, async (hosts) => {
    const follow = async (page: string, heading?: string): Promise<void> => {
      for (const step of releasedSteps(page, heading)) await runStep(hosts, run, step);
    };
    await hosts.each((host) => host.install('postgresql'));
    await hosts.one.write(PASSWORD_FILE, 'tiger\n', 0o600);
    await hosts.two.authorizeOn(hosts.one);
    await follow('fencing', 'With a PDU');
    await follow('postgres');
    // Commands warn, and are most likely to gain a question, when a service has nowhere to go.
    await hosts.one.must('crm --wait node standby hatwo');
    for (const step of releasedSteps('maintenance', 'Update or reboot a node'))
      await runStep(hosts, run, { ...step, expected: '' });
    for (const page of ['troubleshoot', 'maintenance', 'monitor']) await follow(page);
    if (!rehearses) return;
    await follow('rehearse');
    await hosts.one.until('sleep 1; crm status', /Last rehearsal: passed/);
  });
}

const WALKS = [
  ['with a terminal at which no user types', withTerminal, false],
  ['without a terminal', withoutTerminal, true],
] as const;

const needs = missingSystemdHosts(['postgresql']) || missingRelease(LATEST_RELEASE);
const rows = WALKS.map(([name, run, rehearses], index): Row => {
  const row = { number: index + 1, name };
  return needs === false ? { ...row, run: () => walk(run, rehearses) } : { ...row, needs };
});

await runAcceptanceList({
  name: 'previous-guide',
  rows,
  count: rows.length,
  needsMax: 0,
  atOnce: 2,
});
