/** Writes the files of two simulated machines: their disks, their corosync.conf and the Holdfast bundle. */
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  constants,
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { networkAddress } from '@holdfast/harness/switch-network.js';

export const RUNTIME_SOURCES = join(CHECKOUT, 'tools/bench/src/runtime');
const KEY_BYTES = 256;

export type RingSettings = {
  /** The settings in the `totem` section of corosync.conf, besides the name and the transport. */
  readonly totem: readonly string[];
  /** The address of an arbitrator without TLS, which replaces `two_node`. */
  readonly arbitrator?: string | undefined;
};

export function writeMachineDisks(
  folder: string,
  machines: readonly string[],
  settings: RingSettings,
): void {
  // Agents and daemons that run as other users need access to this directory.
  chmodSync(folder, 0o755);
  cpSync(join(RUNTIME_SOURCES, 'agents'), join(folder, 'agents'), { recursive: true });
  writeFileSync(join(folder, 'starts'), '');
  // crmsh resolves the nodes by host name.
  const hosts = machines.map((name, index) => `${networkAddress(index + 1)} ${name}\n`);
  writeFileSync(join(folder, 'hosts'), `127.0.0.1 localhost\n${hosts.join('')}`);
  const key = randomBytes(KEY_BYTES);
  for (const machine of machines) {
    const disk = join(folder, machine);
    for (const path of ['etc/corosync', 'var/lib', 'var/log', 'tmp'])
      mkdirSync(join(disk, path), { recursive: true });
    chmodSync(join(disk, 'tmp'), 0o1777);
    writeFileSync(join(disk, 'etc/corosync/corosync.conf'), corosyncConf(machines, settings));
    writeFileSync(join(disk, 'etc/corosync/authkey'), key, { mode: 0o400 });
  }
}

let built: string | undefined;

/** Installs the bundle and Node.js in `folder`. The bundle is built once, and all pairs get hard links to it. */
export function installHoldfast(folder: string): void {
  built ??= buildHoldfast();
  execFileSync('cp', ['-al', join(built, 'holdfast'), join(built, 'runtime'), folder]);
}

/** Returns the launcher of `holdfast` in the bundle, for a benchmark without simulated machines. */
export function bundledHoldfastCommand(): string {
  built ??= buildHoldfast();
  return join(built, 'holdfast/sbin/holdfast');
}

function buildHoldfast(): string {
  const directory = mkdtempSync(join(tmpdir(), 'hf-bundle-'));
  process.on('exit', () => {
    rmSync(directory, { recursive: true, force: true });
  });
  const words = [join(CHECKOUT, 'tools/build/bundle.mjs'), '--to', join(directory, 'holdfast')];
  const { status, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`could not build the bundle: ${stderr}`);
  // Use a copy of the binary. Otherwise its pages would be shared with other processes on this host and only partly
  // counted.
  const runtime = join(directory, 'runtime/bin');
  mkdirSync(runtime, { recursive: true });
  copyFileSync(process.execPath, join(runtime, 'node'), constants.COPYFILE_FICLONE);
  return directory;
}

/** Apart from TLS, these are the settings of `crm cluster init qdevice`. */
function quorumDevice(host: string): string {
  return `wait_for_all: 1
  device {
    model: net
    votes: 1
    timeout: 8000
    net {
      host: ${host}
      algorithm: ffsplit
      tls: off
    }
  }`;
}

/** Returns the corosync.conf that both products use. */
function corosyncConf(machines: readonly string[], { totem, arbitrator }: RingSettings): string {
  const nodes = machines.map(
    (name, index) =>
      `  node {\n    ring0_addr: ${networkAddress(index + 1)}\n    name: ${name}\n    nodeid: ${index + 1}\n  }\n`,
  );
  return `totem {
  version: 2
  cluster_name: bench
  transport: knet
${totem.map((line) => `  ${line}\n`).join('')}}
nodelist {
${nodes.join('')}}
quorum {
  provider: corosync_votequorum
  ${arbitrator === undefined ? 'two_node: 1' : quorumDevice(arbitrator)}
}
logging {
  to_syslog: no
  to_stderr: no
}
`;
}
