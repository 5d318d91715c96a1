/** Formats the outcomes as a table. A cell with several services shows the one that fared worst on the pair. */
import { markdownTable } from '../../table.ts';
import { type Comparison, type Outcome, seconds } from './verdict.ts';

export type Result = {
  readonly number: number;
  readonly event: string;
  /** Undefined if the event could not be played. */
  readonly outcome?: Outcome;
  readonly hasPassed: boolean;
};

const HEADER = ['row', 'event', 'control', 'pair', 'limit', 'bystanders', 'moves', 'verdict'];

function worstOf(services: readonly Comparison[]): Comparison | undefined {
  const excessMs = ({ pairMs, controlMs }: Comparison): number => pairMs - controlMs;
  return services.toSorted((a, b) => excessMs(b) - excessMs(a))[0];
}

function figuresOf({ services, limitMs }: Outcome): readonly string[] {
  const target = worstOf(services.filter(({ isTarget }) => isTarget));
  const bystander = worstOf(services.filter(({ isTarget }) => !isTarget));
  const loss = (ms: number, isServed: boolean): string =>
    isServed ? seconds(ms) : `stays down (${seconds(ms)})`;
  return [
    target === undefined ? '' : loss(target.controlMs, target.isControlServed),
    target === undefined ? '' : loss(target.pairMs, target.isPairServed),
    limitMs === undefined ? '' : seconds(limitMs),
    bystander === undefined ? '' : loss(bystander.pairMs, bystander.isPairServed),
    String(Math.max(...services.map(({ moves }) => moves))),
  ];
}

export function cellsOf({ number, event, outcome, hasPassed }: Result): readonly string[] {
  const figures = outcome === undefined ? ['', '', '', '', ''] : figuresOf(outcome);
  return [String(number), event, ...figures, hasPassed ? 'passed' : 'FAILED'];
}

export function tableOf(results: readonly Result[]): string {
  return markdownTable(HEADER, results.toSorted((a, b) => a.number - b.number).map(cellsOf));
}
