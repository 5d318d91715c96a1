/** Builds small transition graphs and executes them according to test scripts. */
import type { Test } from 'tap';
import { INFINITY, milliseconds, type NodeName, nodeName } from '@holdfast/base';
import type { ActionId, TransitionGraph, GraphAction } from '#src/graph.js';
import {
  advanceTransition,
  newTransition,
  type TransitionEffect,
  type TransitionEvent,
} from '#src/machine.js';
import { checkTransitionInvariants } from '#src/invariants.js';

type Shape = {
  readonly after?: readonly ActionId[];
  readonly priority?: number;
  readonly node?: string;
  readonly task?: string;
  readonly intervalMs?: number;
  /** Target node of a migration; `node` is the source. */
  readonly to?: string;
};

export function run(
  id: ActionId,
  { after = [], priority = 0, node = 'haone', task = 'start', intervalMs = 0, to }: Shape = {},
): GraphAction {
  return {
    kind: 'resource',
    id,
    after,
    priority,
    node: nodeName(node),
    resource: `r${id}`,
    agent: { class: 'ocf', provider: 'heartbeat', type: 'Dummy' },
    task,
    intervalMs: milliseconds(intervalMs),
    timeoutMs: milliseconds(20_000),
    startDelayMs: milliseconds(0),
    parameters:
      to === undefined ? {} : { CRM_meta_migrate_source: node, CRM_meta_migrate_target: to },
    targetRc: 0,
    opDigest: undefined,
  };
}

export function pseudo(id: ActionId, { after = [], priority = 0 }: Shape = {}): GraphAction {
  return { kind: 'pseudo', id, after, priority, resource: `r${id}`, task: 'stop' };
}

export function fence(id: ActionId): GraphAction {
  const why = { target: nodeName('hatwo'), reason: 'it is lost' };
  return { kind: 'fence', id, after: [], priority: 0, action: 'reboot', ...why };
}

/** Returns an action that notifies clone instances of an operation's result. */
export function notify(id: ActionId, after: readonly ActionId[]): GraphAction {
  return run(id, { after, priority: INFINITY, task: 'notify' });
}

function say(effects: readonly TransitionEffect[]): string {
  return effects
    .map((effect) =>
      effect.kind === 'fire'
        ? `fire ${effect.action.id}`
        : `${effect.outcome}${effect.unrun.length > 0 ? ` without ${effect.unrun.join(' ')}` : ''}`,
    )
    .join(', ');
}

/**
 * Runs a script and returns one line of effects per command. The commands are `start`, `ok N`, `bad N`, `postponed
 * N`, `due N`, `monitors-due` and `abort`.
 */
export function walk(
  graph: TransitionGraph,
  script: readonly string[],
  jobs?: ReadonlyMap<NodeName, number>,
): readonly string[] {
  const state = newTransition(graph, jobs);
  const advance = (event: TransitionEvent): string => {
    const effects = advanceTransition(state, event);
    checkTransitionInvariants(state);
    return say(effects);
  };
  return script.map((line) => {
    const [word, id] = line.split(' ');
    if (word === 'start') return advance({ kind: 'start' });
    if (word === 'abort') return advance({ kind: 'abort', why: 'news' });
    if (word === 'monitors-due') return advance({ kind: word });
    if (word === 'postponed' || word === 'due') return advance({ kind: word, id: Number(id) });
    return advance({ kind: 'completed', id: Number(id), ok: word === 'ok' });
  });
}

const NODES = ['haone', 'hatwo', 'hathree'].map(nodeName);

export type Walk = {
  readonly why: string;
  readonly actions: readonly GraphAction[];
  readonly limit?: number;
  /** Job limit per node. */
  readonly jobs?: number;
  readonly migrations?: number;
  readonly script: readonly (readonly [string, string])[];
};

export function checkWalk(
  t: Test,
  { actions, limit = 0, jobs, migrations = 0, script }: Walk,
): void {
  const lines = walk(
    { actions, batchLimit: limit, migrationLimit: migrations },
    script.map(([word]) => word),
    jobs === undefined ? undefined : new Map(NODES.map((name) => [name, jobs])),
  );
  t.same(
    lines.map((line, index) => `${script[index]?.[0] ?? ''} → ${line}`),
    script.map(([word, expected]) => `${word} → ${expected}`),
  );
}
