/** Merges the coverage of all runs of a batch, and reports what none of them has reached. */
import { LOG_EVENTS, type LogEvent } from '@holdfast/base';
import type { NodeEffect } from '@holdfast/node';
import { loadMutations } from '../mutants/mutation.ts';
import { MOMENTS } from '../scenario/scenario.ts';
import { STEP_KINDS } from '../steps/kinds.ts';
import type { BlockCounts } from './block-counter.ts';
import { unexecuted } from './branches.ts';
import {
  type Area,
  NOT_SIMULATED,
  OTHER_CODE,
  REPOSITORY_URL,
  SAFETY_CODE,
} from './measured-code.ts';
import {
  type MeasuredFile,
  measuredFiles,
  type SourcePlace,
  sourcePlaces,
} from './measured-files.ts';
import { newOccurrences, type Occurrences } from './occurrences.ts';

type Count = { readonly reached: number; readonly total: number };
/** `simulated` leaves out the files of `NOT_SIMULATED`. */
type BranchCount = Count & { readonly simulated: Count };
type Category = keyof Occurrences;

export type CoverageReport = Readonly<
  Record<Category, Count & { readonly unreached: readonly string[] }>
> & {
  /** The number of branches in each area. */
  readonly packages: Readonly<Record<string, BranchCount>>;
  /** The sum over the areas of `SAFETY_CODE`. */
  readonly safetyCode: BranchCount;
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

function isSimulated({ file }: Progress): boolean {
  return !Object.keys(NOT_SIMULATED).some((path) => file.source.startsWith(path));
}

function countBranches(files: readonly Progress[]): BranchCount {
  const count = (some: readonly Progress[]): Count => {
    const total = some.flatMap(({ file }) => file.branches).length;
    return { reached: total - some.flatMap(({ unreached }) => unreached).length, total };
  };
  return { ...count(files), simulated: count(files.filter(isSimulated)) };
}

export class Coverage {
  readonly #occurrences = newOccurrences();
  /** The measured files by the URL of their compiled code. */
  readonly #files = new Map<string, Progress>();

  /** `mutation` is the name of the bug that the threads inject, which moves the code that follows it. */
  constructor(mutation: string | undefined) {
    const edits = loadMutations().find(({ name }) => name === mutation)?.edits ?? [];
    for (const { name, paths } of [...SAFETY_CODE, ...OTHER_CODE])
      for (const file of paths.flatMap((path) => measuredFiles(path, edits))) {
        const url = new URL(file.compiled, REPOSITORY_URL).href;
        if (!this.#files.has(url)) this.#files.set(url, { name, file, unreached: file.branches });
      }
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
    const safetyFiles = files.filter((each) => SAFETY_CODE.some(({ name }) => name === each.name));
    const areas = [...Map.groupBy(files, ({ name }) => name)];
    return {
      effects: compare('effects', Object.keys(EFFECTS)),
      events: compare('events', this.#possibleEvents()),
      steps: compare('steps', Object.keys(STEP_KINDS)),
      moments: compare('moments', MOMENTS),
      aimedMoments: compare('aimedMoments', MOMENTS),
      packages: Object.fromEntries(areas.map(([name, own]) => [name, countBranches(own)])),
      safetyCode: countBranches(safetyFiles),
      unreachedBranches: files.flatMap(({ file, unreached }) => sourcePlaces(file, unreached)),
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
  const cell = ({ reached, total }: Count): string =>
    `${reached}/${total}`.padStart(13) +
    `${(Math.floor((1000 * reached) / total) / 10).toFixed(1)}%`.padStart(8);
  const row = (name: string, count: BranchCount): string =>
    `  ${name.padEnd(16)}${cell(count)}${cell(count.simulated)}`;
  const rows = (areas: readonly Area[]): readonly string[] =>
    Object.entries(report.packages).flatMap(([name, count]) =>
      areas.some((area) => area.name === name) ? row(name, count) : [],
    );
  return [
    `branches reached:${'all files'.padStart(22)}${'simulated files'.padStart(21)}`,
    ...rows(SAFETY_CODE),
    row('all safety code', report.safetyCode),
    ...rows(OTHER_CODE),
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
