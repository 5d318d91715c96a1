/** Reads a node's state through its log, its disk and `crm`. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { LogFields } from '@holdfast/base';
import { readTextIfExists } from './host/lab-host.ts';
import {
  bundledProgram,
  type DemoDirectory,
  type DemoNodeName,
  PROJECT_DIRECTORY,
} from './paths.ts';
import { announceWait, WAIT_LIMIT_MS } from './waits.ts';

/** A log entry: `time` in milliseconds since the epoch, the `event` code, and the message `msg`. */
export type LogEntry = {
  readonly time: number;
  readonly event: string;
  readonly msg: string;
  readonly fields?: LogFields;
};

export type CrmResult = { readonly code: number | null; readonly out: string };

/** Returns the node's log entries since `sinceMs`, or none if there is no log yet. */
export function readNodeLog(root: string, sinceMs: number): LogEntry[] {
  const text = readTextIfExists(join(PROJECT_DIRECTORY, root, 'var/log/holdfast/holdfast.log'));
  return text
    .split('\n')
    .map((line) => readLine(line))
    .filter((entry) => entry !== undefined && entry.time >= sinceMs)
    .filter((entry) => entry !== undefined);
}

/** Returns the configuration stored on the node's disk. */
export function readDemoCib(root: string): string {
  return readTextIfExists(join(PROJECT_DIRECTORY, root, 'var/lib/holdfast/cib.xml'));
}

/** Runs the real `crm` on one node, as an operator would. */
export function runDemoCrm(
  directory: DemoDirectory,
  node: DemoNodeName,
  args: readonly string[],
  input = '',
): Promise<CrmResult> {
  announceWait(`running crm ${args.join(' ')}`);
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [bundledProgram(directory, 'crm'), ...args], {
      cwd: PROJECT_DIRECTORY,
      env: { ...process.env, HOLDFAST_ROOT: directory.root(node) },
      stdio: ['pipe', 'pipe', 'pipe'],
      timeout: WAIT_LIMIT_MS,
      killSignal: 'SIGKILL',
    });
    let out = '';
    const collect = (text: Buffer): void => {
      out += text.toString();
    };
    child.stdout.on('data', collect);
    child.stderr.on('data', collect);
    child.on('error', reject);
    child.on('close', (code) => {
      resolve({ code, out });
    });
    child.stdin.on('error', () => undefined);
    child.stdin.end(input);
  });
}

function readLine(line: string): LogEntry | undefined {
  if (line === '') return undefined;
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    return undefined;
  }
  if (typeof value !== 'object' || value === null) return undefined;
  const { time, event, msg, fields } = value as Record<string, unknown>;
  if (typeof time !== 'number' || typeof event !== 'string') return undefined;
  return { time, event, msg: typeof msg === 'string' ? msg : '', fields: fields ?? {} };
}
