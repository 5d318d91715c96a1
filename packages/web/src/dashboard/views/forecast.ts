/** Predicts where the resources would run after a change or an event. */
import { epochMs, ok, wallClockNow, shellLine } from '@holdfast/base';
import { type Cib, readCibElement } from '@holdfast/cib';
import {
  describeWhatIfSimulationFault,
  parseWhatIfOperationResult,
  schedule,
  simulateWhatIf,
  type WhatIfInjection,
} from '@holdfast/scheduler';
import { readClusterStatus } from '@holdfast/status';
import { queryCib } from '../../daemon/snapshot.ts';
import type { Forecast } from '../types.ts';
import { configurationVersion } from './cluster.ts';
import { invalid, type Outcome, type Query } from './request.ts';
import { resourceRows } from './rows.ts';

type Scenario = { readonly cib: Cib; readonly injections?: readonly WhatIfInjection[] };

export function forecast(
  words: readonly string[],
  current: Cib,
  scenario: Scenario,
): Outcome<Forecast> {
  const now = epochMs(wallClockNow());
  const simulated = simulateWhatIf({ ...scenario, now });
  if (!simulated.ok) return invalid(describeWhatIfSimulationFault(simulated.fault));
  const before = new Map(
    resourceRows(readClusterStatus(current, now)).map(({ id, places }) => [id, places]),
  );
  const changes = resourceRows(readClusterStatus(simulated.value.output(), now))
    .map(({ id, places }) => ({ id, before: before.get(id) ?? [], after: places }))
    .filter((each) => JSON.stringify(each.before) !== JSON.stringify(each.after));
  return ok({
    command: shellLine('crm', ...words),
    base: configurationVersion(current.version),
    changes,
    actions: schedule({ cib: simulated.value.input, now }).summary,
  });
}

/** `fail`, `down` and `up` list nodes, `resource` lists primitives that fail, and `quorum=no` removes quorum. */
export const whatIf: Query<Forecast> = async ({ client }, parameters) => {
  const document = await queryCib(client);
  if (!document.ok) return document;
  const { cib } = readCibElement(document.value);
  const listed = (key: string): readonly string[] =>
    (parameters[key] ?? '').split(' ').filter((name) => name !== '');
  const words = ['simulate'];
  const injections: WhatIfInjection[] = [];
  for (const to of ['fail', 'down', 'up'] as const)
    for (const node of listed(to)) {
      words.push(`--node-${to}`, node);
      injections.push({ kind: 'node', node, to });
    }
  for (const id of listed('resource')) {
    const op = parseWhatIfOperationResult(monitorFailure(cib, id));
    if (!op.ok)
      return invalid(`${id} is not running, or has no monitor that would detect a failure`);
    words.push('--op-inject', op.value.text);
    injections.push({ kind: 'op', op: op.value });
  }
  if (parameters['quorum'] === 'no') {
    words.push('--quorum', 'no');
    injections.push({ kind: 'quorum', isQuorate: false, text: 'no' });
  }
  return forecast(words, cib, { cib, injections });
};

/** Returns the failure of a running monitor in the syntax of `--op-inject`, or an empty string if there is none. */
function monitorFailure({ status }: Cib, id: string): string {
  const failures = status.nodes.flatMap(({ name, history }) => {
    const ops = history.find(({ resource }) => resource === id)?.ops ?? [];
    const stoppedAt = Math.max(
      -1,
      ...ops.filter(({ task }) => task === 'stop').map(({ callId }) => callId),
    );
    return ops
      .filter(({ intervalMs, callId }) => intervalMs > 0 && callId > stoppedAt)
      .map(({ task, intervalMs }) => `${id}_${task}_${intervalMs}@${name}=1`);
  });
  return failures[0] ?? '';
}
