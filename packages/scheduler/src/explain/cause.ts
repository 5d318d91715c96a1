import type { CauseRemoval } from './cause-removal.ts';

/** What of the input a decision rests on, and how it is changed. */
export type DecisionCause = {
  readonly kind:
    | 'constraint'
    | 'meta-attribute'
    | 'property'
    | 'node'
    | 'failure'
    | 'attribute'
    /** Another resource, or another instance. */
    | 'resource'
    /** Nobody can change it. */
    | 'rule';
  /** The id of the element, or the name of what it is. */
  readonly id: string;
  /** As it stands in a sentence: `constraint web-never-on-hathree`. */
  readonly text: string;
  /** The text for a cause found only in a trial, if `text` states where another resource is. */
  readonly supposedText?: string;
  /** The text for a node that is a member only in a trial, if `text` states that the member must be fenced. */
  readonly returnedText?: string;
  /** The ID of the unmanaged resource that blocks the action. */
  readonly unmanaged?: string;
  /** The command that takes it away, where there is one. */
  readonly remedy: string | undefined;
  /** What is otherwise without it; none: there is nothing to try. */
  readonly removals?: readonly CauseRemoval[];
  /** What the command changes, where that is not the same. */
  readonly remedyChanges?: readonly CauseRemoval[];
  /** The colocations by which it counts for another resource. */
  readonly through?: readonly string[];
  /** The resource that runs nowhere, or holds it up: why, is to be asked there. */
  readonly behind?: string;
  /** It is only where something else was placed: another node tells more of why it runs nowhere. */
  readonly isOfPlacement?: boolean;
  /** It leads to what is told after it. */
  readonly isLink?: boolean;
  /** A link leads to it: it is about another resource. */
  readonly isRoot?: boolean;
};

export type CauseRemedy = Pick<DecisionCause, 'remedy' | 'remedyChanges'>;

/** Each once; what another one tells as its own reason is told there. */
export function distinctCauses(causes: readonly DecisionCause[]): readonly DecisionCause[] {
  const isPartOf = (text: string, other: DecisionCause): boolean =>
    other.text.endsWith(`: ${text}`) || other.text.endsWith(`; ${text}`);
  return causes.filter(
    ({ text }, index) =>
      causes.findIndex((each) => each.text === text) === index &&
      !causes.some((each) => isPartOf(text, each)),
  );
}

/** `link`, and what it leads to; where that is nothing, it is the cause itself. */
export function linkedCauses(
  link: DecisionCause,
  roots: readonly DecisionCause[],
): readonly DecisionCause[] {
  if (roots.length === 0) return [link];
  return [{ ...link, isLink: true }, ...roots.map((root) => ({ ...root, isRoot: true }))];
}

/** For a line that is not about that node: `there` is given its name. */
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
