/** Samples the processes and the state directory of a node, and judges whether they level off. */
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { TestNode } from '@holdfast/harness/node.js';

const MB = 1024 * 1024;
const RESIDENT_MB_MAX = 200;

/** A measure has leveled off if it grows by no more than this share plus its slack. */
const GROWTH_MAX = 0.05;
const SLACK = { 'anonymous, MB': 2, 'live heap, MB': 2, descriptors: 4, 'size, MB': 0.5 };

export type Sample = {
  readonly subject: string;
  readonly measure: keyof typeof SLACK | 'peak resident, MB';
  readonly value: number;
};

export type Verdict = Omit<Sample, 'value'> & {
  /** The value in each third of the run. */
  readonly thirds: readonly number[];
  readonly isMet: boolean;
};

export function heapDirectory({ root }: TestNode): string {
  return join(root, 'heaps');
}

export function sampleNode(node: TestNode): readonly Sample[] {
  const heaps = new Map<string, number>();
  for (const name of readdirSync(heapDirectory(node))) {
    const [pid = ''] = name.split(' ');
    const path = join(heapDirectory(node), name);
    if (!existsSync(`/proc/${pid}`)) rmSync(path);
    else heaps.set(pid, (heaps.get(pid) ?? 0) + Number(readFileSync(path, 'utf8')));
  }
  const state = join(node.root, 'var/lib/holdfast');
  const bytes = readdirSync(state, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(state, name), { throwIfNoEntry: false })?.size ?? 0)
    .reduce((sum, size) => sum + size, 0);
  return [
    ...[...heaps].flatMap(([pid, heapBytes]) => sampleProcess(node, pid, heapBytes)),
    { subject: `${node.name} state directory`, measure: 'size, MB', value: bytes / MB },
  ];
}

function sampleProcess(node: TestNode, pid: string, heapBytes: number): readonly Sample[] {
  try {
    const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
    const [program = '', argument = ''] = words.slice(
      Math.max(
        0,
        words.findIndex((word) => word.endsWith('.js')),
      ),
    );
    const names = [program, argument].filter((word) => /^[^-]/.test(word));
    const subject = [node.name, ...names.map((name) => basename(name, '.js'))].join(' ');
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const [, peakKb, anonymousKb] = /^VmHWM:\s*(\d+).*^RssAnon:\s*(\d+)/ms.exec(status) ?? [];
    if (peakKb === undefined) return [];
    return [
      { subject, measure: 'peak resident, MB', value: Number(peakKb) / 1024 },
      // This includes native memory and heaps that are never collected, but no code that the kernel may page out.
      { subject, measure: 'anonymous, MB', value: Number(anonymousKb) / 1024 },
      { subject, measure: 'live heap, MB', value: heapBytes / MB },
      { subject, measure: 'descriptors', value: readdirSync(`/proc/${pid}/fd`).length },
    ];
  } catch {
    // The process has just exited.
    return [];
  }
}

/** Compares the last third of each series with the second. In the first third, bounded histories are filling up. */
export function judgeSamples(samples: readonly Sample[]): readonly Verdict[] {
  const keyOf = ({ subject, measure }: Sample): string => `${subject}: ${measure}`;
  return [...new Map(samples.map((each) => [keyOf(each), each]))]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([key, { subject, measure }]) => {
      const values = samples.filter((each) => keyOf(each) === key).map(({ value }) => value);
      const size = values.length / 3;
      const parts = [0, 1, 2].map((part) =>
        values.slice(part * size, Math.ceil((part + 1) * size)),
      );
      if (measure === 'peak resident, MB') {
        const thirds = parts.map((part) => Math.max(...part));
        return { subject, measure, thirds, isMet: Math.max(...thirds) < RESIDENT_MB_MAX };
      }
      const thirds = parts.map((part) => part.sort((a, b) => a - b)[part.length >> 1] ?? 0);
      const [, middle = 0, last = 0] = thirds;
      return {
        subject,
        measure,
        thirds,
        isMet: last <= middle * (1 + GROWTH_MAX) + SLACK[measure],
      };
    });
}
