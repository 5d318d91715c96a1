/** The plan of a recipe. A plan is plain data without secrets, so that it can be printed, stored and resumed. */
import { type ClientPlace, shellLine, wallClockNow } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import type { NodePair } from '../../change/nodes.ts';
import type { RingLink } from './replication/ring-links.ts';
import type { DataLoss } from '../../change/plan.ts';
import type { CrmObject } from './objects.ts';
import type { Given } from './answers.ts';

export type CommandsStep = {
  readonly kind: 'commands';
  readonly node: string;
  readonly title: string;
  /** Names a disk that the step erases, or a service that it stops. */
  readonly impact?: string | undefined;
  readonly commands: readonly string[];
  /**
   * Commands that roll the step back. They must also succeed if the step was interrupted, or is already undone. Output
   * of the form `warning=TEXT` is shown to the user.
   */
  readonly undo: readonly string[];
  /** If set, the step cannot be rolled back once the cluster has managed the data, and this note is printed instead. */
  readonly keptNote?: string;
};

/** Writes a file. A rollback deletes it. In both cases, a file with other content is kept under another name. */
export type FileStep = {
  readonly kind: 'file';
  readonly node: string;
  readonly path: string;
  readonly content: string;
};

/** Copies a directory from `node` to the other node. */
export type CopyStep = {
  readonly kind: 'copy';
  readonly node: string;
  readonly path: string;
  readonly files: readonly string[];
  /** Whether only `files` are copied. */
  readonly isPartial?: boolean;
  /** Whether the files that the other node already has stay as they are. */
  readonly keepsExisting?: boolean;
};

export type HostStep = CommandsStep | FileStep | CopyStep;

/** Adds objects to the cluster configuration. */
export type ConfigureStep = {
  readonly kind: 'configure';
  readonly objects: readonly CrmObject[];
  /** Whether the step ends only when the resources run, because later steps need them. */
  readonly waits?: boolean;
  /** As in the plan. Up to 0.5.0, the group's definition had the setting, which did not expire. */
  readonly trialGroup?: string;
};

/** Each workload adds its own steps in its `workload.ts`. Records store the steps, so their fields are a file format. */
export interface Steps {
  readonly commands: CommandsStep;
  readonly file: FileStep;
  readonly copy: CopyStep;
  /** Stores the password as a secret parameter of the resource on both nodes. */
  readonly secret: { readonly kind: 'secret'; readonly resource: string };
  readonly configure: ConfigureStep;
}

export type RecipeStep = Steps[keyof Steps];

/** Like `Steps`, this is extended by the workloads. */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type
export interface Replicas {}

export type Replica = Replicas[keyof Replicas];

/** The resources that must be running when the recipe finishes. */
export type RecipeGoal = {
  /** The primitive of the promotable clone. */
  readonly replicated: string;
  readonly clone: string;
  /** The primitives that run on the node with the promoted instance. */
  readonly dependents: readonly string[];
  /** The additional time that the service check may need for its first pass. */
  readonly bootMs?: number;
  /** Tells the workload that replicates the data how to follow the first copy. */
  readonly replica: Replica;
};

export type RecipePlan = {
  readonly steps: readonly RecipeStep[];
  readonly losses: readonly DataLoss[];
  readonly warnings: readonly string[];
  /** The choices that the recipe has made, which are printed after the steps. */
  readonly notes?: readonly string[];
  /** Absent if the plan replicates no data. */
  readonly goal?: RecipeGoal;
  /** The primitives that must be running when a plan without a goal finishes. */
  readonly started?: readonly string[];
  /** A group that has `critical=false` until the setup succeeds, or for an hour, so that a failed start moves no other resource. */
  readonly trialGroup?: string;
  /** The node that had the database before. A rollback restarts it there, so that node must have the newest data. */
  readonly originalNode?: string;
  /** The lines that are printed on success. */
  readonly summary: readonly string[];
};

/** Steps that complete an earlier setup. They can be repeated, so they need neither a record nor a rollback. */
export type RecipeCompletion = Pick<RecipePlan, 'steps' | 'warnings' | 'summary'>;

export type Pair = { readonly nodes: NodePair; readonly cib: XmlElement };

export type PlanningContext<Answers> = Pair & {
  readonly answers: Answers;
  /** The answers without the defaults. */
  readonly given?: Given<Answers> | undefined;
  readonly links?: readonly RingLink[];
  /** The places at which clients reach the service, apart from the answer `address`. */
  readonly clients?: readonly ClientPlace[];
};

/** A command for a setup that exists needs only some of the options. */
export type RepeatContext<Answers> = Pair & {
  /** Includes the defaults. */
  readonly answers: Given<Answers>;
  readonly given: Given<Answers>;
};

export function configuredObjects({ steps }: Pick<RecipePlan, 'steps'>): readonly CrmObject[] {
  return steps.flatMap((step) => (step.kind === 'configure' ? step.objects : []));
}

/** Returns a time stamp that makes the names of backups unique. */
export function backupStamp(): string {
  return new Date(wallClockNow()).toISOString().replace(/[-:]|\.\d+/g, '');
}

export function setAsideCommand(path: string, suffix: string): string {
  return `[ ! -e ${shellLine(path)} ] || ${shellLine('mv', '-T', path, `${path}.${suffix}`)}`;
}
