/** Compares the scheduler's output with a recording from Pacemaker's regression suite. */
import { errorMessage } from '@holdfast/base';
import { readSchedulerCase } from '@holdfast/base/test/scheduler-cases.js';
import { childElements, parseXml, type XmlElement } from '@holdfast/cib';
import { simulate } from '@holdfast/scheduler';
import { differsDeliberately, type Outputs } from './deliberate.ts';

/** Like Pacemaker's suite, the comparison ignores white space and blank lines. */
function lines(text: string): string[] {
  return text
    .replace(/[^\S\n]/g, '')
    .split('\n')
    .filter((line) => line !== '');
}

function dotLines(dot: string, marker: string): readonly string[] {
  return [...new Set(lines(dot))].filter((line) => line.includes(marker)).sort();
}

/** Removes the attributes that the recordings omit. */
function comparableGraph(graph: string): string {
  return graph.replace(/ (crm_feature_set|batch-limit)="[^"]*"/g, '');
}

function withoutNumbering(element: XmlElement): string {
  const { name } = element;
  const attributes = Object.entries(element.attributes)
    .filter(([key]) => key !== 'id' || name === 'primitive')
    .map(([key, value]) => `${key}=${value}`);
  const children = childElements(element).map(withoutNumbering);
  if (name === 'inputs' || name === 'transition_graph') children.sort();
  return `${name}(${attributes.sort().join(' ')})[${children.join('')}]`;
}

function graphStructure({ graph }: Outputs): readonly string[] {
  const parsed = parseXml(comparableGraph(graph));
  return parsed.ok ? withoutNumbering(parsed.value).split(/(?=synapse\()/) : [graph];
}

/** Maps each aspect to the form in which it is compared. */
const FORMS: Readonly<Record<string, (outputs: Outputs) => readonly string[]>> = {
  actions: ({ dot }) => dotLines(dot, 'fontcolor='),
  orderings: ({ dot }) => dotLines(dot, '"->"'),
  scores: ({ scores }) => lines(scores.replace(/^\w+: /gm, '')).sort(),
  summary: ({ summary }) => lines(summary),
  'score labels': ({ scores }) => lines(scores).sort(),
  graph: graphStructure,
  'graph text': ({ graph }) => lines(comparableGraph(graph)),
};

export const ASPECTS = Object.keys(FORMS);
const REQUIRED = ['actions', 'orderings', 'scores', 'summary'];

export type CaseScore = {
  readonly name: string;
  readonly result: 'passed' | 'deliberate' | 'failed';
  /** Maps each aspect that differs to a description of its first difference. */
  readonly differences: ReadonlyMap<string, string>;
};

export function scoreOutputs(name: string, expected: Outputs, actual: Outputs): CaseScore {
  const differences = new Map<string, string>();
  for (const [aspect, form] of Object.entries(FORMS)) {
    const [theirs, ours] = [
      [...form(expected), '(end)'],
      [...form(actual), '(end)'],
    ];
    const at = theirs.findIndex((line, index) => line !== ours[index]);
    if (at >= 0) differences.set(aspect, `expected ${theirs[at] ?? ''}, got ${ours[at] ?? ''}`);
  }
  if (!REQUIRED.some((aspect) => differences.has(aspect)))
    return { name, result: 'passed', differences };
  const isDeliberate = !differences.has('scores') && differsDeliberately(name, expected, actual);
  return { name, result: isDeliberate ? 'deliberate' : 'failed', differences };
}

export function scoreCase(directory: string, name: string): CaseScore {
  const read = (kind: string): string => readSchedulerCase(directory, name, kind);
  try {
    const expected = {
      dot: read('dot'),
      scores: read('scores'),
      summary: read('summary'),
      graph: read('exp'),
    };
    // The summary repeats the date that the suite passed to crm_simulate.
    const date = /^Setting effective cluster time: (.*)/m.exec(expected.summary)?.[1] ?? null;
    return scoreOutputs(name, expected, simulate(read('xml'), { date }));
  } catch (cause) {
    const differences = new Map(ASPECTS.map((aspect) => [aspect, errorMessage(cause)]));
    return { name, result: 'failed', differences };
  }
}
