/**
 * The content of a cause as structured data. The cause's text is generated from it, so programs that use or check an
 * explanation never have to parse that text.
 */
import type { ClusterNode } from '@holdfast/status';

type NodeFenceCause = NonNullable<ClusterNode['fenceCause']>;

export type ExplainedNodeState =
  | 'must-be-fenced'
  /** The node is absent and would have to be fenced if it returned. */
  | 'would-be-fenced'
  | 'lost'
  | 'offline'
  | 'pending'
  | 'shutting-down'
  | 'standby'
  | 'maintenance';

/** The placement of the resource that another one is colocated with. */
export type PrimaryPlacement =
  | { readonly kind: 'stopped' | 'blocked' }
  /** `isLosingRole` is set if the resource is currently promoted but will not remain promoted. */
  | {
      readonly kind: 'unassigned';
      readonly role?: 'Promoted' | 'Unpromoted' | undefined;
      readonly isLosingRole?: boolean;
    }
  /** `nodes` is absent if the resource is assigned to the node that the line is about. */
  | {
      readonly kind: 'assigned';
      readonly role?: 'Promoted' | 'Unpromoted' | undefined;
      readonly nodes?: readonly string[];
      /** False if the resource is assigned to these nodes but will not be placed on them in this transition. */
      readonly isReached: boolean;
    };

/** The constraint or group that ties two resources together. Both are absent for other implicit colocations. */
type Tie = { readonly constraint?: string; readonly group?: string };

/** `node` is absent if the statement is about the same node as its line. */
type OnNode = { readonly node?: string };

/** Built-in rules and other causes that have no counterpart in the configuration. */
export type SchedulerRule =
  | 'further-obstacles'
  | 'no-fence-device'
  | 'never-joined'
  | 'not-connected'
  | 'no-connection'
  | 'link-down'
  | 'link-unsteady'
  | 'fast-check'
  | 'address-conflict'
  | 'replication-down'
  | 'migration-canceled'
  | 'migration-unfinished'
  | 'not-a-node'
  | 'being-shut-down'
  | 'removed'
  | 'removed-and-kept'
  | 'was-unmanaged'
  | 'no-eligible-node'
  | 'not-on-remote-node'
  | 'not-outside-guest'
  | 'promotion-score-pending'
  | 'not-promotable'
  | 'promotion-postponed'
  | 'order-loop'
  | 'stop-unrunnable'
  | 'awaits-action';

export type CauseStatement =
  | { readonly kind: 'rule'; readonly rule: SchedulerRule; readonly subject?: string }
  | {
      readonly kind: 'constraint';
      readonly id: string;
      readonly effect?: 'ticket' | 'ticket-freeze' | 'exclusive-discovery' | 'outdated-copy';
      /** The node attributes whose absence makes the constraint's rule match. */
      readonly unset?: readonly string[];
      /** The ticket of a ticket constraint. A ticket that is granted has an effect only in standby. */
      readonly ticket?: { readonly name: string; readonly isGranted: boolean };
    }
  | {
      readonly kind: 'option';
      readonly name: string;
      readonly value: string;
      readonly owner: string;
    }
  | { readonly kind: 'property'; readonly name: string; readonly value: string }
  | { readonly kind: 'fencing-without-device' }
  | { readonly kind: 'no-quorum'; readonly policy: string }
  | { readonly kind: 'node-score' | 'health' | 'discovery-disabled'; readonly node: string }
  | { readonly kind: 'connection' | 'fence-limit'; readonly resource: string }
  | {
      readonly kind: 'failed-operations';
      readonly operations: readonly { readonly key: string; readonly node: string }[];
      readonly onFail?: 'stop' | 'standby' | 'block' | undefined;
    }
  | ({
      readonly kind: 'colocation';
      readonly primary: string;
      readonly placement: PrimaryPlacement;
      /** Set if the placement was found only in a trial. */
      readonly isHypothetical?: boolean;
    } & Tie)
  | ({ readonly kind: 'preferences'; readonly resource: string } & Tie)
  /**
   * `resource` is absent if the statement refers to the resource being explained. `first` is absent if there are
   * several candidates for it.
   */
  | {
      readonly kind: 'order';
      readonly id: string;
      readonly resource?: string | undefined;
      readonly task: string;
      readonly first?: string | undefined;
    }
  | NodeLocalStatement
  | CompoundStatement;

export type NodeLocalStatement = OnNode &
  (
    | {
        readonly kind: 'opt-in' | 'promotion-score' | 'no-promotion-score';
        readonly resource: string;
      }
    | { readonly kind: 'other-instance' }
    | { readonly kind: 'capacity'; readonly resources: readonly string[] }
    | {
        readonly kind: 'fail-count';
        readonly resource: string;
        readonly count: number;
        readonly threshold?: number | undefined;
      }
    /** `reason` uses the same wording as Pacemaker's tools. */
    | {
        readonly kind: 'fence-reason';
        readonly code?: NodeFenceCause['code'];
        readonly resource?: string;
        readonly reason: string;
      }
  );

type CompoundStatement =
  | {
      readonly kind: 'node-state';
      readonly node: string;
      readonly state: ExplainedNodeState;
      readonly because?: CauseStatement;
    }
  /** The state of an unclean node, and the reason why it is not fenced. */
  | { readonly kind: 'unfenced'; readonly cause: CauseStatement; readonly because: CauseStatement }
  /** `task` is the action of the unmanaged resource that another action waits for. */
  | {
      readonly kind: 'unmanaged';
      readonly resource: string;
      readonly task?: string;
      readonly because: CauseStatement;
    }
  | {
      readonly kind: 'via-colocation' | 'via-constraint';
      readonly id: string;
      readonly cause: CauseStatement;
    }
  /** A cause that leads to another resource, whose own explanation gives the underlying reason. */
  | { readonly kind: 'reference'; readonly resource: string; readonly cause: CauseStatement };

/** Applies `change` to the statement and to all statements inside it. */
function mapStatement(
  statement: CauseStatement,
  change: (each: CauseStatement) => CauseStatement,
): CauseStatement {
  let mapped = statement;
  if ('cause' in mapped) mapped = { ...mapped, cause: mapStatement(mapped.cause, change) };
  if ('because' in mapped) mapped = { ...mapped, because: mapStatement(mapped.because, change) };
  return change(mapped);
}

/** Adds the node name to a statement, for use in a line that is not about that node. */
export function statementOnNode(statement: CauseStatement, node: string): CauseStatement {
  return mapStatement(statement, (each) => {
    if (isNodeLocal(each)) return { node, ...each };
    if (each.kind !== 'colocation' || each.placement.kind !== 'assigned') return each;
    return { ...each, placement: { nodes: [node], ...each.placement } };
  });
}

const NODE_LOCAL: Readonly<Record<NodeLocalStatement['kind'], true>> = {
  'opt-in': true,
  'promotion-score': true,
  'no-promotion-score': true,
  'other-instance': true,
  capacity: true,
  'fail-count': true,
  'fence-reason': true,
};

function isNodeLocal(statement: CauseStatement): statement is NodeLocalStatement {
  return statement.kind in NODE_LOCAL;
}

/** Marks the placement of other resources as hypothetical. */
export function hypotheticalStatement(statement: CauseStatement): CauseStatement {
  return mapStatement(statement, (each) =>
    each.kind === 'colocation' ? { ...each, isHypothetical: true } : each,
  );
}

/**
 * Returns the statement for a node that is a member only in a trial, or undefined if the statement does not give a
 * reason for fencing a member.
 */
export function returnedNodeStatement(statement: CauseStatement): CauseStatement | undefined {
  if ('cause' in statement) {
    const cause = returnedNodeStatement(statement.cause);
    return cause && { ...statement, cause };
  }
  if (statement.kind !== 'node-state' || statement.because === undefined) return undefined;
  return statement.state === 'must-be-fenced'
    ? { ...statement, state: 'would-be-fenced' }
    : undefined;
}

/** Returns the chain of reasons in a statement: its direct reason, then the reason for that reason, and so on. */
export function reasonsIn(statement: CauseStatement): readonly CauseStatement[] {
  if ('because' in statement) return [statement.because, ...reasonsIn(statement.because)];
  if (!('cause' in statement)) return [];
  return reasonsIn(statement.cause).map((cause) => ({ ...statement, cause }));
}
