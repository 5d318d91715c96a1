/** The interface behind which the setup commands see every workload (`docs/internals/decisions/0040-one-runner.md`). */
import type { AgentName, Result } from '@holdfast/base';
import type { Cluster, ReplicatedResource } from '@holdfast/status';
import type { Planned } from './application.ts';
import type { ConfiguredPrimitive, HostContext, Preparation } from './preparation.ts';
import type { PlannedPart, RemovalContext } from './removal.ts';
import type { LiveChange, MoveTarget } from './replication/live-change.ts';
import type {
  Pair,
  PlanningContext,
  RecipeCompletion,
  RecipePlan,
  RecipeStep,
  RepeatContext,
  Replica,
  Steps,
} from './plan.ts';
import type { ChangeStep } from '../../change/plan.ts';
import type { StepEntry, StepPlace, StepResult } from './host-steps.ts';
import type { CopyMeter, Progress } from '../../change/progress.ts';
import type { NodePair } from '../../change/nodes.ts';
import type { FinishedSetup } from './setting.ts';
import type { AnyAnswers, Given, OptionKey, OptionTable, Questions } from './answers.ts';
import type { CheckPlace } from './checks.ts';

export type Workload<Answers = AnyAnswers> = WorkloadPart & {
  /** The command of `crm setup` that creates it. */
  readonly name: string;
  /** Set if a pair can have only one such setup. */
  readonly isUnique?: boolean;
  readonly options: OptionTable;
  readonly roles: OptionRoles<OptionKey<Answers>>;
  readonly questions: (nodes: readonly string[], answers: Given<Answers>) => Questions<Answers>;
  /** Returns lines that help a user at a terminal to answer the questions. */
  readonly survey: (nodes: NodePair, given: Given<Answers>) => Promise<readonly string[]>;
  /** Returns the questions that depend on the other answers and on the hosts. Only a user at a terminal is asked. */
  readonly followUp?: (nodes: NodePair, answers: Given<Answers>) => Promise<Questions<Answers>>;
  readonly describe: (answers: Given<Answers>) => SetupDescription;
  /** Inspects both nodes without changing them, and returns the plan or all obstacles that were found. */
  readonly plan: (context: PlanningContext<Answers>) => Planned<RecipePlan>;
  /** Returns the steps that apply the user's corrections before a setup is resumed. They can be repeated. */
  readonly planCorrections?: (nodes: NodePair, plan: RecipePlan) => Planned<readonly RecipeStep[]>;
  /** For a recipe that is run twice. Returns undefined if the first run has not taken place. */
  readonly planCompletion?: (
    context: Pair & { readonly given: Given<Answers> },
  ) => Promise<Result<RecipeCompletion, readonly string[]> | undefined>;
  /** Returns the setup that the options refer to, or undefined if it does not exist. */
  readonly readSetup: (
    context: RepeatContext<Answers>,
  ) => FinishedSetup<Answers> | undefined | Promise<FinishedSetup<Answers> | undefined>;
};

/** The options that tell several setups apart, in addition to `--name`. */
export type OptionRoles<Key> = {
  /** A command without `--name` means the unfinished setup with the same application. */
  readonly application?: readonly Key[];
  /** These options decide between several such setups. */
  readonly address?: readonly Key[];
  /** The rollback of one setup would damage another one with the same value. */
  readonly exclusive: readonly Key[];
  /** The checks that can be replaced when a setup is resumed. The first one is mentioned after a failure. */
  readonly checks?: readonly CheckPlace<Key>[];
};

export type SetupDescription = {
  /** Follows the name above the question, as in "PostgreSQL at 192.0.2.9". */
  readonly application: string;
  /** The object of "Replicate", or undefined if nothing is replicated. */
  readonly data: string | undefined;
  /** The addresses and mount points. A resource that uses one shows that the setup was completed by hand. */
  readonly claims?: readonly (string | undefined)[];
  /** The units that a rollback gives back to the hosts. */
  readonly units?: readonly string[];
  /** Set if the setup needs no fencing. */
  readonly isHotStandby?: boolean;
  /** The resource that the setup runs with. */
  readonly companion?: string | undefined;
};

/** A volume or a Compose project has only these members, because the command of another workload creates it. */
export type WorkloadPart = {
  readonly owns: (agent: AgentName) => boolean;
  readonly steps?: StepKinds;
  /** Absent if the workload keeps no data of its own. */
  readonly storage?: Storage;
  /** Returns the steps that bring the second node to what the configuration and the first node describe. */
  readonly prepare: (context: HostContext, primitive: ConfiguredPrimitive) => Promise<Preparation>;
  /** Returns the steps that create what neither node has. No other function may lead to empty storage. */
  readonly rebuild?: (
    context: RebuildContext,
    primitive: ConfiguredPrimitive,
  ) => Promise<Preparation>;
  readonly remove: (
    context: RemovalContext,
    primitive: ConfiguredPrimitive,
  ) => PlannedPart | Promise<PlannedPart>;
};

export type RebuildContext = HostContext & {
  /** The result of `findHolders`. */
  readonly holders: readonly string[];
  /** A random text that stays the same when an interrupted rebuild is repeated. */
  readonly seed: string;
  /** The node whose copy of this primitive's data the user has chosen with `--data`. */
  readonly chosen?: string | undefined;
};

export type StepKinds = { readonly [Kind in keyof Steps]?: StepKind<Steps[Kind]> };

/** In both contexts, the step's own node comes first. */
export type StepKind<Step> = {
  readonly text: (step: Step) => StepEntry;
  readonly run: (context: RunContext, step: Step) => Promise<StepResult>;
  /** Absent if the step leaves nothing to roll back. */
  readonly undo?: (context: UndoContext, step: Step) => Promise<StepResult>;
  /**
   * Returns true if an interrupted setup can continue at this step.
   *
   * All earlier steps depend on what was found on the hosts, and some of them overwrite disks. They are never repeated
   * from a stored plan, because the hosts may have changed since. Instead they are rolled back, and the hosts are
   * inspected again.
   */
  readonly isResumable?: (step: Step) => boolean;
  /** Set if the step only tests the result of the one before it, at which a setup is therefore resumed. */
  readonly isTest?: boolean;
};

export type RunContext = StepPlace & { readonly password?: string | undefined };

export type UndoContext = StepPlace & {
  readonly plan: RecipePlan;
  /** Whether the cluster may have started the resources. */
  readonly wasManaged?: boolean;
  /** The value of `--to`. */
  readonly to?: string | undefined;
};

/** Except for `findHolders`, a function is also called for the data of other workloads, and then returns undefined. */
export type Storage = {
  /** Returns the nodes that have a copy of the data. */
  readonly findHolders: (
    context: HostContext,
    primitive: ConfiguredPrimitive,
  ) => Planned<readonly string[]>;
  /** Returns the name by which `--disk` refers to data that has a disk of its own. */
  readonly diskNameOf?: (primitive: ConfiguredPrimitive) => string | undefined;
  /** Set if the user can choose between two copies with `crm setup rebuild --data`. */
  readonly canChooseCopy?: boolean;
  /** Returns `done` if the second node has a current copy of the first one's data. */
  readonly copyProgress: (
    nodes: NodePair,
    replica: Replica,
    meter: CopyMeter,
  ) => Promise<Progress<undefined>> | undefined;
  /** Returns an error if rolling back the plan would lose data. */
  readonly findRollbackObstacle?: (cluster: Cluster, plan: RecipePlan) => string | undefined;
  /** Plans the move of the replication to other addresses. */
  readonly planMove: (
    target: MoveTarget,
    resource: ReplicatedResource,
  ) => Planned<LiveChange> | undefined;
  readonly updateOf?: (resource: ReplicatedResource) => HostUpdate | undefined;
};

/** Gives the hosts' files for some data the settings of this release. */
export type HostUpdate = {
  readonly name: string;
  readonly plan: (place: StepPlace) => Promise<Result<readonly ChangeStep[], string>>;
};
