/** A shell with a directory for shadow CIBs. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Test } from 'tap';
import { type InProcess, shellFor } from './crm.js';
import { type FakeDaemon, fakeDaemon } from './fake-daemon.js';

export type Copies = {
  readonly daemon: FakeDaemon;
  readonly folder: string;
  readonly shell: InProcess;
  /** Runs a command that must succeed, and returns its output. */
  readonly run: (line: string) => Promise<string>;
};

export const FILES = {
  readFile: (path: string): Promise<string> => Promise.resolve(readFileSync(path, 'utf8')),
  replaceFile: (path: string, text: string): Promise<void> => {
    writeFileSync(path, text);
    return Promise.resolve();
  },
};

export async function withCopies(t: Test): Promise<Copies> {
  const daemon = await fakeDaemon(t);
  const root = mkdtempSync(join(tmpdir(), 'holdfast-copies-'));
  const shell = await shellFor(daemon, false, root, FILES);
  t.teardown(() => {
    shell.place.shell.client?.close();
    rmSync(root, { recursive: true });
  });
  const run = async (line: string): Promise<string> => {
    shell.said.out = '';
    t.equal(await shell.run(line), 0, `${line}: ${shell.said.err}`);
    return shell.said.out;
  };
  return { daemon, folder: join(root, 'var/lib/pacemaker/cib'), shell, run };
}
