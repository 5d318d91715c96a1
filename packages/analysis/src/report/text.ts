/** Formats the results of an analysis for a terminal of 80 columns. */
import { listOf } from '@holdfast/base';
import { type Fix, isSameFix } from '../advice/fixes.ts';
import type { Analysis, Plan, Row } from '../analyze.ts';
import type { Design } from '../design/design.ts';
import { stepsOf } from '../failures.ts';
import { CABLING_KINDS } from '../findings.ts';
import { formatLayout } from '../layout/print.ts';
import { networkEffectsText } from '../network-effects.ts';
import { severityOf } from '../run/scenario.ts';
import { shortListOf, wrap } from '../text.ts';
import { detailText, verdictText } from './verdicts.ts';

const WIDTH = 80;
const VERDICT_WIDTH = 'waits for an operator'.length;
/** A longer title gets a line of its own. */
const TITLE_WIDTH_MAX = 30;

type Lines = readonly string[];

function paragraphs(...blocks: readonly Lines[]): string {
  return `${blocks
    .filter(({ length }) => length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

function section(title: string, lines: Lines): Lines {
  return lines.length === 0 ? [] : [title, ...lines];
}

function bullets(texts: Lines): Lines {
  return texts.flatMap((text) => wrap('  - ', text, WIDTH));
}

export function formatAnalysis(analysis: Analysis): string {
  const { rows, restarts, weakPoints, findings, assumptions, limitations } = analysis;
  const isRepeated = (fix: Fix): boolean => weakPoints.some((point) => isSameFix(point.fix, fix));
  const cabling = findings.filter(isAboutCables);
  const others = findings.filter((each) => !isAboutCables(each));
  const problems = others.flatMap(({ text, isUnsafe, fix }, index) => {
    const isSameAsNext = isSameFix(others[index + 1]?.fix, fix);
    return [
      ...bullets([`${isUnsafe ? 'UNSAFE: ' : ''}${text}`]),
      ...(isRepeated(fix) || isSameAsNext ? [] : fixLines(fix)),
    ];
  });
  return paragraphs(
    section('Assumptions', bullets(assumptions)),
    wrap('', placementText(analysis), WIDTH),
    table(rows, titleOf),
    pairLines(analysis),
    section('Problems with fencing', problems),
    section('Single points of failure', [
      ...problemLines(weakPoints),
      ...cabling.flatMap(({ text, fix }) => [...bullets([text]), ...fixLines(fix)]),
    ]),
    section('Restarts and blackouts', restarts.length === 0 ? [] : table(restarts, titleOf)),
    problemLines(analysis.restartProblems),
    section('Not analyzed', bullets(limitations)),
    wrap('', conclusionOf(analysis), WIDTH),
  );
}

function isAboutCables({ kind }: Analysis['findings'][number]): boolean {
  return CABLING_KINDS.some((each) => each === kind);
}

function rowDetail({ outcome, network }: Row): string {
  return [detailText(outcome), ...networkEffectsText(network)]
    .filter((text) => text !== '')
    .join('; ');
}

function problemLines(weakPoints: Analysis['weakPoints']): Lines {
  return weakPoints.flatMap(({ rows: affected, problem, fix }, index) => [
    ...bullets([
      `${affected.length === 1 ? 'Row' : 'Rows'} ${listOf(affected.map(({ label }) => label))}: ${problem}`,
    ]),
    ...(isSameFix(weakPoints[index + 1]?.fix, fix) ? [] : fixLines(fix)),
  ]);
}

/** Commands are not wrapped, so that they can be copied. */
function fixLines({ text, commands }: Fix): Lines {
  return [...wrap('    ', text, WIDTH), ...commands.map((command) => `      ${command}`)];
}

function placementText({ placement }: Pick<Plan, 'placement'>): string {
  const byPlace = new Map<string, string[]>();
  for (const [id, nodes] of placement)
    byPlace.set(listOf(nodes), [...(byPlace.get(listOf(nodes)) ?? []), id]);
  const parts = [...byPlace].map(
    ([place, ids]) => `${shortListOf(ids)} ${ids.length === 1 ? 'is' : 'are'} active on ${place}`,
  );
  return `Before each failure, ${parts.join('; ')}.`;
}

function titleOf({ failures }: Row): string {
  return stepsOf(failures)
    .map(({ title }) => title)
    .join(', then ');
}

function table(rows: readonly Row[], title: (row: Row) => string): Lines {
  const cells = [
    ['Row', 'Failure', 'Result', 'Details'],
    ...rows.map((row) => [row.label, title(row), verdictText(row.outcome), rowDetail(row)]),
  ];
  const labelWidth = Math.max(...cells.map(([label = '']) => label.length));
  const titleWidth = Math.min(
    TITLE_WIDTH_MAX,
    Math.max(...cells.map(([, text = '']) => text.length)),
  );
  return cells.flatMap(([label = '', text = '', verdict = '', detail = '']) => {
    const start = `${label.padStart(labelWidth)}  ${text}`;
    const isLong = text.length > titleWidth;
    const prefix = `${(isLong ? '' : start).padEnd(labelWidth + 2 + titleWidth)}  ${verdict.padEnd(VERDICT_WIDTH)}  `;
    return [...(isLong ? [start] : []), ...wrap(prefix, detail, WIDTH)].map((line) =>
      line.trimEnd(),
    );
  });
}

/** Returns the pairs that cause an outage and are worse than their second failure alone. */
export function notablePairs({
  rows,
  pairs = [],
}: Pick<Analysis, 'rows' | 'pairs'>): readonly Row[] {
  return pairs.filter(({ failures, outcome }) => {
    const alone = rows.find((row) => row.failures[0] === failures[1])?.outcome;
    return (
      outcome.cause !== undefined &&
      (alone?.cause === undefined || severityOf(outcome) > severityOf(alone))
    );
  });
}

/** Lists, for each first failure, the second failures by their result. */
function pairLines(analysis: Analysis): Lines {
  if (analysis.pairs === undefined) return [];
  const notable = notablePairs(analysis);
  const lines = analysis.rows.flatMap((first) => {
    const results = new Map<string, string[]>();
    const own = notable.filter(({ failures }) => failures[0] === first.failures[0]);
    for (const { label, outcome } of own.sort(
      (a, b) => severityOf(b.outcome) - severityOf(a.outcome),
    )) {
      const result = `${verdictText(outcome)} (${detailText(outcome)})`;
      results.set(result, [...(results.get(result) ?? []), label.slice(first.label.length + 1)]);
    }
    const outcomes = [...results].flatMap(([result, labels]) =>
      wrap('      ', `then ${labels.join(', ')}: ${result}`, WIDTH),
    );
    return section(`  ${first.label.padStart(2)}  ${titleOf(first)}`, outcomes);
  });
  const summary = `Pairs of failures: ${notable.length} of ${analysis.pairs.length} cause an outage or a risk that neither failure causes alone.`;
  return [...wrap('', summary, WIDTH), ...lines];
}

function conclusionOf({
  rows,
  restarts,
  pairs = [],
  weakPoints,
  findings,
  limitations,
  isUnsafe,
}: Analysis): string {
  const count = (list: readonly Row[]): number =>
    list.filter(({ outcome }) => outcome.verdict === 'unsafe').length;
  const outages = rows.filter(
    ({ outcome, network }) =>
      (outcome.cause !== undefined || network.effects.length > 0) && outcome.verdict !== 'unsafe',
  ).length;
  const availability =
    outages === 0
      ? ''
      : ` ${outages} of ${rows.length} single failures ${outages === 1 ? 'causes' : 'cause'} a lasting outage.`;
  const hint = ' To see the events of a row, add --show ROW.';
  if (isUnsafe) {
    const reasons = [
      ...Object.entries({ 'single failures': rows, restarts, pairs })
        .filter(([, list]) => count(list) > 0)
        .map(([name, list]) => `${count(list)} of ${list.length} ${name}`),
      ...(findings.some((finding) => finding.isUnsafe)
        ? ['the mismatch between the fence devices and the wiring']
        : []),
    ];
    return `UNSAFE: ${listOf(reasons)} can make a resource active on two nodes.${availability}${hint}`;
  }
  if (limitations.length > 0)
    return `The analysis is incomplete (see "Not analyzed"), so it does not show that the cluster is safe. No row above is unsafe.${availability}${hint}`;
  const survival =
    weakPoints.length === 0 && !findings.some(isAboutCables)
      ? ' The cluster survives every single failure.'
      : availability;
  return `Nothing unsafe was found under the assumptions above.${survival}${hint}`;
}

export function formatStory(plan: Plan, row: Row): string {
  const { outcome, story, runs } = row;
  const detail = outcome.violation ?? rowDetail(row);
  const unavailable =
    outcome.violation === undefined && outcome.unavailable.length > 0
      ? ` Not available: ${shortListOf(outcome.unavailable, 8)}.`
      : '';
  const seeds =
    runs > 1 ? ` The outcome can depend on timing; this is the worst of ${runs} runs.` : '';
  return paragraphs(
    [
      ...wrap('', `Row ${row.label}: ${titleOf(row)}`, WIDTH),
      ...wrap('', placementText(plan), WIDTH),
    ],
    story.flatMap(({ atMs, text }) =>
      wrap(`${(atMs / 1000).toFixed(1).padStart(7)} s  `, text, WIDTH),
    ),
    wrap(
      '',
      `Result: ${verdictText(outcome)}${detail === '' ? '' : ` (${detail})`}.${unavailable}${seeds}`,
      WIDTH,
    ),
    section('Not analyzed', bullets(plan.limitations)),
  );
}

/** Returns a wiring file that describes the design, with the assumptions as comments. */
export function formatWiring({ layout }: Design): string {
  const introduction =
    'Wiring for "crm analyze --wiring FILE". Correct and extend it, in particular where these assumptions are wrong:';
  const comments = [
    ...wrap('', introduction, WIDTH - 2),
    ...layout.assumptions.flatMap((text) => wrap('- ', text, WIDTH - 2)),
  ];
  return paragraphs(
    comments.map((line) => `# ${line}`),
    formatLayout(layout),
  );
}
