/**
 * Two nodes and an arbitrator host, each with its own network, files and processes, so that commands can be run as on
 * real hosts. `crm` sees its root directory at the same path on each host.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { PEERS } from '@holdfast/base/test/needs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { TestCluster } from './cluster.ts';
import { createNamespaceHosts } from './namespaces.ts';
import { newSshKey } from '@holdfast/remote/test/ssh-host.js';
import { CHECKOUT } from './paths.ts';

const SSH_MAIN = join(import.meta.dirname, 'ssh-main.js');
const NAMES = ['haone', 'hatwo', 'third'] as const;

export type HostName = (typeof NAMES)[number];
export type HostLink = readonly [HostName, HostName];

export type ThreeHosts = {
  /** Contains one directory per host, named after the host. */
  readonly cluster: TestCluster;
  readonly addressOf: (host: HostName) => string;
  /** Runs a shell command on the host, with `$HOLDFAST_ROOT` set to that host's root directory. */
  readonly run: (host: HostName, line: string) => Promise<EndedProgram>;
  /** Like `run`, but returns the output and throws unless the exit code is 0. */
  readonly must: (host: HostName, line: string) => Promise<string>;
  /** Starts a background command, which runs until it exits or the hosts are closed. */
  readonly start: (host: HostName, line: string) => ChildProcess;
  readonly startArbiter: () => Promise<void>;
  /**
   * Starts corosync-qnetd and writes its PID to /run/pid. With `req`, it accepts only clients that have a certificate
   * for their cluster name.
   */
  readonly startQnetd: (tls: 'off' | 'req') => Promise<void>;
  readonly serveSsh: (...hosts: readonly HostName[]) => Promise<void>;
  /** Drops all traffic on these links and restores all other links. */
  readonly cut: (...links: readonly HostLink[]) => void;
  readonly close: () => void;
};

/** Creates root's home directory with an SSH key that all hosts accept. */
function writeHome(home: string, addresses: readonly string[]): void {
  const [host, user] = [newSshKey(), newSshKey()];
  mkdirSync(join(home, '.ssh'), { recursive: true });
  const files = {
    host: host.private,
    'id.pub': user.public,
    '.ssh/id_ed25519': user.private,
    '.ssh/known_hosts': addresses.map((address) => `${address} ${host.public}\n`).join(''),
    passwd: `root:x:0:0:root:${home}:/bin/sh\n`,
  };
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(home, name), text, { mode: 0o600 });
}

/** Boots a host and returns its init process. Killing that process terminates all others on the host. */
async function boot(net: readonly string[], folder: string, name: HostName): Promise<ChildProcess> {
  const own = join(folder, name);
  const mounts: readonly (readonly [string, string])[] = [
    [own, join(folder, 'root')],
    [join(own, 'etc/corosync'), '/etc/corosync'],
    ...(name === 'third' ? ['/run', '/var/lib'] : []).map((path) => [own + path, path] as const),
  ];
  for (const [from] of mounts) mkdirSync(from, { recursive: true });
  const script = [...mounts, [join(folder, 'home/passwd'), '/etc/passwd']]
    .map(([from, to]) => `mount --bind ${from} ${to}`)
    .join(' && ');
  const apart = ['unshare', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const words = [
    ...net,
    ...apart,
    'sh',
    '-c',
    `${script} && echo up && { sleep infinity & wait; }`,
  ];
  const first = spawn('setpriv', ['--pdeathsig', 'KILL', ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await waitForOutput(first, `${name} did not boot`);
  return first;
}

async function waitForOutput(child: ChildProcess, otherwise: string): Promise<void> {
  const printed = child.stdout === null ? [] : [once(child.stdout, 'data').then(() => true)];
  if (!(await Promise.race([...printed, once(child, 'exit').then(() => false)])))
    throw new Error(otherwise);
}

function commandsOn(
  wordsFor: (host: HostName, line: string) => readonly string[],
): Pick<ThreeHosts, 'run' | 'must' | 'start' | 'startArbiter' | 'startQnetd'> {
  const run: ThreeHosts['run'] = (host, line) => runProgram(wordsFor(host, line), {}, '');
  const must: ThreeHosts['must'] = async (host, line) => {
    const { code, out, err } = await run(host, line);
    if (code !== 0) throw new Error(`${host}: ${line}: exit code ${String(code)}: ${out}${err}`);
    return out;
  };
  const start: ThreeHosts['start'] = (host, line) => {
    const [program = '', ...words] = wordsFor(host, line);
    return spawn(program, words, { stdio: ['ignore', 'pipe', 'ignore'] });
  };
  const serve = async (server: string, status: string): Promise<void> => {
    start('third', `echo $$ >/run/pid; exec ${server} >/run/log 2>&1`);
    await eventuallyValue(
      `${server} runs`,
      () => run('third', status),
      (seen) => seen.code === 0,
    );
  };
  return {
    ...{ run, must, start },
    startArbiter: () => serve('holdfast arbiter', 'holdfast arbiter status'),
    startQnetd: async (tls) => {
      await must('third', 'mkdir /run/corosync-qnetd /etc/corosync/qnetd');
      if (tls === 'req') await must('third', 'corosync-qnetd-certutil -i');
      await serve(`corosync-qnetd -f -s ${tls}`, 'corosync-qnetd-tool -s');
    },
  };
}

export async function makeThreeHosts(): Promise<ThreeHosts> {
  const network = createNamespaceHosts(NAMES.length, 1);
  const cluster = new TestCluster({ hosts: network });
  const folder = cluster.directory;
  const numberOf = (host: HostName): number => NAMES.indexOf(host) + 1;
  const addressOf = (host: HostName): string => network.addressOf(numberOf(host), 0);
  const home = join(folder, 'home');
  writeHome(home, NAMES.map(addressOf));
  mkdirSync(join(folder, 'root'));
  const initProcesses = await Promise.all(
    NAMES.map((name) => boot(network.enter(numberOf(name)), folder, name)),
  );
  const path = [`${CHECKOUT}/bin`, `${PEERS}/usr/bin`, `${PEERS}/usr/sbin`, process.env['PATH']];
  const wordsFor = (host: HostName, line: string): readonly string[] => {
    const spaces = `/proc/${String(initProcesses[numberOf(host) - 1]?.pid)}/ns`;
    const enter = [
      `--mount=${spaces}/mnt`,
      `--net=${spaces}/net`,
      `--pid=${spaces}/pid_for_children`,
    ];
    const variables = [`PATH=${path.join(':')}`, `HOLDFAST_ROOT=${folder}/root`, 'SSH_AUTH_SOCK='];
    return ['nsenter', ...enter, 'env', ...variables, 'sh', '-c', line];
  };
  const commands = commandsOn(wordsFor);
  const { start } = commands;
  return {
    cluster,
    addressOf,
    ...commands,
    serveSsh: async (...hosts) => {
      const serve = (host: HostName): ChildProcess =>
        start(host, `exec ${process.execPath} ${SSH_MAIN} ${addressOf(host)} ${home}`);
      await Promise.all(
        hosts.map((host) => waitForOutput(serve(host), `${host} did not start its SSH server`)),
      );
    },
    cut: (...links) => {
      for (const host of NAMES) {
        const others = links.flatMap((link) => (link.includes(host) ? link : []));
        const rules = others.map((other) => `ip saddr ${addressOf(other)} iif eth0 drop`);
        network.filter(numberOf(host), rules);
      }
    },
    close: () => {
      for (const init of initProcesses) init.kill('SIGKILL');
      network.close();
      // The cluster removes its files when this process exits. By then, the hosts have unmounted them.
    },
  };
}
