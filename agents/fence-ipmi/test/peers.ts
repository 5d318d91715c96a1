/** Starts two third-party BMC simulators, using the scripts in the shared lab directory. */
import { spawn, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import * as fs from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { type FenceOutcome, hostAgentContext } from '@holdfast/agent';
import { missing, SHARED } from '@holdfast/base/test/needs.js';
import { agent } from '@holdfast/fence-ipmi';

const GIVEN = 'lab/fence';
const SCRIPTS = join(SHARED, GIVEN);
const PYTHON = '/usr/bin/python3';
const LAUNCHER = fileURLToPath(new URL('../../sbin/fence_holdfast_ipmi', import.meta.url));
const MACHINE = 'n1';

/** The reason for skipping tests that need either BMC, if any. */
export const skip = missing({ packages: ['openipmi', 'python3-pyghmi'], shared: [GIVEN] });

export type Given = Readonly<Record<string, string>>;

export type Peer = {
  readonly port: string;
  /** Runs the agent as a plugin. */
  readonly act: (given: Given) => Promise<FenceOutcome>;
  /** Runs the agent as an executable. */
  readonly run: (given: Given) => Promise<FenceOutcome>;
  /** Returns the state of the lab's power switch, regardless of what the BMC reports. */
  readonly power: () => string;
  /** Injects a fault by creating a file with this name. Undefined `content` removes the fault. */
  readonly plant: (fault: string, content: string | undefined) => void;
  readonly stop: () => Promise<void>;
};

const world = hostAgentContext(
  { spawn, fs, kill: () => true, setTimeout, clearTimeout, now: () => Date.now() },
  { env: {}, stateFolder: '/nowhere', log: () => undefined },
);

/** Starts Debian's ipmi_sim, with its machine powered on. */
export async function ipmiSim(kg?: string): Promise<Peer> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-ipmi-sim-'));
  const port = await freePort();
  const script = scripts(directory);
  script('bin/power.sh', MACHINE, 'on');
  script(
    'start-ipmi-sim.sh',
    ...['-n', MACHINE, '-p', port, '-u', 'admin', '-P', 'secret'],
    ...(kg === undefined ? [] : ['-k', kg]),
  );
  return peer(directory, port, () => {
    script('start-ipmi-sim.sh', '-n', MACHINE, '--stop');
    return Promise.resolve();
  });
}

/** Starts pyghmi's BMC, with its machine powered on. */
export async function pyghmi(kg?: string): Promise<Peer> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-pyghmi-'));
  const port = await freePort();
  scripts(directory)('bin/power.sh', MACHINE, 'on');
  const program = join(SCRIPTS, 'ipmi/pyghmi-bmc.py');
  const secrets = ['admin', 'secret', ...(kg === undefined ? [] : [kg])];
  const child = spawn(PYTHON, [program, MACHINE, port, ...secrets], {
    env: { ...process.env, FENCE_LAB_RUN: directory },
    stdio: 'ignore',
  });
  const made = peer(directory, port, async () => {
    const ended = once(child, 'exit');
    child.kill('SIGKILL');
    await ended;
  });
  // Wait until the BMC responds.
  for (let tries = 0; tries < 60; tries += 1) {
    const answer = await made.act({ action: 'monitor', kg: kg ?? '', login_timeout: '500ms' });
    if (answer.code === 0) return made;
  }
  await made.stop();
  throw new Error('the BMC of pyghmi does not answer');
}

function peer(directory: string, port: string, end: () => Promise<void>): Peer {
  const base = { ip: '127.0.0.1', ipport: port, username: 'admin', password: 'secret' };
  const script = scripts(directory);
  const place = join(directory, 'power', MACHINE);
  return {
    port,
    act: (given) => agent.perform({ ...base, ...given }, world),
    run: (given) => execute({ ...base, ...given }),
    power: () => script('bin/power.sh', MACHINE, 'status'),
    plant: (fault, content) => {
      mkdirSync(place, { recursive: true });
      if (content === undefined) rmSync(join(place, fault), { force: true });
      else writeFileSync(join(place, fault), content);
    },
    stop: async () => {
      await end();
      script('bin/power.sh', MACHINE, 'off');
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function scripts(directory: string): (name: string, ...args: readonly string[]) => string {
  const env = { ...process.env, FENCE_LAB_RUN: directory };
  return (name, ...args) => {
    // Background processes started by the script must not keep these pipes open.
    const ran = spawnSync(join(SCRIPTS, name), args, { env, encoding: 'utf8' });
    if (ran.status !== 0) throw new Error(`${name}: ${ran.stdout}${ran.stderr}`);
    return ran.stdout.trim();
  };
}

async function execute(given: Given): Promise<FenceOutcome> {
  const child = spawn(LAUNCHER, [], { stdio: ['pipe', 'pipe', 'pipe'] });
  const lines = Object.entries(given).map(([name, value]) => `${name}=${value}\n`);
  child.stdin.end(`# from a test\n\n${lines.join('')}unknown=ignored\n`);
  const ended = new Promise<number>((resolve) =>
    child.once('exit', (code) => {
      resolve(code ?? -1);
    }),
  );
  const [stdout, stderr, code] = await Promise.all([text(child.stdout), text(child.stderr), ended]);
  return { code, output: `${stdout}${stderr}`.trimEnd() };
}

async function freePort(): Promise<string> {
  const socket = createSocket('udp4');
  socket.bind(0, '127.0.0.1');
  await once(socket, 'listening');
  const { port } = socket.address();
  socket.close();
  return String(port);
}
