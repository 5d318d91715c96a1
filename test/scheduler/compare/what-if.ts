/**
 * Compares the what-if queries that operators run with `simulate`, such as a lost node, a failed monitor or a revoked
 * ticket.
 */
import { type Prng, prng } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import {
  type WhatIfInjection,
  scheduleTimeOf,
  parseWhatIfOperationResult,
  simulateWhatIf,
} from '@holdfast/scheduler';
import { below, type Tree } from '../tree.ts';
import { type Base, textOf } from './bases.ts';
import { type Difference, judge } from './judge.ts';
import { askReference, type Outcome } from './reference.ts';

/** One simulated event, both as a `crm_simulate` option and in Holdfast's form. */
export type Pretence = {
  readonly words: readonly [option: string, value: string];
  readonly injection?: WhatIfInjection;
  /** Specification of an operation that fails when it is executed. */
  readonly failing?: string;
};

const TICKET: Pretence = {
  words: ['--ticket-grant', 'nobodys'],
  injection: { kind: 'ticket', ticket: 'nobodys', to: 'grant' },
};

export type Answer = {
  readonly words: string;
  /** Undefined if Pacemaker rejects the input. */
  readonly differences: readonly Difference[] | undefined;
};

export async function askWhatIf(base: Base, seed: number, folder: string): Promise<Answer> {
  const chance = prng(seed);
  const first = drawPretence(base.root, chance);
  const second = chance.chance(1, 2) ? [drawPretence(base.root, chance)] : [];
  const asked = [first, ...second];
  // `crm_simulate` applies the quorum option only in combination with another injected event.
  if (asked.every(({ words }) => ['--quorum', '--op-fail'].includes(words[0]))) asked.push(TICKET);
  const options = asked.flatMap(({ words }) => words);
  const text = textOf(base.root);
  const reference = await askReference({ text, folder, options });
  const ours = answer(text, asked);
  const words = options.join(' ');
  if (reference === undefined || ours === undefined) return { words, differences: undefined };
  return { words, differences: judge(ours, reference) };
}

function answer(text: string, asked: readonly Pretence[]): Outcome | undefined {
  const read = readCib(text);
  if (!read.ok) return undefined;
  const { cib } = read.value;
  const moment = scheduleTimeOf(cib, undefined);
  if (moment === undefined) return undefined;
  const failing = asked.flatMap(({ failing }) => {
    const spec = failing === undefined ? undefined : parseWhatIfOperationResult(failing);
    return spec?.ok === true ? [spec.value] : [];
  });
  const injections = asked.flatMap(({ injection }) => injection ?? []);
  const pretended = simulateWhatIf({ cib, ...moment, injections, failing });
  if (!pretended.ok) return undefined;
  const { dot, scores, summary } = pretended.value;
  return { dot: dot(), scores: scores(), summary: summary() };
}

function drawPretence(root: Tree, chance: Prng): Pretence {
  const all = below(root).map(({ tree }) => tree);
  const named = (element: string, attribute: string): readonly string[] =>
    all.flatMap(({ name, attributes }) =>
      name === element ? (attributes.get(attribute) ?? []) : [],
    );
  const from = (values: readonly string[]): string =>
    values[chance.below(Math.max(1, values.length))] ?? 'none';
  const node = from(named('node', 'uname'));
  const kind = chance.below(8);
  if (kind < 3) {
    const to = (['up', 'down', 'fail'] as const)[kind] ?? 'up';
    return { words: [`--node-${to}`, node], injection: { kind: 'node', node, to } };
  }
  if (kind === 3) {
    const to = (['grant', 'revoke', 'standby', 'activate'] as const)[chance.below(4)] ?? 'grant';
    const ticket = from(named('rsc_ticket', 'ticket'));
    return { words: [`--ticket-${to}`, ticket], injection: { kind: 'ticket', ticket, to } };
  }
  if (kind === 4) {
    const text = from(['true', 'false']);
    const isQuorate = text === 'true';
    return { words: ['--quorum', text], injection: { kind: 'quorum', isQuorate, text } };
  }
  const resource = from(named('lrm_resource', 'id'));
  const isInjected = kind < 7;
  const task = from(isInjected ? ['monitor_10000', 'start_0', 'stop_0'] : ['start_0', 'stop_0']);
  const text = `${resource}_${task}@${node}=${from(['1', '7', '5'])}`;
  if (!isInjected) return { words: ['--op-fail', text], failing: text };
  const spec = parseWhatIfOperationResult(text);
  return {
    words: ['--op-inject', text],
    ...(spec.ok ? { injection: { kind: 'op', op: spec.value } } : {}),
  };
}
