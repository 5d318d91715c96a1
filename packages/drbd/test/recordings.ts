/** Replays the output of DRBD 9.2.12 that is recorded in test/golden/drbd9. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import type { DrbdHost, DrbdStatus } from '@holdfast/drbd';
import { parseDrbdSetupStatus } from '#src/setup-status.js';

export const RECORDINGS = join(GOLDEN, 'drbd9');

export type RecordedCommand = {
  readonly command: string;
  /** Standard output and standard error, merged. */
  readonly output: string;
  readonly code: number;
};

/** Returns the commands of a recording such as `01-in-sync.n1`, in the order in which they ran. */
export function readRecording(name: string): readonly RecordedCommand[] {
  const text = readFileSync(join(RECORDINGS, `${name}.txt`), 'utf8');
  return [...text.matchAll(/^\$ (.*)\n([^]*?)^\[exit (\d+)\]$/gm)].map(
    ([, command = '', output = '', code]) => ({ command, output, code: Number(code) }),
  );
}

/** Maps each command line to its first result in the last state that has one. The configuration is always included. */
export function recordedAnswers(
  node: string,
  ...states: readonly string[]
): Map<string, RecordedCommand> {
  const names = ['commands-on-primary.n2', ...states.map((state) => `${state}.${node}`)];
  const commands = names.flatMap((name) => [...readRecording(name)].reverse());
  commands.push({ command: 'uname -n', output: `${node}\n`, code: 0 });
  return new Map(commands.map((each) => [each.command, each]));
}

/** Returns a host in the recorded state. A command that was not recorded fails. */
export function recordedHost(node: string, ...states: readonly string[]): DrbdHost {
  const answers = recordedAnswers(node, ...states);
  return {
    run: (words) => {
      const { output, code } = answers.get(words.join(' ')) ?? { output: 'not recorded', code: 1 };
      return Promise.resolve(
        code === 0 ? { code, stdout: output, stderr: '' } : { code, stdout: '', stderr: output },
      );
    },
  };
}

export function recordedStatus(node: string, state: string): DrbdStatus {
  const json = recordedAnswers(node, state).get('drbdsetup status --json')?.output ?? '[]';
  const status = parseDrbdSetupStatus(json, { name: 'shop', hosts: ['n1', 'n2'] });
  assert(status !== undefined, `shop is not up in ${state}.${node}`);
  return status;
}
