/** Injects what-if changes into the status of an in-memory cluster before the scheduler runs (B8.3). */
import { type EpochMs, fail, type NodeName, nodeName, OCF, ok, type Result } from '@holdfast/base';
import type { Cib, CibNodeState, TicketState } from '@holdfast/cib';
import { findResource, readClusterStatus } from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import { isUncountedWhatIfResult, whatIfHistoryNamesOf } from './status-after-transition.ts';
import {
  countSimulatedFailure,
  type WhatIfNodeStates,
  recordSimulatedResult,
  whatIfNodeStateOf,
} from './record.ts';

/** The result of one operation on one node, such as `web_monitor_10000@haone=7`. */
export type WhatIfOperationResult = {
  /** The text as the user entered it. */
  readonly text: string;
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
  readonly node: NodeName;
  readonly rc: number;
};

export type WhatIfInjection =
  | { readonly kind: 'quorum'; readonly isQuorate: boolean; readonly text: string }
  | { readonly kind: 'node'; readonly node: string; readonly to: 'up' | 'down' | 'fail' }
  | {
      readonly kind: 'ticket';
      readonly ticket: string;
      readonly to: 'grant' | 'revoke' | 'standby' | 'activate';
    }
  | { readonly kind: 'op'; readonly op: WhatIfOperationResult };

export type WhatIfFault =
  | { readonly kind: 'bad-op'; readonly text: string }
  | { readonly kind: 'unknown-node'; readonly name: string; readonly known: readonly string[] }
  | { readonly kind: 'unknown-resource'; readonly name: string };

export function describeWhatIfSimulationFault(fault: WhatIfFault): string {
  switch (fault.kind) {
    case 'bad-op':
      return `"${fault.text}" is not a valid operation result; use RESOURCE_OPERATION_INTERVAL@NODE=RC, such as web_monitor_10000@haone=7`;
    case 'unknown-node':
      return `unknown node "${fault.name}"; the cluster nodes are ${fault.known.join(', ')}`;
    case 'unknown-resource':
      return `unknown primitive "${fault.name}"`;
  }
}

const OP = /^(.+)_(migrate_to|migrate_from|[^_@=]+)_(\d{1,10})@([^@=]+)=(\d{1,3})$/;

export function parseWhatIfOperationResult(
  text: string,
): Result<WhatIfOperationResult, WhatIfFault> {
  const [, resource, task, interval, node, rc] = OP.exec(text.trim()) ?? [];
  if (resource === undefined || task === undefined || node === undefined) {
    return fail({ kind: 'bad-op', text });
  }
  return ok({
    text,
    resource,
    task,
    intervalMs: Number(interval),
    node: nodeName(node),
    rc: Number(rc),
  });
}

type Injected = {
  readonly cib: Cib;
  /** One line for each applied change. */
  readonly lines: readonly string[];
};

/** Applies the injections in the same order as Pacemaker: quorum, nodes, tickets, operations. */
export function applyWhatIfInjections(
  cib: Cib,
  injections: readonly WhatIfInjection[],
  now: EpochMs,
): Result<Injected, WhatIfFault> {
  let injected: Injected = { cib, lines: [] };
  const sorted = [...injections].sort((left, right) => placeOf(left) - placeOf(right));
  for (const injection of sorted) {
    const next = injectOne(injected.cib, injection, now);
    if (!next.ok) return next;
    injected = { cib: next.value.cib, lines: [...injected.lines, ...next.value.lines] };
  }
  return ok(injected);
}

function placeOf(injection: WhatIfInjection): number {
  switch (injection.kind) {
    case 'quorum':
      return 0;
    case 'node':
      return 1 + ['up', 'down', 'fail'].indexOf(injection.to);
    case 'ticket':
      return 4 + ['grant', 'revoke', 'standby', 'activate'].indexOf(injection.to);
    case 'op':
      return 8;
  }
}

function injectOne(
  cib: Cib,
  injection: WhatIfInjection,
  now: EpochMs,
): Result<Injected, WhatIfFault> {
  switch (injection.kind) {
    case 'quorum': {
      const lines = [`Setting quorum: ${injection.text}`];
      return ok({ cib: { ...cib, quorate: injection.isQuorate }, lines });
    }
    case 'node':
      return injectNode(cib, injection.node, injection.to, now);
    case 'ticket':
      return ok(injectTicket(cib, injection.ticket, injection.to));
    case 'op':
      return injectOp(cib, injection.op, now);
  }
}

const NODE_LINES = {
  up: (name: string) => `Bringing node ${name} online`,
  down: (name: string) => `Taking node ${name} offline`,
  fail: (name: string) => `Failing node ${name}`,
} as const;

const STANDING = {
  up: { inCluster: true, daemonOnline: true, join: 'member', expected: 'member' },
  // The node is treated as cleanly shut down: it runs no resources and does not need fencing.
  down: {
    ...{ inCluster: false, daemonOnline: false, join: 'down', expected: 'down' },
    ...{ transientAttributes: {}, history: [] },
  },
  fail: { inCluster: false, daemonOnline: true, join: 'member', expected: 'member' },
} as const satisfies Readonly<Record<string, Partial<CibNodeState>>>;

function injectNode(
  cib: Cib,
  name: string,
  to: 'up' | 'down' | 'fail',
  now: EpochMs,
): Result<Injected, WhatIfFault> {
  const { nodes, nodeByName } = readClusterStatus(cib, now);
  const known = nodeByName.get(name.toLowerCase());
  if (known === undefined && to !== 'up') {
    return fail({ kind: 'unknown-node', name, known: nodes.map((node) => node.name) });
  }
  const identity = known ?? { id: name, name: nodeName(name), kind: 'member' };
  const states: WhatIfNodeStates = new Map(cib.status.nodes.map((state) => [state.id, state]));
  const state = whatIfNodeStateOf(states, { ...identity, isRemote: identity.kind !== 'member' });
  states.set(state.id, { ...withoutSince(state), ...STANDING[to] });
  const grown = known === undefined ? withNewNode(cib, state) : cib;
  return ok({ cib: withNodes(grown, states), lines: [NODE_LINES[to](name)] });
}

/** Adds a node that is not in the configuration. */
function withNewNode(cib: Cib, { id, name }: CibNodeState): Cib {
  const entry = { id, name, kind: 'member', attributes: [], utilization: [] } as const;
  const { configuration } = cib;
  return {
    ...cib,
    configuration: { ...configuration, nodes: [...configuration.nodes, entry] },
  };
}

/** Removes the membership timestamp, which would take precedence over the `inCluster` flag. */
function withoutSince(state: CibNodeState): CibNodeState {
  const { inClusterSince, ...others } = state;
  return inClusterSince === undefined ? state : others;
}

function withNodes(cib: Cib, states: WhatIfNodeStates): Cib {
  return { ...cib, status: { ...cib.status, nodes: [...states.values()] } };
}

const TICKET_LINES = {
  grant: (id: string) => `Granting ticket ${id}`,
  revoke: (id: string) => `Revoking ticket ${id}`,
  standby: (id: string) => `Making ticket ${id} standby`,
  activate: (id: string) => `Activating ticket ${id}`,
} as const;

const TICKET_STANDING = {
  grant: { granted: true },
  revoke: { granted: false },
  standby: { standby: true },
  activate: { standby: false },
} as const satisfies Readonly<Record<string, Partial<TicketState>>>;

function injectTicket(cib: Cib, id: string, to: keyof typeof TICKET_STANDING): Injected {
  const { tickets } = cib.status;
  const known = tickets.find((ticket) => ticket.id === id);
  const blank = { id, granted: false, standby: false, lastGranted: undefined, attributes: {} };
  const changed: TicketState = { ...(known ?? blank), ...TICKET_STANDING[to] };
  const all =
    known === undefined
      ? [...tickets, changed]
      : tickets.map((ticket) => (ticket === known ? changed : ticket));
  return {
    cib: { ...cib, status: { ...cib.status, tickets: all } },
    lines: [TICKET_LINES[to](id)],
  };
}

function injectOp(
  cib: Cib,
  op: WhatIfOperationResult,
  now: EpochMs,
): Result<Injected, WhatIfFault> {
  const cluster = readClusterStatus(cib, now);
  const node = cluster.nodeByName.get(op.node.toLowerCase());
  if (node === undefined) {
    const known = cluster.nodes.map(({ name }) => name);
    return fail({ kind: 'unknown-node', name: op.node, known });
  }
  const resource = findResource(cluster, op.resource) ?? findResource(cluster, `${op.resource}:0`);
  if (resource?.agent === undefined) return fail({ kind: 'unknown-resource', name: op.resource });
  const states: WhatIfNodeStates = new Map(cib.status.nodes.map((state) => [state.id, state]));
  const identity = { ...node, isRemote: node.kind !== 'member' };
  const { task, intervalMs, rc } = op;
  const at = cluster.now;
  const targetRc = OCF.ok;
  recordSimulatedResult(states, whatIfNodeStateOf(states, identity), {
    names: [...new Set([op.resource, ...whatIfHistoryNamesOf(resource)])],
    agent: resource.agent,
    task,
    intervalMs,
    rc,
    targetRc,
    at,
    digest: undefined,
    meta: new Map(),
  });
  const isFailure = rc !== OCF.ok && !isUncountedWhatIfResult(intervalMs, rc);
  const failed = { name: op.resource, task, intervalMs, at };
  const counted = isFailure
    ? countSimulatedFailure(states, whatIfNodeStateOf(states, identity), failed)
    : [];
  return ok({
    cib: withNodes(cib, states),
    lines: [`Injecting ${op.text} into the configuration`, ...counted],
  });
}

/** Returns a function that gives an action's exit code if one of `specs` matches it. */
export function whatIfOperationFailures(
  specs: readonly WhatIfOperationResult[],
): (action: ScheduledAction) => number | undefined {
  return ({ resource, task, intervalMs, node }) => {
    if (resource === undefined || node === undefined) return undefined;
    const names = [resource.id, resource.historyName, resource.xmlId];
    return specs.find(
      (spec) =>
        spec.node === node.name &&
        spec.task === task &&
        spec.intervalMs === intervalMs &&
        names.includes(spec.resource),
    )?.rc;
  };
}
