/** Parses the options that describe a volume. */
import { posix } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';

/** Returns the disk of each node from `PATH` or `NODE=PATH,NODE=PATH`. */
export function parseDisks(
  nodes: readonly string[],
  answer: string,
): Result<ReadonlyMap<string, string>, string> {
  const entries = answer.startsWith('/')
    ? nodes.map((node) => [node, answer] as const)
    : answer.split(/[,\s]+(?=[\w.-]+=)/).map((entry) => {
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
