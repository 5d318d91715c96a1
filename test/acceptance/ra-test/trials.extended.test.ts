/** `crm ra test` finds agents that leave something behind, miss an instance, or harm a bystander. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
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

/** Each wraps a correct agent, and takes the resource for stopped unless the condition holds. */
const BY_NAME_ONLY = [
  { check: 'program-renamed', agent: 'service', condition: 'test -x "${OCF_RESKEY_command%% *}"' },
  {
    check: 'directory-renamed',
    agent: 'service',
    condition: 'test -e "$OCF_RESKEY_directory/orders"',
  },
  { check: 'mount-renamed', agent: 'filesystem', condition: 'test -d "$OCF_RESKEY_directory"' },
];

for (const { check, agent, condition } of BY_NAME_ONLY) {
  void t.test(
    `an agent that relies on a name fails ${check}`,
    { skip, timeout: 600_000 },
    async (t) => {
      const data = mkdtempSync(join(folder, 'data-'));
      writeFileSync(join(data, 'orders'), 'kept');
      const file = join(mkdtempSync(join(folder, 'agent-')), agent);
      const correct = fileURLToPath(
        new URL(`../../../../agents/ocf/holdfast/${agent}`, import.meta.url),
      );
      const script = `#!/bin/sh\n${condition} || case $1 in monitor) exit 7 ;; stop) exit 0 ;; esac\nPATH='${dirname(process.execPath)}':$PATH exec '${correct}' "$@"\n`;
      writeFileSync(file, script, { mode: 0o755 });
      const parameters =
        agent === 'service'
          ? { command: '/bin/sleep 600', directory: data }
          : { device: data, directory: `${data}-mounted`, fstype: 'none', options: 'bind' };
      t.same(await failedChecks(file, parameters), [check]);
      t.equal(readFileSync(join(data, 'orders'), 'utf8'), 'kept');
    },
  );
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
