/** `crm ra test` finds agents that leave something behind, miss an instance, or harm a bystander. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { builtRelease, missingRelease, RELEASES } from '../../compatibility/build-release.ts';
import { type AgentParameters, testAgentOnOwnHost } from './own-host.ts';
import { GOOD_AGENT } from './planted.ts';

const skip = missing({ root: true, packages: ['iproute2'] });
const folder = mkdtempSync(join(tmpdir(), 'hf-trials-'));
t.teardown(() => {
  rmSync(folder, { recursive: true, force: true });
});

async function failedChecks(
  file: string,
  parameters?: AgentParameters,
): Promise<readonly string[]> {
  const { checks, obstacle } = await testAgentOnOwnHost(file, parameters);
  if (obstacle !== undefined) throw new Error(obstacle);
  return checks.filter(({ outcome }) => outcome === 'failed').map(({ name }) => name);
}

/** Each is inserted at the beginning of an action of the correct agent. */
const INJECTED = [
  {
    why: 'a daemon with an empty environment is left running',
    action: 'start',
    check: 'leftovers',
    command: 'runs || (cd /; env -i setsid sleep 900 >/dev/null 2>&1 &)',
  },
  {
    why: 'a filesystem is left mounted',
    action: 'start',
    check: 'leftovers',
    command: 'mkdir -p /run/scratch; mount -t tmpfs scratch /run/scratch',
  },
  {
    why: 'the agent relies on a state file',
    action: 'monitor',
    check: 'process-by-hand',
    command: '[ -e "$state.role" ] || exit 7',
  },
  {
    why: 'processes are killed by name',
    action: 'stop',
    check: 'process-bystander',
    command:
      'for pid in $(pgrep -x sleep); do grep -qz ^OCF_RESOURCE /proc/$pid/environ || kill $pid; done',
  },
];

for (const { why, action, check, command } of INJECTED) {
  void t.test(why, { skip, timeout: 300_000 }, async (t) => {
    const file = join(mkdtempSync(join(folder, 'agent-')), 'worker');
    const text = readFileSync(GOOD_AGENT, 'utf8').replace(
      `\n${action})\n`,
      (label) => `${label}${command}\n`,
    );
    writeFileSync(file, text, { mode: 0o755 });
    t.ok((await failedChecks(file)).includes(check));
  });
}

for (const release of RELEASES.filter(({ version }) => version === '0.2.0')) {
  const options = { skip: skip || missingRelease(release), timeout: 900_000 };
  const released = async (agent: string): Promise<string> =>
    join(await builtRelease(release), 'agents/ocf/holdfast', agent);

  void t.test(
    'the service agent of 0.2.0 fails, and the current one passes',
    options,
    async (t) => {
      const parameters = { command: 'sleep 600' };
      t.same(await failedChecks(await released('service'), parameters), [
        'wrapper',
        'daemonizing',
        'process-by-hand',
      ]);
      t.same(await failedChecks('ocf:holdfast:service', parameters), []);
    },
  );

  void t.test(
    'the filesystem agent of 0.2.0 fails, and the current one passes',
    options,
    async (t) => {
      mkdirSync(join(folder, 'source'));
      const parameters = {
        device: join(folder, 'source'),
        directory: join(folder, 'data'),
        fstype: 'none',
        options: 'bind',
      };
      t.ok(
        (await failedChecks(await released('filesystem'), parameters)).includes('mount-bystander'),
      );
      t.same(await failedChecks('ocf:holdfast:filesystem', parameters), []);
    },
  );
}
