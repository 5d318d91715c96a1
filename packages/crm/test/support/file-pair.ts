/** Two nodes with real files. Each is a mount namespace with its own /mnt, and /mnt/bin in its PATH. */
import { type ChildProcess, execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { fail, type Result } from '@holdfast/base';
import type { ServiceFile } from '@holdfast/ipc';
import { copyFiles } from '#src/host/files/copy.js';
import type { FileNode } from '#src/host/files/requests.js';
import { afterCopyOf, type ResourceTraits } from '#src/host/files/scope.js';
import { type HoldReason, selectCopies } from '#src/host/files/selection.js';
import { compareServiceFiles } from '#src/host/files/service-files.js';
import type { Test } from 'tap';
import { valueOf } from './recipe-facts.js';

export const BACKUPS = '/mnt/var/backups/holdfast';

const SERVER = new URL('file-node-main.js', import.meta.url);

const IDENTITIES = [
  ['haone', '192.0.2.1', '198.51.100.1'],
  ['hatwo', '192.0.2.2', '198.51.100.2'],
] as const;

/** A node's `/mnt/setup` runs first in each of its commands, and may mount something. */
function createNode(t: Test, name: string) {
  const root = mkdtempSync('/tmp/holdfast-files-');
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  for (const path of ['app', 'bin', 'var/lib/holdfast'])
    mkdirSync(`${root}/${path}`, { recursive: true });
  const script = `mount --bind ${root} /mnt && cd /mnt/app && { [ ! -e ../setup ] || . ../setup; } && PATH=/mnt/bin:$PATH exec "$@"`;
  const enter = ['-m', 'sh', '-c', script, 'sh'];
  let server: ChildProcess | undefined;
  const stop = (): void => {
    server?.kill();
    server = undefined;
  };
  t.teardown(stop);
  const request: FileNode['request'] = async (...message) => {
    if (server?.connected !== true)
      server = fork(SERVER, {
        execPath: 'unshare',
        execArgv: [...enter, process.execPath],
        serialization: 'advanced',
      });
    const current = server;
    const ended = new AbortController();
    const options = { signal: ended.signal };
    current.send(message);
    return Promise.race([
      once(current, 'message', options).then(([answer]) => answer as Result<Buffer, string>),
      once(current, 'disconnect', options).then(() => fail('killed')),
    ]).finally(() => {
      ended.abort();
    });
  };
  /** The script may change `setup`, so the next request starts a new process. */
  const sh = (text: string): string => {
    if (/setup/.test(text)) stop();
    return execFileSync('unshare', [...enter, 'sh', '-ec', text], { encoding: 'utf8' });
  };
  return { name, isThisHost: false, request, root, sh };
}

type PairOptions = ResourceTraits & {
  readonly kind?: ServiceFile['kind'];
  readonly mounts?: readonly string[];
};

export function listEntry(path: string, kind: ServiceFile['kind'] = 'setting'): ServiceFile {
  return { node: 'haone', resource: 'app', path, source: path, kind, isIndirect: false };
}

export function createFilePair(t: Test, options: PairOptions = {}): ReturnType<typeof createPair> {
  return createPair(t, options);
}

function createPair(t: Test, { kind, mounts = [], ...traits }: PairOptions) {
  const [one, two] = [createNode(t, 'haone'), createNode(t, 'hatwo')];
  const files = [listEntry('/mnt/app', kind)];
  const scope = { files, mounts, traits: new Map([['app', traits]]) };
  let copies = 0;
  const direction = (nodes: readonly [typeof one, typeof two], from: 0 | 1) => {
    const identities = [IDENTITIES[from], IDENTITIES[from === 0 ? 1 : 0]] as const;
    const compare = (only: readonly string[] = []) => compareServiceFiles(nodes, scope, only);
    const plan = async (overruled: readonly HoldReason[] = [], only: readonly string[] = []) =>
      selectCopies(valueOf(await compare(only)).files, { identities, overruled });
    const copy = ({ copies: chosen }: Awaited<ReturnType<typeof plan>>) =>
      copyFiles(nodes, chosen, `${BACKUPS}/${(copies += 1)}`, {
        ...afterCopyOf(scope, chosen),
        isRecorded: true,
      });
    return { compare, plan, copy };
  };
  const forward = direction([one, two], 0);
  /** Runs a script on both nodes, and records the baseline. */
  const begin = async (script: string): Promise<void> => {
    for (const node of [one, two]) node.sh(script);
    valueOf(await forward.compare());
  };
  return { one, two, files, begin, ...forward, back: direction([two, one], 1) };
}
