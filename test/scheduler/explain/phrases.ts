/**
 * Finds the input elements that a cause names. Only the cause's statement is used, never the scheduler's own list of
 * changes that remove it.
 */
import type { CauseStatement } from '@holdfast/scheduler';
import {
  elementWithId,
  failedOperation,
  failures,
  health,
  meta,
  type NamedElement,
  nodeAttribute,
  newAttribute,
  nodeScore,
  presence,
  promotionScore,
  property,
  QUORUM,
  replicas,
  utilization,
} from './elements.ts';

type Statement<Kind> = CauseStatement & { readonly kind: Kind };

export type Phrase = {
  /**
   * The input elements that the phrase names. Empty if the cause holds in every cluster or has no counterpart in the
   * input.
   */
  readonly elements: readonly NamedElement[];
  /** The colocations through which the cause applies. */
  readonly through?: readonly NamedElement[];
  /** The phrase is only a link to the causes that follow it. */
  readonly isLink?: boolean;
  /** A statement about the location of another resource. */
  readonly whereabouts?: Statement<'colocation'>;
};

/** For each option that can be named as a cause, a value that removes its effect. */
const OTHERWISE: Readonly<Record<string, string>> = {
  'resource-stickiness': '0',
  'target-role': 'Started',
  'multiple-active': 'stop_start',
  'clone-max': '99',
  'clone-node-max': '99',
  'promoted-max': '99',
  'is-managed': 'true',
  maintenance: 'false',
};

/** For each cluster property that can be named as a cause, the values that remove its effect. */
const PROPERTIES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'shutdown-lock': { true: 'false' },
  'stop-all-resources': { true: 'false' },
  'maintenance-mode': { true: 'false' },
  'stonith-enabled': { true: 'false', false: 'true' },
};

/** The rules that are acceptable as a cause. The others are fallbacks for a cause that was not found. */
const RULES: readonly Statement<'rule'>['rule'][] = [
  'further-obstacles',
  'no-fence-device',
  'never-joined',
  'not-connected',
  'no-connection',
  'not-a-node',
  'being-shut-down',
  'removed',
  'removed-and-kept',
  'not-on-remote-node',
  'not-outside-guest',
  'promotion-score-pending',
  'not-promotable',
  'promotion-postponed',
];

const named = (...elements: readonly NamedElement[]): Phrase => ({ elements });

/**
 * Returns undefined if the statement cannot be checked. `there` is the node that the line is about, or empty if there
 * is none.
 */
export function readPhrase(cause: CauseStatement, there: string): Phrase | undefined {
  const placed = (read: (node: string) => NamedElement): Phrase | undefined => {
    const node = ('node' in cause ? cause.node : undefined) ?? there;
    return node === '' ? undefined : named(read(node));
  };
  switch (cause.kind) {
    case 'rule':
      return RULES.includes(cause.rule) ? named() : undefined;
    case 'constraint':
      return named(elementWithId(cause.id));
    case 'option':
      return optionPhrase(cause);
    case 'property': {
      const value = PROPERTIES[cause.name]?.[cause.value];
      return value === undefined ? undefined : named(property(cause.name, value));
    }
    case 'fencing-without-device':
      return named(property('stonith-enabled', 'false'));
    case 'opt-in':
      return named(property('symmetric-cluster', 'true'));
    case 'no-quorum':
      return named(QUORUM);
    case 'node-score':
      return named(nodeScore(cause.node));
    case 'health':
      return named(health(cause.node));
    case 'discovery-disabled':
      return named(nodeAttribute(cause.node, 'resource-discovery-enabled'));
    case 'failed-operations':
      return named(...cause.operations.map(({ key, node }) => failedOperation(key, node)));
    case 'colocation':
      return colocationPhrase(cause);
    case 'preferences':
      return named(...tieOf(cause));
    case 'order':
      return { elements: [elementWithId(cause.id)], isLink: cause.first !== undefined };
    case 'fail-count':
      return placed((node) => failures({ resource: cause.resource, node }));
    case 'promotion-score':
      return placed((node) => promotionScore({ resource: cause.resource, node }));
    case 'no-promotion-score':
      return placed((node) => newAttribute(node, `master-${cause.resource}`, '0'));
    case 'other-instance':
      return named();
    case 'capacity':
      return named(...cause.resources.map(utilization));
    case 'fence-reason':
      return fencePhrase(cause, there);
    case 'node-state':
      return nodeStatePhrase(cause, there);
    case 'unmanaged':
      return cause.task === undefined ? readPhrase(cause.because, there) : undefined;
    case 'via-constraint':
      return withElements(readPhrase(cause.cause, there), [elementWithId(cause.id)]);
    case 'via-colocation': {
      const phrase = readPhrase(cause.cause, there);
      return phrase && { ...phrase, through: [...(phrase.through ?? []), elementWithId(cause.id)] };
    }
    case 'reference': {
      const phrase = readPhrase(cause.cause, there);
      return phrase && { ...phrase, isLink: false };
    }
    case 'connection':
      return { elements: [], isLink: true };
    // This is valid only in a list of causes.
    case 'unfenced':
      return undefined;
    // Only a running controller sets a limit.
    case 'fence-limit':
      return undefined;
  }
}

function optionPhrase({ name, owner }: Statement<'option'>): Phrase | undefined {
  if (name === 'replicas') return named(replicas(owner));
  const value = OTHERWISE[name];
  return value === undefined ? undefined : named(meta(owner, name, value));
}

function tieOf({
  constraint,
  group,
}: Statement<'colocation' | 'preferences'>): readonly NamedElement[] {
  if (constraint !== undefined) return [elementWithId(constraint)];
  return group === undefined ? [] : [meta(group, 'collocated', 'false')];
}

function colocationPhrase(cause: Statement<'colocation'>): Phrase {
  return {
    elements: tieOf(cause),
    whereabouts: cause,
    isLink: cause.placement.kind !== 'assigned',
  };
}

function fencePhrase({ code }: Statement<'fence-reason'>, node: string): Phrase | undefined {
  if (code === 'requested') return named(nodeAttribute(node, 'terminate'));
  // An active resource is a reason for fencing only because its node is absent.
  if (code === 'membership' || code === 'resource-active') return named(presence(node));
  if (code === 'no-quorum') return named(QUORUM);
  // A resource failure must be reported as the operation that failed.
  return code === undefined ? named() : undefined;
}

function nodeStatePhrase(cause: Statement<'node-state'>, there: string): Phrase | undefined {
  const { node, state, because } = cause;
  if (state === 'standby' || state === 'maintenance')
    return because === undefined ? named(nodeAttribute(node, state)) : undefined;
  if (state === 'would-be-fenced') return because && readPhrase(because, node);
  if (because === undefined) return named(presence(node));
  if (because.kind === 'connection') return readPhrase(because, node);
  return isUnclean(cause)
    ? withElements(readPhrase(because, node), [presence(node)])
    : readPhrase(because, there);
}

function withElements(
  phrase: Phrase | undefined,
  more: readonly NamedElement[],
): Phrase | undefined {
  return phrase && { ...phrase, elements: [...more, ...phrase.elements] };
}

/** Returns the statement without the constraints and references that are appended to it. */
function coreOf(cause: CauseStatement): CauseStatement {
  return 'cause' in cause ? coreOf(cause.cause) : cause;
}

function isUnclean(cause: CauseStatement): boolean {
  return (
    cause.kind === 'node-state' && (cause.state === 'lost' || cause.state === 'must-be-fenced')
  );
}

function preventsFencing(cause: CauseStatement): boolean {
  if (cause.kind === 'rule') return cause.rule === 'no-fence-device';
  if (cause.kind === 'property') return cause.name === 'stonith-enabled' && cause.value === 'false';
  return cause.kind === 'no-quorum';
}

/** Splits the statement about a node that is not fenced into the node's state and the reason. */
function partsOf(cause: CauseStatement): readonly CauseStatement[] {
  if (cause.kind === 'unfenced') return [cause.cause, cause.because];
  if (!('cause' in cause)) return [cause];
  const parts = partsOf(cause.cause);
  return parts.map((part, index) =>
    index === parts.length - 1 ? { ...cause, cause: part } : part,
  );
}

/**
 * Reads a list of causes that apply together, or returns undefined if one of them cannot be checked. The loss of a
 * node and the reason why it is not fenced count as one cause, because changing either one is enough.
 */
export function readPhrases(causes: readonly CauseStatement[], node: string): Phrase[] | undefined {
  if (causes.length === 0) return undefined;
  const phrases: Phrase[] = [];
  let followsUnclean = false;
  for (const cause of causes.flatMap(partsOf)) {
    const phrase = readPhrase(cause, node);
    if (phrase === undefined) return undefined;
    const joined = followsUnclean && preventsFencing(coreOf(cause)) ? phrases.pop() : undefined;
    phrases.push(withElements(phrase, joined?.elements ?? []) ?? phrase);
    followsUnclean = isUnclean(coreOf(cause));
  }
  return phrases;
}
