import type { CauseRemoval } from './cause-removal.ts';

/** The part of the scheduler input that caused a decision, and how to change it. */
export type DecisionCause = {
  readonly kind:
    | 'constraint'
    | 'meta-attribute'
    | 'property'
    | 'node'
    | 'failure'
    | 'attribute'
    /** Another resource or instance. */
    | 'resource'
    /** A built-in rule that the user cannot change. */
    | 'rule';
  /** ID of the CIB element, or the name of the cause. */
  readonly id: string;
  /** Phrase for use in a message, such as `constraint web-never-on-hathree`. */
  readonly text: string;
  /** The text for a cause found only in a trial, if `text` states where another resource is. */
  readonly supposedText?: string;
  /** The text for a node that is a member only in a trial, if `text` states that the member must be fenced. */
  readonly returnedText?: string;
  /** The ID of the unmanaged resource that blocks the action. */
  readonly unmanaged?: string;
  /** Command that removes the cause, if there is one. */
  readonly remedy: string | undefined;
  /** CIB changes that remove the cause. Absent if there is nothing to test. */
  readonly removals?: readonly CauseRemoval[];
  /** CIB changes that the command makes, if they differ from `removals`. */
  readonly remedyChanges?: readonly CauseRemoval[];
  /** IDs of the colocations through which the cause affects another resource. */
  readonly through?: readonly string[];
  /** ID of the stopped or blocking resource whose own explanation gives the underlying reason. */
  readonly behind?: string;
  /**
   * Whether the cause is merely the placement of another resource. If so, another node better explains why the
   * resource is stopped.
   */
  readonly isOfPlacement?: boolean;
  /** Whether the cause is a link to the causes listed after it. */
  readonly isLink?: boolean;
  /** Whether the cause was reached through a link and thus concerns another resource. */
  readonly isRoot?: boolean;
};

export type CauseRemedy = Pick<DecisionCause, 'remedy' | 'remedyChanges'>;

/** Removes duplicates and causes that another cause already gives as its reason. */
export function distinctCauses(causes: readonly DecisionCause[]): readonly DecisionCause[] {
  const isPartOf = (text: string, other: DecisionCause): boolean =>
    other.text.endsWith(`: ${text}`) || other.text.endsWith(`; ${text}`);
  return causes.filter(
    ({ text }, index) =>
      causes.findIndex((each) => each.text === text) === index &&
      !causes.some((each) => isPartOf(text, each)),
  );
}

/** Returns `link` followed by its root causes. If there are none, `link` itself is the cause. */
export function linkedCauses(
  link: DecisionCause,
  roots: readonly DecisionCause[],
): readonly DecisionCause[] {
  if (roots.length === 0) return [link];
  return [{ ...link, isLink: true }, ...roots.map((root) => ({ ...root, isRoot: true }))];
}

/** Names the node in the cause's text, for use in a line that is not about that node. */
export function causeOnNode(cause: DecisionCause, node: string): DecisionCause {
  return rewordCause(cause, (text) =>
    text
      .replace(/ there(?=,|$)/, ` on ${node}`)
      .replace(/^(?:no )?promotion score of [^\s,]+(?=,|$)/, (words) => `${words} on ${node}`),
  );
}

/** Applies `reword` to the text and to each of its variants. */
export function rewordCause(cause: DecisionCause, reword: (text: string) => string): DecisionCause {
  const { text, supposedText, returnedText } = cause;
  return {
    ...cause,
    text: reword(text),
    ...(supposedText !== undefined && { supposedText: reword(supposedText) }),
    ...(returnedText !== undefined && { returnedText: reword(returnedText) }),
  };
}

export function causesText(causes: readonly DecisionCause[]): string {
  return causes.map(({ text }) => text).join('; ');
}

export function removalsOf(causes: readonly DecisionCause[]): readonly CauseRemoval[] {
  return causes.flatMap(({ removals }) => removals ?? []);
}

export function ruleCause(text: string, id = ''): DecisionCause {
  return { kind: 'rule', id, text, remedy: undefined };
}
