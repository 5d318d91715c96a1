/** Simulates empty hosts as directories on one machine. Each is the root directory of a `crm` and its daemon. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { sshFingerprint } from '@holdfast/remote';
import { newSshKey, type SshHost, startSshHost } from '@holdfast/remote/test/ssh-host.js';
import type { Test } from 'tap';
import { TestCluster } from './cluster.ts';
import { CHECKOUT } from './paths.ts';

const CRM = programPath('crm');
const NAMES = ['one', 'two', 'three'] as const;

type FreshHostName = (typeof NAMES)[number];

type FreshHosts = {
  readonly folder: string;
  readonly crm: (
    root: FreshHostName,
    words: string | readonly string[],
    input?: string,
  ) => Promise<EndedProgram>;
  /** Runs `crm` and kills it as soon as `isFarEnough` returns true. A daemon that it has started keeps running. */
  readonly killCrm: (
    root: FreshHostName,
    words: string,
    input: string,
    isFarEnough: () => boolean,
  ) => Promise<void>;
  /** Starts `crm cluster invite` and returns its code. The command keeps waiting for a host to use the code. */
  readonly invite: (root: FreshHostName) => Promise<string>;
  /** Starts an SSH server on this host that accepts the key in `identity` and those in its root's `authorized_keys`. */
  readonly serveSsh: (root: FreshHostName, place?: SshPlace) => Promise<SshHost>;
  readonly identity: string;
  /** Fingerprint of the SSH servers' host key. */
  readonly hostKey: string;
};

type SshPlace = { readonly address: string; readonly port: number };

/** Creates the hosts. Their daemons are stopped at teardown. */
export function freshHosts(t: Test): FreshHosts {
  const cluster = new TestCluster({ names: NAMES });
  const folder = cluster.directory;
  const crm: FreshHosts['crm'] = (root, words, input = '') => {
    const args = typeof words === 'string' ? words.split(' ') : words;
    const command = [process.execPath, CRM, '--root', join(folder, root), ...args];
    return runProgram(command, {}, input);
  };
  const killCrm: FreshHosts['killCrm'] = async (root, words, input, isFarEnough) => {
    const child = spawn(process.execPath, [CRM, '--root', join(folder, root), ...words.split(' ')]);
    const ended = once(child, 'exit');
    child.stdin.end(input);
    await eventually(
      `crm ${words} reaches the point to interrupt`,
      () => child.exitCode !== null || isFarEnough(),
      { intervalMs: 10 },
    );
    child.kill('SIGKILL');
    await ended;
  };
  const invite: FreshHosts['invite'] = async (root) => {
    const child = spawn(process.execPath, [CRM, '--root', join(folder, root), 'cluster', 'invite']);
    t.teardown(() => child.kill());
    // Keep the pipe open, because the command prints more after the host has joined.
    const output = child.stdout.setEncoding('utf8').iterator({ destroyOnReturn: false });
    for await (const text of output) {
      const code = /\b(?:\w{4}-){7}\w{4}\b/.exec(String(text))?.[0];
      if (code !== undefined) return code;
    }
    throw new Error('crm cluster invite did not print a code');
  };
  for (const root of NAMES) mkdirSync(join(folder, root));
  const ours = newSshKey();
  const identity = join(folder, 'id');
  writeFileSync(identity, ours.private, { mode: 0o600 });
  const hostKey = newSshKey();
  const serveSsh: FreshHosts['serveSsh'] = async (root, place) => {
    const host = await startSshHost({
      hostKey: hostKey.private,
      authorizedKeys: [ours.public],
      authorizedKeysFile: join(folder, root, 'root/.ssh/authorized_keys'),
      loginScript: 'echo Welcome',
      env: {
        HOLDFAST_ROOT: join(folder, root),
        PATH: `${CHECKOUT}/bin:${process.env['PATH'] ?? ''}`,
      },
      ...place,
    });
    t.teardown(host.close);
    mkdirSync(join(folder, root, 'etc/ssh'), { recursive: true });
    writeFileSync(join(folder, root, 'etc/ssh/sshd_config'), `Port ${host.port}\n`);
    writeFileSync(join(folder, root, 'etc/ssh/ssh_host_ed25519_key.pub'), hostKey.public);
    return host;
  };
  t.teardown(async () => {
    for (const root of NAMES)
      if (existsSync(join(folder, root, 'var'))) await crm(root, '--force cluster stop');
    await cluster.close();
  });
  return {
    folder,
    crm,
    killCrm,
    invite,
    serveSsh,
    identity,
    hostKey: fingerprintOf(hostKey.public),
  };
}

export function succeeds(t: Test, { code, err }: EndedProgram): void {
  t.equal(code, 0, `exit code 0: ${err}`);
}

function fingerprintOf(publicKey: string): string {
  return sshFingerprint(Buffer.from(publicKey.split(' ')[1] ?? '', 'base64'));
}
