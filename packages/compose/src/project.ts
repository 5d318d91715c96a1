/** The model of a Compose project. It contains no values of environment variables, so it may be printed. */
import type { Result } from '@holdfast/base';

/** Runs a command, whose first word is the program. Returns its standard output, or the reason for its failure. */
export type RunEngine = (words: readonly string[]) => Promise<Result<string, string>>;

export type ComposeProblem = { readonly code: string; readonly message: string };

export type StorageUse = {
  readonly service: string;
  readonly target: string;
  readonly isReadOnly: boolean;
  /** The part of a relocated bind mount that the service mounts, such as `/static`. */
  readonly subpath?: string;
  /** The `bind` or `volume` options of the mount. */
  readonly options?: object | undefined;
};

export type ComposeStorage = {
  readonly kind: 'named' | 'anonymous' | 'bind';
  /** The name for `local`: a volume's key, `SERVICE:/target`, or a host path. */
  readonly key: string;
  /** The original name of the engine's volume, or the host path without symbolic links. */
  readonly source: string | undefined;
  readonly uses: readonly StorageUse[];
  readonly placement: 'relocated' | 'on-volume' | 'local' | 'read-only' | 'unreplicated';
  /** The place of relocated storage, relative to the volume directory. */
  readonly to?: string;
  /** Whether this relocated directory is inside a bind mount that stays in place. */
  readonly isNested?: boolean;
  /** Whether this bind mount, which is declared as local, is a single file. */
  readonly isLocalFile?: boolean;
  /** Whether this is an optional file that the host lacks. The containers then get an empty one. */
  readonly isAbsent?: boolean;
};

/** `unless-stopped` differs from `always` only when the engine starts, so both are `always`. */
export type RestartPolicy = {
  readonly when: 'always' | 'on-failure' | 'no';
  /** The limit on restarts for `on-failure`, or 0 if there is none. */
  readonly attemptsMax: number;
};

export type ServiceDependency = {
  readonly service: string;
  readonly condition: string;
  readonly isRequired: boolean;
};

export type ComposeService = {
  readonly name: string;
  readonly image: string;
  readonly replicas: number;
  /** Whether the service may exit with status 0. */
  readonly isJob: boolean;
  /** Whether the file leaves open if the service is meant to keep running. */
  readonly mayBeJob: boolean;
  readonly restart: RestartPolicy;
  readonly dependencies: readonly ServiceDependency[];
  readonly hasPorts: boolean;
  /** The longest time until the health check has a result, or 0 without a check. */
  readonly startSeconds: number;
  readonly stopSeconds: number;
  /** Whether the agent sets the host name, which would otherwise be the ID of each new container. */
  readonly needsHostname?: boolean;
  readonly hasStopHooks?: boolean;
  /** The socket through which the service can create containers. */
  readonly engineSocket?: string | undefined;
};

/** A node has this problem unless the command `test` succeeds there. */
export type HostRequirement = ComposeProblem & { readonly test: readonly string[] };

export type PublishedPort = {
  readonly port: number;
  readonly address: string | undefined;
  readonly protocol: 'tcp' | 'udp';
};

export type ComposeProject = {
  readonly name: string;
  /** The digest of the resolved configuration. */
  readonly digest: string;
  readonly services: readonly ComposeService[];
  /** A missing image has no digest. It is not listed in `problems`. */
  readonly images: readonly { readonly name: string; readonly digest: string | undefined }[];
  /** The files that must be the same on all nodes. */
  readonly files: readonly string[];
  readonly ports: readonly PublishedPort[];
  /** The networks and volumes that must exist in the engine before a start. */
  readonly external: readonly { readonly kind: 'network' | 'volume'; readonly name: string }[];
  readonly storage: readonly ComposeStorage[];
  readonly requirements: readonly HostRequirement[];
  /** Describes the settings whose effect does not follow the project to another node. */
  readonly caveats: readonly string[];
  /** Any problem prevents a setup, a deployment and a start. */
  readonly problems: readonly ComposeProblem[];
};
