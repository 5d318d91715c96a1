/** Runs one case with Pacemaker's installed program, and with Holdfast's. Both work on a copy of the CIB in a file. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fail, ok, wallClockNow } from '@holdfast/base';
import { runTool, type ToolRequest } from '@holdfast/pacemaker-tools';
import type { Case } from './calls.ts';

export type Outcome = {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly cib: string;
  readonly nowMs: number;
};

/** The code of a program that crashed or hung, or that sent a request to the cluster despite `CIB_file`. */
export const ABNORMAL = -1;

export function runReference(
  { cib, program, words, environment }: Case,
  directory: string,
): Outcome {
  const file = join(directory, 'cib.xml');
  writeFileSync(file, cib);
  const nowMs = wallClockNow();
  const { error, status, stdout, stderr } = spawnSync(`/usr/sbin/${program}`, words, {
    env: { ...environment, PATH: '/usr/sbin:/usr/bin:/bin', TZ: 'UTC', CIB_file: file },
    ...{ cwd: directory, input: '', timeout: 20_000 },
    encoding: 'utf8',
  });
  if (error !== undefined) return { code: ABNORMAL, stdout: '', stderr: error.message, cib, nowMs };
  return {
    code: status === null || status > 128 ? ABNORMAL : status,
    stdout,
    stderr,
    cib: readFileSync(file, 'utf8'),
    nowMs,
  };
}

/** Like `runReference`, but reuses the outcome that an earlier run has saved in `cache`. */
export function cachedReference(given: Case, directory: string, cache: string): Outcome {
  const path = join(cache, createHash('sha256').update(JSON.stringify(given)).digest('hex'));
  if (existsSync(path)) return JSON.parse(readFileSync(path, 'utf8')) as Outcome;
  const outcome = runReference(given, directory);
  writeFileSync(path, JSON.stringify(outcome));
  return outcome;
}

export function runHoldfast({ cib, program, words, environment }: Case, nowMs: number): Outcome {
  const files = new Map([['/cib.xml', cib]]);
  const steps = runTool({
    ...{
      program,
      words,
      nowMs,
      user: 'root',
      version: '',
      host: 'host',
      node: { name: 'host', id: 0 },
    },
    environment: { ...environment, CIB_file: '/cib.xml' },
  });
  let step = steps.next();
  while (step.done !== true) {
    const response = serveFile(files, step.value);
    if (response === undefined)
      return { code: ABNORMAL, stdout: '', stderr: `requested ${step.value.name}`, cib, nowMs };
    step = steps.next(response);
  }
  return { ...step.value, cib: files.get('/cib.xml') ?? '', nowMs };
}

function serveFile(files: Map<string, string>, { name, params }: ToolRequest): unknown {
  if (name === 'file.read') {
    const text = files.get(params.path);
    return text === undefined ? fail('ENOENT') : ok(Buffer.from(text));
  }
  if (name === 'file.write') files.set(params.path, String(params.content));
  else return undefined;
  return ok(undefined);
}
