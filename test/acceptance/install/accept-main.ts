/** Entry point of `npm run accept -- install`. Simulates a first-time user who turns two fresh hosts into a cluster. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { enterMachine, type MachineLab, startMachineLab } from '@holdfast/harness/machine-lab.js';
import {
  makeSwitchNetwork,
  networkAddress,
  type SwitchNetwork,
} from '@holdfast/harness/switch-network.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { runTool } from '@holdfast/harness/command.js';
import { CHECKOUT, runBuildProgram } from '../packages/npm-project.ts';
import { typeAtTerminal, type TypedAnswer } from './terminal.ts';

const HOSTS = ['haone', 'hatwo'] as const;
type Host = (typeof HOSTS)[number];

const TOTAL_MS_MAX = 120_000;
const OWN_MS_MAX = 20_000;
const SCRIPTS = join(CHECKOUT, 'test/acceptance/install');
const FOLDER = process.env['HOLDFAST_DEB_FOLDER'] ?? '/var/tmp/holdfast-deb';
const ENVIRONMENT =
  'env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root TERM=xterm LC_ALL=C.UTF-8';
const SERVICE = `crm configure primitive shop ocf:holdfast:service params command="/usr/bin/sleep infinity" op monitor interval=10s`;

const USAGE = `npm run accept -- install

Needs root and the Debian packages debootstrap, util-linux and iproute2. The first run also needs a Debian mirror.
`;

type Place = {
  readonly folder: string;
  readonly network: SwitchNetwork;
  readonly lab: MachineLab;
};

function tell(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Creates two Debian systems with the packages installed. The time that apt takes is not measured. */
function installHosts(folder: string): void {
  const packages = join(folder, 'packages');
  runBuildProgram('package-deb.mjs', ['--to', packages]);
  const roots = HOSTS.map((name) => join(folder, name));
  const done = spawnSync(join(SCRIPTS, 'debian.sh'), [FOLDER, packages, ...roots], {
    encoding: 'utf8',
  });
  if (done.status !== 0) throw new Error(done.stderr.split('\n').slice(-15).join('\n'));
}

/** Returns the arguments that run `command` as root on a host, or undefined while the host is powered off. */
async function onHost(
  { folder, lab }: Place,
  host: Host,
  command: string,
): Promise<readonly string[] | undefined> {
  const pid = await lab.pidOf(host);
  if (pid === undefined) return undefined;
  const root = ['chroot', join(folder, host), ...ENVIRONMENT.split(' ')];
  return [...enterMachine(pid), ...root, 'sh', '-c', command];
}

async function ask(place: Place, host: Host, command: string): Promise<string> {
  const words = await onHost(place, host, command);
  if (words === undefined) return `${host} has no power`;
  const [program = '', ...rest] = words;
  const { stdout, stderr } = spawnSync(program, rest, { encoding: 'utf8' });
  return `${stdout}${stderr}`;
}

/**
 * Runs a command interactively and prints what the user sees. Returns its duration, excluding the simulated think
 * time.
 */
async function type(
  place: Place,
  host: Host,
  command: string,
  answers: readonly TypedAnswer[],
): Promise<number> {
  tell(`\nroot@${host}:~# ${command}`);
  const quoted = command.replaceAll("'", `'\\''`);
  const words = await onHost(place, host, `script -qec '${quoted}' /dev/null`);
  if (words === undefined) throw new Error(`${host} has no power`);
  const ran = await typeAtTerminal(words, answers);
  tell(ran.screen.trimEnd());
  if (ran.code !== 0) throw new Error(`${command}: exit code ${ran.code ?? 'none'}`);
  return ran.ownMs;
}

async function runsOn(place: Place, asked: Host): Promise<Host | undefined> {
  const status = await ask(place, asked, 'crm status');
  const found = /shop\s.*Started (\w+)/.exec(status)?.[1];
  return HOSTS.find((name) => name === found);
}

async function actOut(place: Place): Promise<boolean> {
  const { network } = place;
  await eventuallyValue(
    'both hosts are up',
    async () => (await Promise.all(HOSTS.map((host) => ask(place, host, 'hostname')))).join(''),
    (seen) => seen === 'haone\nhatwo\n',
    MACHINE_WAIT,
  );
  const startedAt = performance.now();
  const fence = (outlet: number): readonly TypedAnswer[] => [
    [/Addresses .*: $/, ''],
    [/Number or name.*: $/, outlet === 1 ? 'pdu' : ''],
    [/Address of the PDU.*: $/, outlet === 1 ? network.outside : ''],
    [/outlets.*: $/, `${outlet}`],
    [/SNMP community.*: $/, ''],
  ];
  const own = [
    await type(place, 'haone', 'crm cluster init', fence(1)),
    await type(place, 'hatwo', `crm cluster join anna@${networkAddress(1)}`, [
      [/Do the fingerprints match\? \(y\/n\) $/, 'y'],
      [/[Pp]assword .*: $/, 'tea'],
      ...fence(2),
    ]),
    await type(place, 'hatwo', SERVICE, []),
  ];
  await eventuallyValue(
    'the service runs',
    () => runsOn(place, 'hatwo'),
    (seen) => seen !== undefined,
    MACHINE_WAIT,
  );
  const totalMs = performance.now() - startedAt;
  const ownMs = own.reduce((sum, each) => sum + each, 0);
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
  tell(`\nfrom the first command to the running service: ${seconds(totalMs)} (under 120 s)`);
  tell(`the commands alone: ${seconds(ownMs)} (under 20 s)`);

  const lost = (await runsOn(place, 'hatwo')) ?? 'haone';
  const left = lost === 'haone' ? 'hatwo' : 'haone';
  const cutAt = performance.now();
  await place.lab.cutPower(lost);
  await eventuallyValue(
    `the service runs on ${left}`,
    () => runsOn(place, left),
    (seen) => seen === left,
    MACHINE_WAIT,
  );
  tell(
    `${lost} lost its power; ${left} runs the service ${seconds(performance.now() - cutAt)} later`,
  );
  return totalMs < TOTAL_MS_MAX && ownMs < OWN_MS_MAX;
}

async function acceptInstallation(): Promise<boolean> {
  mkdirSync(FOLDER, { recursive: true });
  const folder = mkdtempSync(join(FOLDER, 'install.'));
  const network = makeSwitchNetwork();
  let lab: MachineLab | undefined;
  try {
    tell('installing the packages on two fresh hosts …');
    installHosts(folder);
    lab = startMachineLab({
      ...{ name: 'install', folder, network, machines: HOSTS, pduPort: 161 },
      script: join(SCRIPTS, 'host.sh'),
      words: (host) => [join(folder, host)],
    });
    return await actOut({ folder, network, lab });
  } finally {
    await lab?.end();
    network.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

await runTool(USAGE, {}, acceptInstallation);
