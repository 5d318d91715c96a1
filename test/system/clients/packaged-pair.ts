/** Two temporary hosts, n1 and n2, that run Holdfast from its Debian package instead of Pacemaker. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { PEERS } from '@holdfast/base/test/needs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { packagesOf } from '@holdfast/harness/builds.js';
import { corosyncConf } from '@holdfast/harness/corosync-conf.js';
import { enterMachine, UNSHARE_MACHINE } from '@holdfast/harness/machine-lab.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { makeSwitchNetwork, networkAddress } from '@holdfast/harness/switch-network.js';
import type { Test } from 'tap';

const NAMES = ['n1', 'n2'] as const;
const HOST = join(CHECKOUT, 'test/system/clients/host.sh');
const ENVIRONMENT = {
  PATH: `/usr/sbin:/usr/bin:/sbin:/bin:${dirname(process.execPath)}`,
  HOME: '/root',
  LANG: 'C.UTF-8',
};

/** Runs a shell command as root on n1, in root's home directory. */
export type OnHost = (command: string, input?: string) => Promise<EndedProgram>;

/** Returns the package in `HOLDFAST_PACKAGE`, or builds one. */
async function testedPackage(): Promise<string> {
  const given = process.env['HOLDFAST_PACKAGE'];
  if (given !== undefined) return given;
  const [built = ''] = await packagesOf('deb', '--only', 'holdfast');
  return built;
}

/** Starts the hosts and waits until both are members. They end with the test. */
export async function startPackagedPair(t: Test): Promise<OnHost> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-clients-'));
  const made = await testedPackage();
  const conf = corosyncConf(NAMES, networkAddress, { transport: 'knet', tokenMs: 10_000 });
  writeFileSync(join(directory, 'corosync.conf'), conf);
  writeFileSync(join(directory, 'authkey'), randomBytes(256), { mode: 0o400 });
  const network = makeSwitchNetwork();
  const hosts = NAMES.map((name, index) => {
    const words = [
      name,
      networkAddress(index + 1),
      network.name,
      directory,
      join(PEERS, 'pcs'),
      made,
    ];
    const [program = '', ...options] = UNSHARE_MACHINE;
    return spawn(program, [...options, 'sh', HOST, ...words], {
      env: ENVIRONMENT,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
  });
  t.teardown(() => {
    for (const host of hosts) host.kill('SIGKILL');
    network.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const enter = enterMachine(hosts[0]?.pid ?? 0);
  // Until the host has its own /run, a command would see the files of this machine.
  const guarded = 'test -d /run/overlay && cd /root || exit';
  const run: OnHost = (command, input) =>
    runProgram([...enter, 'sh', '-c', `${guarded}\n${command}`], { env: ENVIRONMENT }, input);
  await eventually(
    'both hosts are online',
    async () => {
      const { out, err } = await run('/usr/lib/holdfast/bin/crm_mon -1');
      return out.includes('Online: [ n1 n2 ]') || out + err;
    },
    { timeoutMs: 300_000, intervalMs: 1000 },
  );
  return run;
}
