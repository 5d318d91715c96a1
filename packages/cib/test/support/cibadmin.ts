/** Runs the installed `cibadmin` and `crm_diff` on temporary files. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CibOperation, type CibScope, formatXml, type XmlElement } from '@holdfast/cib';
import { parsed } from './cases.js';

export type PeerAnswer = { readonly code: number | null; readonly text: string };

const directory = mkdtempSync(join(tmpdir(), 'holdfast-cibadmin-'));
process.on('exit', () => {
  rmSync(directory, { recursive: true, force: true });
});

export function runPeer(program: string, words: readonly string[], cibFile?: string): PeerAnswer {
  const done = spawnSync(`/usr/sbin/${program}`, words, {
    encoding: 'utf8',
    cwd: directory,
    env: { PATH: process.env['PATH'], ...(cibFile === undefined ? {} : { CIB_file: cibFile }) },
  });
  return { code: done.status, text: done.stdout };
}

export function peerFile(name: string, cib: XmlElement): string {
  const path = join(directory, name);
  writeFileSync(path, formatXml(cib));
  return path;
}

const WORDS = {
  create: '-C',
  modify: '-M',
  replace: '-R',
  delete: '-D',
  'delete-all': '-d',
  bump: '-B',
  erase: '-E',
  patch: '-P',
} as const;

export function scopeWords(scope: CibScope): readonly string[] {
  if (scope.kind === 'xpath') return ['-A', scope.expression];
  return scope.name === 'cib' ? [] : ['-o', scope.name];
}

/** Runs the operation with `cibadmin`, and returns the resulting CIB and the exit code. */
export function changedByPeer(
  cib: XmlElement,
  operation: CibOperation,
  user?: string,
): { readonly cib: XmlElement; readonly code: number | null } {
  const file = peerFile('cib.xml', cib);
  const words: string[] = [WORDS[operation.kind], '-f'];
  if (user !== undefined) words.push('-U', user);
  if ('scope' in operation) words.push(...scopeWords(operation.scope));
  if ('data' in operation && operation.data !== undefined) {
    words.push('-X', formatXml(operation.data));
  }
  if ('diff' in operation) words.push('-X', formatXml(operation.diff));
  if (operation.kind === 'modify' && operation.mayCreate) words.push('-c');
  const { code } = runPeer('cibadmin', words, file);
  return { cib: parsed(readFileSync(file, 'utf8')), code };
}
