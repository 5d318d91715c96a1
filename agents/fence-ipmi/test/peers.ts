/** Starts two third-party BMC simulators, using the scripts in test/harness/scripts/power. */
import { execFileSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import * as fs from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { type FenceOutcome, hostAgentContext } from '@holdfast/agent';
import { missing, ROOT } from '@holdfast/base/test/needs.js';
import { agent } from '@holdfast/fence-ipmi';

const SCRIPTS = join(ROOT, 'test/harness/scripts/power');
const PYTHON = '/usr/bin/python3';
const LAUNCHER = fileURLToPath(new URL('../../sbin/fence_holdfast_ipmi', import.meta.url));

/** The reason for skipping tests that need either BMC, if any. */
export const skip = missing({ packages: ['openipmi', 'python3-pyghmi'] });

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
  controlIpmiSim(directory, 'start', '127.0.0.1', port, kg ?? '');
  return peer(directory, port, () => {
    controlIpmiSim(directory, 'stop');
    return Promise.resolve();
  });
}

/** Starts pyghmi's BMC, with its machine powered on. */
export async function pyghmi(kg?: string): Promise<Peer> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-pyghmi-'));
  const port = await freePort();
  const args = [join(SCRIPTS, 'pyghmi-bmc.py'), directory, port, ...(kg === undefined ? [] : [kg])];
  const child = spawn(PYTHON, args, { stdio: 'ignore' });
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
  return {
    port,
    act: (given) => agent.perform({ ...base, ...given }, world),
    run: (given) => execute({ ...base, ...given }),
    power: () => (existsSync(join(directory, 'off')) ? 'off' : 'on'),
    plant: (fault, content) => {
      if (content === undefined) rmSync(join(directory, fault), { force: true });
      else writeFileSync(join(directory, fault), content);
    },
    stop: async () => {
      await end();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function controlIpmiSim(...args: readonly string[]): void {
  execFileSync(join(SCRIPTS, 'ipmi-sim.sh'), args);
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
