/** The plan of a recipe. A plan is plain data without secrets, so that it can be printed, stored and resumed. */
import { type ClientPlace, shellLine, wallClockNow } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import type { XmlElement } from '@holdfast/cib';
import type { ComposeEngine } from '@holdfast/compose';
import type { MarkedDisk } from '@holdfast/drbd';
import type { NodePair } from '../../change/nodes.ts';
import type { RingLink } from './replication/ring-links.ts';
import type { DataLoss } from '../../change/plan.ts';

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

/** Existing files that are copied to the replicated volume. */
export type DataCopy = {
  /** An absolute path, which may be missing or empty. */
  readonly from: string;
  /** Relative to the replicated directory, whose root is `.`. */
  readonly to: string;
  /** Set if the original must not be renamed, for example because it belongs to a container engine. */
  readonly staysInPlace?: boolean;
  /** Whether `from` becomes a symbolic link to the copy. */
  readonly leavesLink?: boolean;
};

export type SynchronizeStep = {
  readonly kind: 'synchronize';
  /** The node whose disk is copied. */
  readonly node: string;
  readonly resource: string;
  readonly device: string;
  readonly port: number;
  /** The command that creates the filesystem. Absent if an existing filesystem is kept, or none is needed. */
  readonly mkfs?: string;
  /** Whether both disks were read completely and contain only zeros, so that nothing has to be copied. */
  readonly isBlank?: boolean;
  /** Absent in a plan of release 0.3.0. */
  readonly disks?: readonly MarkedDisk[];
  readonly copies?: readonly DataCopy[];
  /** The step ends when the disks are connected. It precedes those that stop a service, and another one copies. */
  readonly onlyConnects?: boolean;
};

/** Copies container images from `node` to the other node. A rollback leaves them there. */
export type ImagesStep = {
  readonly kind: 'images';
  readonly node: string;
  readonly engine: ComposeEngine;
  readonly images: readonly string[];
};

export type StoppedVolume = Pick<SynchronizeStep, 'resource' | 'device' | 'disks'> & {
  readonly port?: number;
};

/** A disk of a guest outside the volume. */
export type GuestImage = {
  readonly target: string;
  readonly path: string;
  readonly format: string;
  readonly sizeBytes: number;
};

/** Moves a libvirt guest to the volume. Its definition may contain passwords, so the step reads it when it runs. */
export type GuestStep = {
  readonly kind: 'guest';
  readonly node: string;
  readonly domain: string;
  readonly uuid: string;
  readonly images: readonly GuestImage[];
  readonly volume: StoppedVolume;
  readonly wasActive: boolean;
  readonly shutdownSeconds: number;
  /** Receives the original definition, UEFI variables and TPM state. */
  readonly backupDirectory: string;
};

export type FileStep = {
  readonly kind: 'file';
  readonly node: string;
  readonly path: string;
  readonly content: string;
};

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

/** The steps that belong to no particular workload. */
export type HostStep =
  | CommandsStep
  /** Writes a file. A rollback deletes it. In both cases, a file with other content is kept under another name. */
  | FileStep
  /** Copies a directory from `node` to the other node. */
  | CopyStep;

export type RecipeStep =
  | HostStep
  | GuestStep
  | ImagesStep
  | SynchronizeStep
  /** Verifies that a disk still has the content that the plan describes. */
  | {
      readonly kind: 'verify-disk';
      readonly node: string;
      readonly path: string;
      readonly checksum: string;
      readonly isBlank?: boolean;
    }
  /** Sets the password of the role postgres. `psql` is the command that connects to the server. */
  | { readonly kind: 'password'; readonly node: string; readonly psql: string }
  /** Stores the password as a secret parameter of the resource on both nodes. */
  | { readonly kind: 'secret'; readonly resource: string }
  /** Adds objects to the cluster configuration. Each object is given as the arguments of a `configure` command. */
  | {
      readonly kind: 'configure';
      readonly objects: readonly (readonly string[])[];
      /** Whether the step ends only when the resources run, because later steps need them. */
      readonly waits?: boolean;
      /** As in the plan. Up to 0.5.0, the group's definition had the setting, which did not expire. */
      readonly trialGroup?: string;
    };

/** The resources that must be running when the recipe finishes. */
export type RecipeGoal = {
  /** The primitive of the promotable clone. */
  readonly replicated: string;
  readonly clone: string;
  /** The primitives that run on the node with the promoted instance. */
  readonly dependents: readonly string[];
  /** The additional time that the service check may need for its first pass. */
  readonly bootMs?: number;
  /** The replicated data. `psql` is the command that connects to the local server. */
  readonly replica:
    | { readonly kind: 'drbd'; readonly resource: string }
    | { readonly kind: 'postgres'; readonly psql: string };
};

export type RecipePlan = {
  /** The answers, without the password. */
  readonly answers: SetupAnswers;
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

export type PlanningContext = {
  readonly nodes: NodePair;
  readonly cib: XmlElement;
  readonly answers: SetupAnswers;
  /** The answers without the defaults. */
  readonly given?: SetupAnswers | undefined;
  readonly links?: readonly RingLink[];
  /** The places at which clients reach the service, apart from the answer `address`. */
  readonly clients?: readonly ClientPlace[];
};

export type RepeatContext = PlanningContext & { readonly given: SetupAnswers };

/** The answer that holds the password. */
export const PASSWORD_OPTION = 'password-file';

/**
 * Returns true if an interrupted setup can continue at this step.
 *
 * All earlier steps depend on what was found on the hosts, and some of them overwrite disks. They are never repeated
 * from a stored plan, because the hosts may have changed since. Instead they are rolled back, and the hosts are
 * inspected again.
 */
export function isResumable(step: RecipeStep): boolean {
  return step.kind === 'synchronize' ? step.onlyConnects !== true : step.kind === 'configure';
}

/** Returns a time stamp that makes the names of backups unique. */
export function backupStamp(): string {
  return new Date(wallClockNow()).toISOString().replace(/[-:]|\.\d+/g, '');
}

export function setAsideCommand(path: string, suffix: string): string {
  return `[ ! -e ${shellLine(path)} ] || ${shellLine('mv', '-T', path, `${path}.${suffix}`)}`;
}
