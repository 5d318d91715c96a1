/**
 * Two nodes and the host of their arbitrator, each with a network, files and processes of its own, so that
 * commands are typed there as on real hosts. `crm` finds the same root on each.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { PEERS } from '@holdfast/base/test/needs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { makeBenchmarkNamespaceHosts } from '@holdfast/bench-ring';
import { newPlace, type Place, removePlace } from '@holdfast/daemon/test/support/daemons.js';
import { newSshKey } from '@holdfast/remote/test/ssh-host.js';

const CHECKOUT = join(import.meta.dirname, '../../..');
const SSH_MAIN = join(import.meta.dirname, 'ssh-main.js');
const NAMES = ['haone', 'hatwo', 'third'] as const;

export type HostName = (typeof NAMES)[number];
export type HostLink = readonly [HostName, HostName];

export type ThreeHosts = {
  /** The files of a host are in the folder of its name there. */
  readonly place: Place;
  readonly addressOf: (host: HostName) => string;
  /** A line for the shell; in it, `$HOLDFAST_ROOT` is that host's root. */
  readonly run: (host: HostName, line: string) => Promise<EndedProgram>;
  /** The same; it throws unless the exit code is 0, and answers with what was printed. */
  readonly must: (host: HostName, line: string) => Promise<string>;
  /** It runs until it ends, or the hosts are closed. */
  readonly start: (host: HostName, line: string) => ChildProcess;
  readonly startArbiter: () => Promise<void>;
  /** `req`: it takes only clients with a certificate for their cluster's name. Its pid is in /run/pid. */
  readonly startQnetd: (tls: 'off' | 'req') => Promise<void>;
  readonly serveSsh: (...hosts: readonly HostName[]) => Promise<void>;
  /** Nothing passes on these links, and everything on the others. */
  readonly cut: (...links: readonly HostLink[]) => void;
  readonly close: () => void;
};

/** Root's home, with a key that all hosts let in. */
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

/** Its first process: when that is killed, all others there end too. */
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
  await untilItPrints(first, `${name} does not come up`);
  return first;
}

async function untilItPrints(child: ChildProcess, otherwise: string): Promise<void> {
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
  const network = makeBenchmarkNamespaceHosts(NAMES.length, 1);
  const place = newPlace();
  const { folder } = place;
  const numberOf = (host: HostName): number => NAMES.indexOf(host) + 1;
  const addressOf = (host: HostName): string => network.addressOf(numberOf(host), 0);
  const home = join(folder, 'home');
  writeHome(home, NAMES.map(addressOf));
  mkdirSync(join(folder, 'root'));
  const firsts = await Promise.all(
    NAMES.map((name) => boot(network.enter(numberOf(name)), folder, name)),
  );
  const path = [`${CHECKOUT}/bin`, `${PEERS}/usr/bin`, `${PEERS}/usr/sbin`, process.env['PATH']];
  const wordsFor = (host: HostName, line: string): readonly string[] => {
    const spaces = `/proc/${String(firsts[numberOf(host) - 1]?.pid)}/ns`;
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
    place,
    addressOf,
    ...commands,
    serveSsh: async (...hosts) => {
      const serve = (host: HostName): ChildProcess =>
        start(host, `exec ${process.execPath} ${SSH_MAIN} ${addressOf(host)} ${home}`);
      await Promise.all(hosts.map((host) => untilItPrints(serve(host), `${host} has no ssh`)));
    },
    cut: (...links) => {
      for (const host of NAMES) {
        const others = links.flatMap((link) => (link.includes(host) ? link : []));
        const rules = others.map((other) => `ip saddr ${addressOf(other)} iif eth0 drop`);
        network.filter(numberOf(host), rules);
      }
    },
    close: () => {
      for (const first of firsts) first.kill('SIGKILL');
      network.close();
      process.once('exit', () => {
        removePlace(place);
      });
    },
  };
}
