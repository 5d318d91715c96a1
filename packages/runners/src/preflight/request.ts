/** The request to examine, without changing anything, whether a resource could start on this node. */
import type { Operation } from '@holdfast/executor';

/** A configured primitive with its parameters on this node. */
type LocalResource = {
  readonly op: Operation;
  readonly isActive: boolean;
  /** Whether this node must have the capacity for the resource. The default is true. */
  readonly isWanted?: boolean;
};

export type PreflightRequest = LocalResource & {
  /** All primitives, including this one. They may provide the mounts, devices and addresses that it needs. */
  readonly resources: readonly LocalResource[];
  /** The paths in the meta-attribute `shared-files`. */
  readonly sharedFiles: readonly string[];
  /** The paths in the meta-attribute `local-files`. */
  readonly localFiles?: readonly string[];
  /** Set if only the list of files is needed. The resource may then be stopped. */
  readonly listsFiles?: true;
  /** The `learned` facts of the other nodes. */
  readonly learned?: readonly string[];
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
  readonly problems: readonly { readonly code: string; readonly message: string }[];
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
