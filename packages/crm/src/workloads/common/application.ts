/** The part of `crm setup service` that runs the application: units and commands, or a Compose project. */
import type { Result } from '@holdfast/base';
import type { CrmObject } from './objects.ts';
import type { PlanningContext, RecipeGoal, RecipePlan, RecipeStep } from './plan.ts';
import type { SharedFilesAnswers } from './shared-files.ts';
import type { Given } from './answers.ts';
import type { CheckAnswers } from './checks.ts';

export type Planned<Value> = Promise<Result<Value, readonly string[]>>;

export type ApplicationAnswers = CheckAnswers &
  SharedFilesAnswers &
  Given<{
    /** The units and commands, in start order. */
    service: readonly string[];
    user: string;
    compose: string;
    engine: 'docker' | 'podman';
    project: string;
    local: readonly string[];
    /** With several, each is replicated, and `directory` is the first. */
    mount: readonly string[];
    address: readonly string[];
    hotStandby: 'yes' | 'no';
    with: string;
    disk: readonly string[];
    data: string;
    copyFrom: string;
  }>;

export type ApplicationContext = PlanningContext<ApplicationAnswers> & {
  readonly name: string;
  /** The directory whose files are replicated, or undefined if there is none. */
  readonly directory: string | undefined;
  /** The mount point that contains `directory`, if the volume belongs to another resource. */
  readonly sharedDirectory?: string | undefined;
};

/** Existing files that are copied to the replicated volume. */
export type DataCopy = {
  /** An absolute path, which may be missing or empty. */
  readonly from: string;
  /** Relative to the replicated directory, whose root is `.`. */
  readonly to: string;
  /** Set if the original must not be renamed, for example because it belongs to a container engine. */
  readonly staysInPlace?: boolean;
  /** Whether the copy is bind-mounted on `from`. */
  readonly isBound?: boolean;
  /** Whether `from` becomes a symbolic link to the copy. */
  readonly leavesLink?: boolean;
};

export type Application = {
  /** In start order. The last one is `NAME-service`, which has the check. */
  readonly primitives: readonly CrmObject[];
  /** The owner of a new, empty filesystem, as `UID:GID`. */
  readonly owner: string;
  /** The nodes on which the application is running now. */
  readonly activeOn: readonly string[];
  /** Steps that cause no outage, such as copying files and images to the other node. */
  readonly prepare: readonly RecipeStep[];
  /** Steps that stop the application on both nodes, and keep the hosts from starting it. */
  readonly release: readonly RecipeStep[];
  /** Each node's data outside the mount point that belongs on the volume. */
  readonly copies: Readonly<Record<string, readonly DataCopy[]>>;
  readonly losses?: RecipePlan['losses'];
  readonly warnings: readonly string[];
  readonly summary: readonly string[];
};

/** A stop waits for blocked writes. If a disk hangs, the volume releases them within about 80 s. */
export const STOP_SECONDS = 120;

/** A new volume, an existing resource, or nothing. Its steps include those that release the application. */
export type ServiceStorage = Pick<
  RecipePlan,
  'steps' | 'losses' | 'warnings' | 'notes' | 'summary'
> & {
  /** Primitives outside the service's group. */
  readonly primitives: readonly CrmObject[];
  /** The first members of the group. */
  readonly members: readonly CrmObject[];
  /** The clone and the constraints. */
  readonly ties: readonly CrmObject[];
  readonly goal?: Omit<RecipeGoal, 'dependents'>;
};
