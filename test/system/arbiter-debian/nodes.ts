/**
 * Two nodes that run Debian's corosync and corosync-qdevice, each in its own namespace, with `holdfast arbiter` as
 * the arbitrator.
 */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { PEERS } from '@holdfast/base/test/needs.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { createNamespaceHosts } from '@holdfast/harness/namespaces.js';

const ARBITER = programPath('arbiter');
const ARBITER_HOST = 3;
const CLUSTER = 'debian';
const WAIT = { timeoutMs: 40_000, intervalMs: 200 };

/** Quorum state as reported by corosync-quorumtool. */
export type QuorumWords = {
  readonly isQuorate: boolean;
  readonly total: number;
  readonly expected: number;
};

export type DebianPair = {
  readonly startCorosync: (node: number) => Promise<void>;
  readonly startDevice: (node: number) => void;
  /** Kills the node instantly, as a power loss would. */
  readonly kill: (node: number) => void;
  readonly cutNodes: (isCut: boolean) => void;
  readonly restartArbiter: () => void;
  readonly killArbiter: () => void;
  readonly arbiterStatus: () => string;
  /** Waits until the node reports this quorum state, and returns it. */
  readonly waitForCount: (node: number, words: QuorumWords) => Promise<QuorumWords | undefined>;
  readonly close: () => void;
};

function confOf(addresses: readonly string[], arbiter: string, tls: 'off' | 'required'): string {
  const nodes = addresses.map(
    (address, index) => `node {
    ring0_addr: ${address}
    nodeid: ${index + 1}
    name: n${index + 1}
  }`,
  );
  return `totem {
  version: 2
  cluster_name: ${CLUSTER}
  transport: udpu
  token: 1000
}
nodelist {
  ${nodes.join('\n  ')}
}
quorum {
  provider: corosync_votequorum
  device {
    model: net
    votes: 1
    timeout: 2500
    sync_timeout: 8000
    net {
      host: ${arbiter}
      algorithm: ffsplit
      tls: ${tls}
    }
  }
}
logging {
  to_syslog: no
  to_stderr: no
}
system {
  move_to_root_cgroup: no
}
`;
}

/**
 * Imports the output of `holdfast arbiter certificate` into an NSS database, as the administrator of a Corosync
 * cluster would.
 */
function makeNssDatabase(folder: string, arbiterFolder: string): string {
  const database = join(folder, 'nssdb');
  mkdirSync(database);
  const run = (program: string, ...args: readonly string[]): string =>
    execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' });
  const words = [ARBITER, 'arbiter', 'certificate', CLUSTER, '--folder', arbiterFolder];
  const text = run(process.execPath, ...words);
  const pem = join(folder, 'node.pem');
  const ca = join(folder, 'ca.pem');
  const p12 = join(folder, 'node.p12');
  writeFileSync(pem, text);
  writeFileSync(ca, text.slice(text.lastIndexOf('-----BEGIN')));
  const store = `sql:${database}`;
  run(`${PEERS}/usr/bin/certutil`, '-N', '-d', store, '--empty-password');
  run(
    `${PEERS}/usr/bin/certutil`,
    '-A',
    '-d',
    store,
    '-n',
    'QNet CA',
    '-t',
    'CT,c,c',
    '-a',
    '-i',
    ca,
  );
  const named = ['-name', 'Cluster Cert', '-passout', 'pass:', '-out', p12];
  run('openssl', 'pkcs12', '-export', '-in', pem, ...named);
  run(`${PEERS}/usr/bin/pk12util`, '-i', p12, '-d', store, '-W', '');
  return database;
}

function readQuorumTool(text: string): QuorumWords | undefined {
  const number = (name: string): number =>
    Number(new RegExp(`^${name}: +(\\d+)`, 'm').exec(text)?.[1]);
  const total = number('Total votes');
  if (Number.isNaN(total)) return undefined;
  return { isQuorate: /^Quorate: +Yes/m.test(text), total, expected: number('Expected votes') };
}

const FRESH = ['/run', '/dev/shm', '/var/lib/corosync', '/var/log/corosync'];

export function makeDebianPair(tls: 'off' | 'required'): DebianPair {
  const folder = mkdtempSync(join(tmpdir(), 'hf-arbiter-'));
  const hosts = createNamespaceHosts(ARBITER_HOST, 1);
  const processes = new Map<string, ChildProcess>();
  const addressOf = (host: number): string => hosts.addressOf(host, 0);
  const conf = join(folder, 'corosync.conf');
  writeFileSync(conf, confOf([addressOf(1), addressOf(2)], addressOf(ARBITER_HOST), tls));
  const arbiterFolder = join(folder, 'arbiter');
  const database = tls === 'off' ? undefined : makeNssDatabase(folder, arbiterFolder);
  const start = (name: string, words: readonly string[]): ChildProcess => {
    const [program = '', ...args] = words;
    const child = spawn(program, args, { stdio: 'ignore' });
    processes.set(name, child);
    return child;
  };
  const kill = (name: string): void => {
    processes.get(name)?.kill('SIGKILL');
    processes.delete(name);
  };
  const socket = join(folder, 'status.sock');
  const places = ['--folder', arbiterFolder, '--socket', socket];
  const startArbiter = (): void => {
    const server = [process.execPath, ARBITER, 'arbiter', '--tls', tls, ...places];
    start('arbiter', [...hosts.enter(ARBITER_HOST), ...server]);
  };
  /** Returns a command prefix that enters the namespaces of this node's Corosync. */
  const inside = (node: number): readonly string[] => {
    const pid = String(processes.get(`corosync ${node}`)?.pid);
    return ['nsenter', '-t', pid, '-m', '-n', '-i'];
  };
  const quorumOf = (node: number): QuorumWords | undefined => {
    const [program, ...args] = [...inside(node), 'corosync-quorumtool', '-s'];
    return readQuorumTool(spawnSync(program, args, { encoding: 'utf8' }).stdout);
  };
  const close = (): void => {
    process.off('exit', close);
    for (const name of [...processes.keys()].reverse()) kill(name);
    hosts.close();
    rmSync(folder, { recursive: true, force: true });
  };
  process.on('exit', close);
  startArbiter();
  return {
    startCorosync: async (node) => {
      const mounts = FRESH.map((path) => `mkdir -p ${path} && mount -t tmpfs none ${path}`);
      const daemon = `exec setpriv --pdeathsig KILL corosync -f -c ${conf}`;
      const script = [...mounts, 'mkdir /run/corosync-qdevice', daemon].join(' && ');
      const words = ['unshare', '-m', '-i', 'sh', '-c', script];
      start(`corosync ${node}`, [...hosts.enter(node), ...words]);
      await eventuallyValue(
        `corosync of node ${node} answers`,
        () => quorumOf(node),
        (seen) => seen !== undefined,
        WAIT,
      );
    },
    startDevice: (node) => {
      const nss = database === undefined ? [] : ['-S', `net_nss_db_dir=${database}`];
      const program = ['setpriv', '--pdeathsig', 'KILL', `${PEERS}/usr/sbin/corosync-qdevice`];
      start(`device ${node}`, [...inside(node), ...program, '-f', ...nss]);
    },
    kill: (node) => {
      hosts.filter(node, ['drop']);
      kill(`device ${node}`);
      kill(`corosync ${node}`);
    },
    cutNodes: (isCut) => {
      for (const [node, other] of [
        [1, 2],
        [2, 1],
      ] as const) {
        hosts.filter(node, isCut ? [`ip saddr ${addressOf(other)} drop`] : []);
      }
    },
    killArbiter: () => {
      kill('arbiter');
    },
    restartArbiter: () => {
      kill('arbiter');
      startArbiter();
    },
    arbiterStatus: () => {
      const words = [ARBITER, 'arbiter', 'status', CLUSTER, ...places];
      return spawnSync(process.execPath, words, { encoding: 'utf8' }).stdout;
    },
    waitForCount: (node, { isQuorate, total, expected }) => {
      const isSame = (now: QuorumWords | undefined): boolean =>
        now?.isQuorate === isQuorate && now.total === total && now.expected === expected;
      return eventuallyValue(
        `node ${node} counts ${total} of ${expected} votes`,
        () => quorumOf(node),
        isSame,
        WAIT,
      );
    },
    close,
  };
}
