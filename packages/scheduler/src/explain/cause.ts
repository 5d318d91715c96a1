import type { CauseRemoval } from './cause-removal.ts';
import {
  type CauseStatement,
  reasonsIn,
  type SchedulerRule,
  statementOnNode,
} from './statement.ts';
import { statementText } from './statement-text.ts';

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
  readonly statement: CauseStatement;
  /** The statement as a phrase for use in a message, such as `constraint web-never-on-hathree`. */
  readonly text: string;
  /** The ID of the unmanaged resource that blocks the action. */
  readonly unmanaged?: string;
  /** Command that removes the cause, if there is one. */
  readonly remedy: string | undefined;
  /** CIB changes that remove the cause. Absent if there is no change to test. */
  readonly removals?: readonly CauseRemoval[];
  /** CIB changes that the command makes, if they differ from `removals`. */
  readonly remedyChanges?: readonly CauseRemoval[];
  /** IDs of the colocations through which the cause affects another resource. */
  readonly through?: readonly string[];
  /** ID of the stopped or blocking resource whose own explanation gives the underlying reason. */
  readonly behind?: string;
  /**
   * Whether the cause is merely the placement of another resource. If so, the causes that apply to another node better
   * explain why the resource is stopped.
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
  const reasons = new Set(
    causes.flatMap(({ statement }) => reasonsIn(statement)).map(statementText),
  );
  return causes.filter(
    ({ text }, index) =>
      causes.findIndex((each) => each.text === text) === index && !reasons.has(text),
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

/** Returns the fields of a cause that are derived from its statement. */
export function stating(statement: CauseStatement): Pick<DecisionCause, 'statement' | 'text'> {
  return { statement, text: statementText(statement) };
}

/** Adds the node name to the cause, for use in a line that is not about that node. */
export function causeOnNode(cause: DecisionCause, node: string): DecisionCause {
  return { ...cause, ...stating(statementOnNode(cause.statement, node)) };
}

export function statementsOf(causes: readonly DecisionCause[]): readonly CauseStatement[] {
  return causes.map(({ statement }) => statement);
}

export function removalsOf(causes: readonly DecisionCause[]): readonly CauseRemoval[] {
  return causes.flatMap(({ removals }) => removals ?? []);
}

/** Returns the cause for a built-in rule. `subject` is the node, resource or action mentioned in the rule's text. */
export function ruleCause(rule: SchedulerRule, id = '', subject?: string): DecisionCause {
  const statement = { kind: 'rule', rule, ...(subject !== undefined && { subject }) } as const;
  return { kind: 'rule', id, ...stating(statement), remedy: undefined };
}
