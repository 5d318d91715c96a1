/** Merges the coverage of all runs of a batch, and reports what none of them has reached. */
import { LOG_EVENTS, type LogEvent } from '@holdfast/base';
import type { NodeEffect } from '@holdfast/node';
import { loadMutations } from '../mutants/mutation.ts';
import { MOMENTS } from '../scenario/scenario.ts';
import { STEP_KINDS } from '../steps/kinds.ts';
import {
  type BlockCounts,
  DETAILED_PACKAGES,
  MEASURED_PACKAGES,
  REPORTED_PACKAGES,
  REPOSITORY_URL,
} from './block-counter.ts';
import { unexecuted } from './branches.ts';
import {
  type MeasuredFile,
  measuredFiles,
  type SourcePlace,
  sourcePlaces,
} from './measured-files.ts';
import { newOccurrences, type Occurrences } from './occurrences.ts';

type Count = { readonly reached: number; readonly total: number };
type Category = keyof Occurrences;

export type CoverageReport = Readonly<
  Record<Category, Count & { readonly unreached: readonly string[] }>
> & {
  /** The number of branches in each package. */
  readonly packages: Readonly<Record<string, Count>>;
  readonly unreachedBranches: readonly SourcePlace[];
};

const TITLES: Readonly<Record<Category, string>> = {
  effects: 'effects',
  events: 'log events',
  steps: 'kinds of steps',
  moments: 'moments',
  aimedMoments: 'moments with an aimed step',
};
const CATEGORIES = Object.keys(TITLES) as readonly Category[];

/** The type makes the compiler check that this table is complete. */
const EFFECTS: Readonly<Record<NodeEffect['kind'], true>> = {
  multicast: true,
  'disk-prepare': true,
  'disk-commit': true,
  'disk-discard': true,
  'disk-store': true,
  'persist-quorum': true,
  'persist-attributes': true,
  'persist-active': true,
  'persist-fences': true,
  'secret-file': true,
  'fenced-alive': true,
  leave: true,
  schedule: true,
  answer: true,
  run: true,
  kill: true,
  'run-device': true,
  'watch-peers': true,
  'neighbor-task': true,
  'loan-task': true,
  'exclude-peer': true,
  'persist-power-on': true,
  'persist-resume': true,
  'persist-power-records': true,
  'kill-device': true,
  'engage-watchdog': true,
  'check-view': true,
  qdevice: true,
  reread: true,
  'take-over': true,
  alert: true,
  'member-message': true,
  note: true,
};

/** Events whose names the code computes, so that they do not appear as literals. */
const COMPUTED_EVENTS: readonly LogEvent[] = ['unblock', 'expect'];

type Progress = {
  readonly name: string;
  readonly file: MeasuredFile;
  unreached: readonly number[];
};

export class Coverage {
  readonly #occurrences = newOccurrences();
  /** The measured files by the URL of their compiled code. */
  readonly #files = new Map<string, Progress>();

  /** `mutation` is the name of the bug that the threads inject, which moves the code that follows it. */
  constructor(mutation: string | undefined) {
    const edits = loadMutations().find(({ name }) => name === mutation)?.edits ?? [];
    for (const name of MEASURED_PACKAGES)
      for (const file of measuredFiles(name, edits))
        this.#files.set(new URL(file.compiled, REPOSITORY_URL).href, {
          name,
          file,
          unreached: file.branches,
        });
  }

  add(occurrences: Occurrences, blocks: BlockCounts): void {
    for (const category of CATEGORIES)
      for (const name of occurrences[category]) this.#occurrences[category].add(name);
    for (const { url, functions } of blocks) {
      const progress = this.#files.get(url);
      if (progress === undefined) continue;
      progress.unreached = unexecuted(progress.unreached, functions);
      // The world does not publish the messages of the arbitrator and of the links, so an executed call also counts.
      const silent = unexecuted([...progress.file.events.keys()], functions);
      for (const [offset, event] of progress.file.events)
        if (!silent.includes(offset)) this.#occurrences.events.add(event);
    }
  }

  report(): CoverageReport {
    const files = [...this.#files.values()];
    const compare = (category: Category, names: readonly string[]): CoverageReport[Category] => {
      const unreached = names.filter((name) => !this.#occurrences[category].has(name));
      return { reached: names.length - unreached.length, total: names.length, unreached };
    };
    const count = (name: string): Count => {
      const own = files.filter((each) => each.name === name);
      const total = own.flatMap(({ file }) => file.branches).length;
      return { reached: total - own.flatMap(({ unreached }) => unreached).length, total };
    };
    return {
      effects: compare('effects', Object.keys(EFFECTS)),
      events: compare('events', this.#possibleEvents()),
      steps: compare('steps', Object.keys(STEP_KINDS)),
      moments: compare('moments', MOMENTS),
      aimedMoments: compare('aimedMoments', MOMENTS),
      packages: Object.fromEntries(REPORTED_PACKAGES.map((name) => [name, count(name)])),
      unreachedBranches: files
        .filter(({ name }) => DETAILED_PACKAGES.includes(name))
        .flatMap(({ file, unreached }) => sourcePlaces(file, unreached)),
    };
  }

  /** Returns the events of the product's table that the state machines can log. */
  #possibleEvents(): readonly string[] {
    const names = [...this.#files.values()].flatMap(({ file }) => [...file.events.values()]);
    const logged = new Set([...names, ...COMPUTED_EVENTS, ...this.#occurrences.events]);
    return Object.values(LOG_EVENTS)
      .flatMap((topic) => Object.keys(topic))
      .filter((event) => logged.has(event));
  }
}

export function formatCoverage(report: CoverageReport): readonly string[] {
  const row = (name: string, { reached, total }: Count): string =>
    `  ${name.padEnd(12)}${`${reached}/${total}`.padStart(10)}${`${Math.floor((100 * reached) / total)}%`.padStart(6)}`;
  return [
    'branches reached:',
    ...Object.entries(report.packages).map(([name, count]) => row(name, count)),
    ...CATEGORIES.map((category) => {
      const { reached, total, unreached } = report[category];
      return `${TITLES[category]}: ${reached}/${total}${unreached.length === 0 ? '' : `; not reached: ${unreached.join(', ')}`}`;
    }),
  ];
}

export function formatUnreachedBranches({ unreachedBranches }: CoverageReport): string {
  return unreachedBranches
    .map(({ file, line, column, code }) => `${file}:${line}:${column}: ${code}\n`)
    .join('');
}
