/** The request to examine, without changing anything, whether a resource could start on this node. */
import type { Operation } from '@holdfast/executor';
import type { Endpoint } from './sockets.ts';

/** A configured primitive with its parameters on this node. */
type LocalResource = {
  readonly op: Operation;
  readonly isActive: boolean;
  /** Whether this node must have the capacity for the resource. The default is true. */
  readonly isWanted?: boolean;
  /** The paths in the meta-attribute `local-files`. */
  readonly localFiles?: readonly string[];
};

/** A UDP listener answers only a datagram that consists of the token. */
export type PortProbeRequest = {
  readonly targets: readonly Endpoint[];
  readonly token: string;
  readonly floating: readonly string[];
};

/** `code` is `connected` or an error code. `source` is the prober's own address in the target's subnet. */
export type PortProbeResult = { readonly code: string; readonly source?: string };

/** Another node on which the resource runs. */
export type PreflightPeer = {
  readonly name: string;
  /** Has that node connect to this one. The result is `skipped` if it has no such function, and `interrupted` after an error. */
  readonly probePorts: (
    request: PortProbeRequest,
  ) => Promise<
    readonly PortProbeResult[] | { readonly kind: 'skipped' | 'interrupted'; readonly why: string }
  >;
};

export type PreflightRequest = LocalResource & {
  /**
   * All primitives, including this one. They may provide the mounts, devices and addresses that it needs. Requests
   * with the same array form a round, and share their lookups of paths.
   */
  readonly resources: readonly LocalResource[];
  /** The paths in the meta-attribute `shared-files`. */
  readonly sharedFiles: readonly string[];
  /** The program that checks the service on the node that runs it. */
  readonly check?:
    | { readonly command: readonly string[]; readonly directory?: string | undefined }
    | undefined;
  /** Set if only the list of files is needed. The resource may then be stopped. */
  readonly listsFiles?: true;
  /** The `learned` facts of the other nodes. */
  readonly learned?: readonly string[];
  /** Without a peer, the firewall is not tested, and the last result stays in effect. */
  readonly peer?: PreflightPeer | undefined;
  /** Whether the user has accepted the code `port-blocked`. */
  readonly acceptsBlockedPorts?: boolean;
  /** Whether a user has asked for this check. */
  readonly isRequested?: boolean;
};

/** An entry of the socket method `resource.files`. */
export type ListedFile = {
  readonly path: string;
  readonly source: string;
  readonly kind: 'shared' | 'setting' | 'database' | 'local' | 'program';
  readonly isIndirect: boolean;
};

export type PreflightFindings = {
  /** Present if `listsFiles` was set. */
  readonly listed?: readonly ListedFile[];
  readonly problems: readonly {
    readonly code: string;
    readonly message: string;
    readonly isPartial?: boolean;
  }[];
  readonly unknown: readonly string[];
  readonly files: readonly {
    readonly name: string;
    readonly path: string;
    readonly digest: string;
    readonly mustMatch: boolean;
    readonly basis?: string;
  }[];
  /** What the instance on this node uses, such as its ports. Only the runners interpret these facts. */
  readonly learned?: readonly string[];
};
