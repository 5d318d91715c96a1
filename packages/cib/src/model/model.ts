/**
 * The typed model of a CIB's configuration. The XML tree remains the authoritative document and never loses
 * information. The scheduler, the controller and the shell work with this model.
 *
 * Names follow Pacemaker's schema. Values are strings as written, unless a type below shows that the reader has
 * validated them. Templates, tags and id-refs are already resolved.
 */
import type { AgentName, NodeName, Score } from '@holdfast/base';
import type { ManualMove } from '../change/manual-move.ts';
import type { XmlElement } from '../xml/xml.ts';

/** The version `admin_epoch.epoch.num_updates`. Components are compared from left to right, and greater is newer. */
export type CibVersion = {
  readonly adminEpoch: number;
  readonly epoch: number;
  readonly numUpdates: number;
};

/** One `<nvpair>`. */
export type NvPair = { readonly id: string; readonly name: string; readonly value: string };

/**
 * A set of name-value pairs, which may be conditional on a rule. Lists of sets are in document order. When sets are
 * merged, the one with the higher score wins; if the scores are equal, the later one wins.
 */
export type NvSet = {
  readonly id: string;
  readonly score: Score;
  readonly rule: Rule | undefined;
  readonly pairs: readonly NvPair[];
};

/**
 * A `<rule>` with its attribute values still unparsed. rules.ts evaluates it against a node, an operation or a date.
 */
export type Rule = {
  readonly id: string;
  readonly booleanOp: 'and' | 'or';
  readonly role: string | undefined;
  /** The literal score. `scoreAttribute` instead names a node attribute that holds the score. */
  readonly score: string | undefined;
  readonly scoreAttribute: string | undefined;
  readonly expressions: readonly RuleExpression[];
};

export type RuleExpression =
  | { readonly kind: 'rule'; readonly rule: Rule }
  | {
      readonly kind: 'attribute';
      readonly attribute: string;
      readonly operation: string;
      readonly value: string | undefined;
      readonly type: string | undefined;
      readonly valueSource: string | undefined;
    }
  | { readonly kind: 'date'; readonly element: XmlElement; readonly timeZone?: string }
  | { readonly kind: 'op'; readonly name: string; readonly interval: string | undefined }
  | {
      readonly kind: 'resource';
      readonly class: string | undefined;
      readonly provider: string | undefined;
      readonly type: string | undefined;
    }
  /** An expression that could not be parsed. It never matches. */
  | { readonly kind: 'unreadable' };

export type NodeKind = 'member' | 'remote' | 'ping';

export type NodeEntry = {
  /** The node's ID in the CIB: a number such as `1`, a UUID in old CIBs, or the name for remote nodes. */
  readonly id: string;
  readonly name: NodeName;
  readonly kind: NodeKind;
  /** The initial score of every resource on this node. It is rarely set. */
  readonly score?: Score;
  readonly attributes: readonly NvSet[];
  readonly utilization: readonly NvSet[];
};

/** One configured `<op>`. */
export type OpEntry = {
  readonly id: string;
  readonly name: string;
  /** The interval as written, such as `10s`. It is parsed when needed. */
  readonly interval: string;
  readonly role: string | undefined;
  /** Every other attribute (`timeout`, `on-fail`, `start-delay`, `enabled`, `record-pending`, …). */
  readonly options: Readonly<Record<string, string>>;
  readonly instance: readonly NvSet[];
  readonly meta: readonly NvSet[];
};

type ResourceBase = {
  readonly id: string;
  readonly description: string | undefined;
  readonly meta: readonly NvSet[];
  readonly instance: readonly NvSet[];
};

export type Primitive = ResourceBase & {
  readonly kind: 'primitive';
  readonly agent: AgentName;
  readonly template: string | undefined;
  readonly operations: readonly OpEntry[];
  readonly utilization: readonly NvSet[];
};

export type Group = ResourceBase & {
  readonly kind: 'group';
  readonly members: readonly Primitive[];
};

/** A `<clone>` or a legacy `<master>`. The reader determines `promotable`. */
export type Clone = ResourceBase & {
  readonly kind: 'clone';
  readonly promotable: boolean;
  readonly child: Primitive | Group;
};

export type Bundle = ResourceBase & {
  readonly kind: 'bundle';
  /** The name of the container element: `docker`, `podman` or `rkt`. `container` holds its attributes. */
  readonly engine: string;
  readonly container: Readonly<Record<string, string>>;
  readonly network: XmlElement | undefined;
  readonly storage: XmlElement | undefined;
  readonly child: Primitive | undefined;
};

export type Resource = Primitive | Group | Clone | Bundle;

export type ResourceDiscovery = 'always' | 'never' | 'exclusive';

export type LocationConstraint = {
  readonly kind: 'location';
  readonly id: string;
  readonly what:
    | { readonly kind: 'resource'; readonly id: string }
    | { readonly kind: 'pattern'; readonly pattern: string }
    | { readonly kind: 'sets'; readonly sets: readonly ResourceSet[] };
  readonly role: string | undefined;
  readonly node: NodeName | undefined;
  readonly score: Score | undefined;
  readonly rules: readonly Rule[];
  readonly discovery: ResourceDiscovery;
  /** Set only if `move` or `ban` created the constraint. */
  readonly manual?: ManualMove;
};

export type ResourceSet = {
  readonly id: string;
  readonly resources: readonly string[];
  readonly sequential: boolean;
  /**
   * Whether `sequential` was set explicitly. Only an explicit value affects the ordering between the sets of an
   * ordering constraint.
   */
  readonly isSequentialWritten?: boolean;
  readonly requireAll: boolean;
  readonly ordering: string | undefined;
  readonly action: string | undefined;
  readonly role: string | undefined;
  readonly score: Score | undefined;
  readonly kind: string | undefined;
};

export type ColocationConstraint = {
  readonly kind: 'colocation';
  readonly id: string;
  readonly score: Score;
  readonly nodeAttribute: string | undefined;
  readonly influence: string | undefined;
  readonly what:
    | {
        readonly kind: 'pair';
        readonly dependent: string;
        readonly dependentRole: string | undefined;
        readonly primary: string;
        readonly primaryRole: string | undefined;
      }
    | { readonly kind: 'sets'; readonly sets: readonly ResourceSet[] };
};

export type OrderConstraint = {
  readonly kind: 'order';
  readonly id: string;
  /** The `kind` attribute or, if it is absent, the kind derived from a legacy `score`. */
  readonly orderKind: 'Mandatory' | 'Optional' | 'Serialize';
  readonly symmetrical: boolean | undefined;
  readonly requireAll: boolean;
  readonly what:
    | {
        readonly kind: 'pair';
        readonly first: string;
        readonly firstAction: string;
        readonly then: string;
        /** Undefined if not set. The default depends on what `first` and `then` refer to. */
        readonly thenAction: string | undefined;
      }
    | { readonly kind: 'sets'; readonly sets: readonly ResourceSet[] };
};

export type TicketConstraint = {
  readonly kind: 'ticket';
  readonly id: string;
  readonly ticket: string;
  readonly lossPolicy: string | undefined;
  readonly what:
    | { readonly kind: 'resource'; readonly id: string; readonly role: string | undefined }
    | { readonly kind: 'sets'; readonly sets: readonly ResourceSet[] };
};

export type Constraint =
  | LocationConstraint
  | ColocationConstraint
  | OrderConstraint
  | TicketConstraint;

/** One `<fencing-level>`. */
export type FencingLevel = {
  readonly id: string;
  readonly target:
    | { readonly kind: 'name'; readonly name: NodeName }
    | { readonly kind: 'pattern'; readonly pattern: string }
    | { readonly kind: 'attribute'; readonly attribute: string; readonly value: string };
  readonly index: number;
  readonly devices: readonly string[];
};

/** The settings of an alert or of one of its recipients. A recipient's values override the alert's. */
type AlertSettings = { readonly meta: readonly NvSet[]; readonly instance: readonly NvSet[] };

export type AlertRecipient = AlertSettings & { readonly id: string; readonly value: string };

export type AlertSelection = {
  readonly kinds: readonly ('node' | 'fencing' | 'resource' | 'attribute')[];
  /** The node attributes that trigger the alert. If the list is empty, every attribute triggers it. */
  readonly attributes: readonly string[];
};

export type CibAlert = AlertSettings & {
  readonly id: string;
  readonly path: string;
  readonly select: AlertSelection;
  readonly recipients: readonly AlertRecipient[];
};

export type Configuration = {
  /** Cluster properties, `cib-bootstrap-options` first. */
  readonly properties: readonly NvSet[];
  /** The value of `cluster-time-zone`, if it is set. Every date expression has a copy. */
  readonly timeZone?: string;
  readonly resourceDefaults: readonly NvSet[];
  readonly opDefaults: readonly NvSet[];
  readonly nodes: readonly NodeEntry[];
  readonly resources: readonly Resource[];
  readonly constraints: readonly Constraint[];
  readonly fencingLevels: readonly FencingLevel[];
  /** Maps each tag ID to the IDs that it refers to. */
  readonly tags: ReadonlyMap<string, readonly string[]>;
  readonly alerts: readonly CibAlert[];
};
