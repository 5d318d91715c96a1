/** The options that describe a volume. */
import { posix } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { type Given, isNone, type Question } from '../common/answers.ts';
import type { NetworkAnswers } from '../common/replication/network.ts';

export type DiskAnswers = NetworkAnswers & Given<{ disk: readonly string[] }>;

/** `data` is `new`, or the node whose filesystem is kept. */
export type VolumeAnswers = DiskAnswers & Given<{ data: string }>;

export function diskQuestion(nodes: readonly string[]): Question<{ disk: readonly string[] }> {
  return {
    option: 'disk',
    text: `Disk to replicate (one path, or ${nodes.map((node) => `${node}=PATH`).join(',')})`,
    check: (answer) => {
      const disks = parseDisks(nodes, answer);
      return disks.ok ? undefined : disks.fault;
    },
  };
}

export function filesystemQuestion(nodes: readonly string[]): Question<{ data: string }> {
  return {
    option: 'data',
    text: 'Create a new filesystem, or keep an existing one?',
    choices: [
      { word: 'new', help: 'erase both disks and create an ext4 filesystem' },
      ...nodes.map((word) => ({
        word,
        help: `keep the filesystem of ${word}; erase the other disk`,
      })),
    ],
  };
}

export function hasDisk({ disk }: DiskAnswers): boolean {
  return disk !== undefined && !isNone(disk);
}

/** Returns the disk of each node from one `PATH`, or from a `NODE=PATH` for each. */
export function parseDisks(
  nodes: readonly string[],
  answer: readonly string[],
): Result<ReadonlyMap<string, string>, string> {
  const [first = '', ...others] = answer;
  const entries =
    first.startsWith('/') && others.length === 0
      ? nodes.map((node) => [node, first] as const)
      : answer
          .flatMap((each) => each.trim().split(/\s+(?=[\w.-]+=)/))
          .map((entry) => {
            const [node = '', ...path] = entry.split('=');
            return [node, path.join('=')] as const;
          });
  const disks = new Map(entries);
  const isComplete = entries.length === nodes.length && nodes.every((node) => disks.has(node));
  // The path is written to DRBD's configuration in double quotes.
  const arePaths = [...disks.values()].every((path) => /^\/[^\p{Cc}",\\]+$/u.test(path));
  const example = nodes.map((node) => `${node}=PATH`).join(',');
  return isComplete && arePaths
    ? ok(disks)
    : fail(`expected an absolute path such as /dev/sdb, or ${example}`);
}

export function normalizeMountPoint(answer: string): string {
  return posix.resolve('/', answer);
}
