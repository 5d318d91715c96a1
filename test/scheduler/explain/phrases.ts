/** Parses the causes in a line of an explanation from its text alone. Every word must be recognized. */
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

/** A statement about the location of another resource. */
export type Whereabouts = { readonly resource: string; readonly words: string };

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
  readonly whereabouts?: Whereabouts;
};

/**
 * Converts the matched groups to a phrase. `node` is the node that `there` refers to, or empty if the line is not
 * about a node.
 */
type Reader = (words: readonly string[], node: string) => Phrase | undefined;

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

const named = (...elements: readonly NamedElement[]): Phrase => ({ elements });
const constraint: Reader = ([id = '']) => named(elementWithId(id));
const ungrouped = (group: string): NamedElement => meta(group, 'collocated', 'false');
const unchangeable: Reader = () => named();

/** Returns a reader for a phrase that contains `there` or `on NODE`. */
function placed(read: (first: string, node: string) => NamedElement): Reader {
  return ([first = '', said], there) => {
    const node = said ?? there;
    return node === '' ? undefined : named(read(first, node));
  };
}

function following(elements: readonly NamedElement[], resource: string, words: string): Phrase {
  return {
    elements,
    whereabouts: { resource, words },
    isLink: /(?:stopped|any node|start)$/.test(words),
  };
}

const WHERE =
  '((?:is|would be) stopped|(?:is not|will not be|would not be) (?:assigned to|promoted on|assigned the Unpromoted role on) any node|(?:cannot|could not) start|(?:is|is meant to be|would be) (?:(?:un)?promoted )?(?:there|on @(?:, @)*))';
const THERE = '(?: there| on (@))';
const UNCLEAN = '(?:must be fenced first|is lost and not confirmed off)';
const AWAY = '(?:is offline|is shutting down|has not joined yet)';

/** The recognized phrases as patterns, in which `@` matches a name. */
const FORMS: readonly (readonly [form: string, read: Reader])[] = [
  ['(?:ticket )?constraint (@)', constraint],
  ['constraint (@) names other nodes, with resource-discovery=exclusive', constraint],
  ['ticket constraint (@): its ticket is not granted, and loss-policy=freeze', constraint],
  ['replicas=\\d+ for (@)', ([id = '']) => named(replicas(id))],
  ['colocation (@), through the preferences of @', constraint],
  ['group (@), through the preferences of @', ([id = '']) => named(ungrouped(id))],
  [
    `colocation (@) with (@), which ${WHERE}`,
    ([id = '', other = '', words = '']) => following([elementWithId(id)], other, words),
  ],
  [
    `group (@): (@) ${WHERE}`,
    ([id = '', other = '', words = '']) => following([ungrouped(id)], other, words),
  ],
  [
    `it must run with (@), which ${WHERE}`,
    ([other = '', words = '']) => following([], other, words),
  ],
  [
    'order (@): @ (?:starts|stops|is promoted|is demoted) after (@)',
    ([id = '', other]) => ({ elements: [elementWithId(id)], isLink: other !== 'others' }),
  ],
  [
    'resource-discovery-enabled=false on (@)',
    ([node = '']) => named(nodeAttribute(node, 'resource-discovery-enabled')),
  ],
  [
    '([a-z-]+)=@ for (@)',
    ([name = '', owner = '']) => {
      const value = OTHERWISE[name];
      return value === undefined ? undefined : named(meta(owner, name, value));
    },
  ],
  [
    `symmetric-cluster=false, and no constraint allows @${THERE}`,
    () => named(property('symmetric-cluster', 'true')),
  ],
  [
    '(shutdown-lock|stop-all-resources|maintenance-mode|stonith-enabled)=true(?:, but no fence device is available)?',
    ([name = '']) => named(property(name, 'false')),
  ],
  ['stonith-enabled=false', () => named(property('stonith-enabled', 'true'))],
  [
    `fail-count @ of (@)${THERE}(?:, migration-threshold \\d+)?`,
    placed((resource, node) => failures({ resource, node })),
  ],
  [
    '(@_\\d+ failed on @(?:, @_\\d+ failed on @)*)(?:, and (?:the on-fail policy is stop|on-fail=standby|recovery is blocked until an administrator intervenes))?',
    ([list = '']) => named(...list.split(', ').map(failureNamed)),
  ],
  [
    'this partition has no quorum, no-quorum-policy=@|cluster does not have quorum',
    () => named(QUORUM),
  ],
  [
    'promotion score of (@)(?: on (@))?',
    placed((resource, node) => promotionScore({ resource, node })),
  ],
  [
    'no promotion score of (@)(?: on (@))?',
    placed((resource, node) => newAttribute(node, `master-${resource}`, '0')),
  ],
  [`another instance is${THERE}`, unchangeable],
  ['score of node (@)', ([node = '']) => named(nodeScore(node))],
  ['health of (@)', ([node = '']) => named(health(node))],
  [
    `the utilization of (@(?:, @)*) exceeds the remaining capacity${THERE}`,
    ([ids = '']) => named(...ids.split(', ').map(utilization)),
  ],
  ['(@) is on standby', ([node = '']) => named(nodeAttribute(node, 'standby'))],
  ['(@) is in maintenance', ([node = '']) => named(nodeAttribute(node, 'maintenance'))],
  [`(@) (?:${AWAY}|${UNCLEAN})`, ([node = '']) => named(presence(node))],
  [`@ (?:${AWAY}|${UNCLEAN}): it requires @`, () => ({ elements: [], isLink: true })],
  [
    `(@) ${UNCLEAN}: (.+)`,
    ([node = '', why = '']) => withElements(readPhrase(why, node), [presence(node)]),
  ],
  ['(@) would be fenced: (.+)', ([node = '', why = '']) => readPhrase(why, node)],
  [`@ (?:${AWAY}|is unmanaged): (.+)`, ([why = ''], node) => readPhrase(why, node)],
  ['fencing was requested', (_words, node) => named(nodeAttribute(node, 'terminate'))],
  ['peer [A-Za-z ]+', (_words, node) => named(presence(node))],
  [
    '(.+), via constraint (@)',
    ([why = '', id = ''], node) => withElements(readPhrase(why, node), [elementWithId(id)]),
  ],
  [
    '(?:node|guest) is unclean|it has not joined since the cluster started|stop is unrunnable|container failed|deadman ticket was lost|(?:the|remote) connection is unrecoverable|resources are active but connection is unrecoverable|resources are in unknown state and connection is unrecoverable|@ is (?:thought to be )?active (?:there|on @)(?: \\([^)]*\\))?',
    unchangeable,
  ],
  [
    'it cannot run on a remote node|it is no longer configured(?:, and stop-removed-resources=false)?|@ has no connection resource|@ is not configured as a node|@ is being shut down|@ is not connected yet|it follows the preferences of @|the promotion score of @ does not apply there yet|it is not eligible for promotion|it was chosen for promotion, but the promotion is not part of this transition|a resource inside a bundle or guest cannot run outside it|no fence device is available|there are further obstacles',
    unchangeable,
  ],
];

const PATTERNS = FORMS.map(
  ([form, read]) => [new RegExp(`^(?:${form.replaceAll('@', '[^\\s,;]+')})$`), read] as const,
);

function failureNamed(words: string): NamedElement {
  const [key = '', node = ''] = words.split(' failed on ');
  return failedOperation(key, node);
}

function withElements(
  phrase: Phrase | undefined,
  more: readonly NamedElement[],
): Phrase | undefined {
  return phrase && { ...phrase, elements: [...more, ...phrase.elements] };
}

/** Parses one phrase. Returns undefined if it is not recognized. */
export function readPhrase(text: string, node: string): Phrase | undefined {
  const [, referring] = /^(.+) \(see crm explain \S+\)$/.exec(text) ?? [];
  if (referring !== undefined) {
    const phrase = readPhrase(referring, node);
    return phrase && { ...phrase, isLink: false };
  }
  const [, brought, id = ''] = /^(.+), via colocation ([^\s,]+)$/.exec(text) ?? [];
  if (brought !== undefined) {
    const phrase = readPhrase(brought, node);
    return phrase && { ...phrase, through: [...(phrase.through ?? []), elementWithId(id)] };
  }
  for (const [pattern, read] of PATTERNS) {
    const match = pattern.exec(text);
    if (match !== null) return read(match.slice(1), node);
  }
  return undefined;
}

/**
 * Reasons why a lost node is not fenced. They are merged with the loss of the node into one cause, because changing
 * either one is enough.
 */
const UNFENCED =
  /^(?:this partition has no quorum|stonith-enabled=false$|no fence device is available)/;

/** Parses a list of causes that apply together. Returns undefined if any of them is not recognized. */
export function readPhrases(text: string, node: string): Phrase[] | undefined {
  const phrases: Phrase[] = [];
  let isUnclean = false;
  for (const words of text.split('; ')) {
    const phrase = readPhrase(words, node);
    if (phrase === undefined) return undefined;
    const joined = isUnclean && UNFENCED.test(words) ? phrases.pop() : undefined;
    phrases.push(withElements(phrase, joined?.elements ?? []) ?? phrase);
    isUnclean = new RegExp(`^\\S+ ${UNCLEAN}`).test(words);
  }
  return phrases;
}
