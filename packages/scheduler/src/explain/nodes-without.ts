/** Builds a copy of the CIB without a node-specific cause: the node's state, an attribute or a failure. */
import { nodeName, OCF_OPERATION_STATUS } from '@holdfast/base';
import { type Cib, type CibNodeState, type HistoryEntry, newCibNodeState } from '@holdfast/cib';
import type { NodeCauseRemoval } from './cause-removal.ts';

const PRESENT = {
  inCluster: true,
  daemonOnline: true,
  join: 'member',
  expected: 'member',
} as const;

export function withoutNodeCause(cib: Cib, removal: NodeCauseRemoval): Cib {
  const { configuration, status } = cib;
  const { node } = removal;
  const entry = configuration.nodes.find(({ name }) => name === node);
  const isOwn = ({ id, name }: CibNodeState): boolean =>
    node === undefined || id === entry?.id || name === node;
  const isNew = removal.kind === 'presence' && entry !== undefined && !status.nodes.some(isOwn);
  const states = isNew
    ? [...status.nodes, newCibNodeState(entry.id, nodeName(entry.name))]
    : status.nodes;
  const entries = configuration.nodes.map((each) => {
    if (node !== undefined && each !== entry) return each;
    const attributes = each.attributes.map((set) => ({
      ...set,
      pairs: set.pairs.flatMap((pair) => {
        if (!isMeant(removal, pair.name)) return [pair];
        return removal.kind === 'promotion-score' ? [{ ...pair, value: '0' }] : [];
      }),
    }));
    return { ...each, attributes };
  });
  const nodes = states.map((state) => (isOwn(state) ? changedState(state, removal) : state));
  return {
    ...cib,
    configuration: { ...configuration, nodes: entries },
    status: { ...status, nodes },
  };
}

function changedState(state: CibNodeState, removal: NodeCauseRemoval): CibNodeState {
  const names = Object.keys(state.transientAttributes).filter((name) => isMeant(removal, name));
  const transientAttributes = Object.fromEntries(
    Object.entries(state.transientAttributes).flatMap(([name, value]) => {
      if (!names.includes(name)) return [[name, value]];
      return removal.kind === 'promotion-score' ? [[name, '0']] : [];
    }),
  );
  switch (removal.kind) {
    case 'presence':
      return { ...state, ...PRESENT, transientAttributes };
    case 'node-attribute':
    case 'promotion-score':
    case 'failures':
      return { ...state, transientAttributes };
    case 'new-attribute':
      return {
        ...state,
        transientAttributes: { [removal.name]: removal.value, ...transientAttributes },
      };
    case 'cleanup': {
      const history = state.history.filter(
        ({ resource, ops }) => !isOf(removal, withoutInstance(resource)) || !ops.some(isUnexpected),
      );
      return { ...state, transientAttributes, history };
    }
    case 'operation': {
      const { key } = removal;
      const history = state.history.map((each) => ({
        ...each,
        ops: each.ops.filter(({ id, operationKey }) => id !== key && operationKey !== key),
      }));
      return { ...state, history };
    }
  }
}

function isOf({ of }: { readonly of: string | undefined }, resource: string | undefined): boolean {
  return resource !== undefined && resource === (of ?? resource);
}

function withoutInstance(name: string): string {
  return name.replace(/:\d+$/, '');
}

function isUnexpected({ opStatus, rc, targetRc }: HistoryEntry): boolean {
  const { done, cancelled } = OCF_OPERATION_STATUS;
  return opStatus > cancelled || (opStatus === done && rc !== targetRc);
}

/** Returns true if the removal affects this node attribute. */
function isMeant(removal: NodeCauseRemoval, attribute: string): boolean {
  switch (removal.kind) {
    case 'presence':
      return attribute === 'shutdown';
    case 'node-attribute':
      return removal.name === '#health'
        ? attribute.startsWith('#health')
        : attribute === removal.name;
    case 'promotion-score':
      return withoutInstance(attribute) === `master-${removal.of}`;
    case 'failures':
    case 'cleanup':
      return isOf(
        removal,
        /^(?:fail-count|last-failure|#fence-limit)-(.+?)(?::\d+)?(?:#.*)?$/.exec(attribute)?.[1],
      );
    case 'new-attribute':
    case 'operation':
      return false;
  }
}
