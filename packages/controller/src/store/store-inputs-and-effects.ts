/** The CIB store's input and effect types. */
import type { NodeName, Note } from '@holdfast/base';
import type { CibChange, CibPatch, Configuration, CibVersion, XmlElement } from '@holdfast/cib';
import type { CibBranch } from './lineage.ts';

/** An operation that each member applies to whichever configuration is current when the operation is processed. */
export type ProposedCibOperation =
  /** A change to `<configuration>`. */
  | { readonly kind: 'change'; readonly change: CibChange }
  /** Confirms the changes that are awaiting confirmation. */
  | { readonly kind: 'confirm' }
  /**
   * Rolls back the unconfirmed changes if their deadline is still `untilMs` (wall clock). A later change sets a new
   * deadline.
   */
  | { readonly kind: 'undo-unconfirmed'; readonly untilMs: number }
  /** Sets a permanent node attribute, or removes it if the value is null. `id` is the node's ID. */
  | {
      readonly kind: 'set-node-attribute';
      readonly node: NodeName;
      readonly id: string;
      readonly name: string;
      readonly value: string | null;
    };

/**
 * A proposed change. It is multicast, written by every member to a side file next to the current CIB, and committed
 * when all members have it on stable storage.
 */
export type CibProposal = CibPatchProposal | CibOperationProposal;

export type CibPatchProposal = CibProposalOrigin & { readonly patch: CibPatch };
export type CibOperationProposal = CibProposalOrigin & {
  readonly operation: ProposedCibOperation;
};

export type CibProposalOrigin = {
  readonly id: string;
  /**
   * The `admin_epoch.epoch` on which the change is based. If the current version differs, a patch is rejected, but an
   * operation is still applied.
   */
  readonly base: string;
  /** The requesting user, shown as `update-user`. */
  readonly user: string;
  /**
   * The node that received the request, and its local time when the request arrived. Both are sent so that every
   * member writes the same values.
   */
  readonly origin: string;
  readonly writtenAt: string;
  /** Shown as `update-client`. Omitted from a patch, which leaves that attribute unchanged. */
  readonly client?: string;
  /** Wall-clock time at which the change is rolled back unless it has been confirmed. */
  readonly confirmUntilMs?: number;
  /** The same deadline relative to the commit, for members whose clocks differ. */
  readonly confirmWithinMs?: number;
  /** The current term. Set only if another partition may continue operating without the change. */
  readonly atRiskInTerm?: number;
};

export type ReplicatedCibStoreInput =
  /**
   * Replace the local CIB, in memory and on disk, with another member's winning CIB. If `isOursKept` is set, the local
   * CIB has changes that the winner lacks, so a copy of it is kept.
   */
  | {
      readonly kind: 'install';
      readonly term: number;
      readonly root: XmlElement;
      readonly isOursKept?: boolean;
    }
  /** Keep a local copy of another member's configuration that lost a conflict. */
  | { readonly kind: 'keep-replaced'; readonly text: string }
  /** An operator has acknowledged the replaced configurations. */
  | { readonly kind: 'see-replaced' }
  /** A new term begins. In a later conflict between members, the highest term wins. */
  | { readonly kind: 'begin-term'; readonly term: number }
  /** Prepare a batch of proposals, given in the agreed message order. `id` identifies the batch. */
  | {
      readonly kind: 'propose';
      readonly id: string;
      /**
       * True if the next daemon should load the side file. This requires every member to have the term on disk and to
       * remove rejected batches.
       */
      readonly isKept: boolean;
      readonly proposals: readonly CibProposal[];
      readonly branch?: CibBranch | undefined;
    }
  /** All members have prepared the batch, so it is now committed. */
  | { readonly kind: 'commit'; readonly id: string }
  | { readonly kind: 'discard'; readonly id: string }
  /** The retry delay after a failed write has elapsed. */
  | { readonly kind: 'retry' }
  /** The disk job identified by `token` has finished. `failure` is the system's error message, if any. */
  | { readonly kind: 'disk'; readonly token: number; readonly failure: string | undefined };

export type ReplicatedCibStoreEffect =
  /** Write `text` to the side file and flush it. The current CIB file is unchanged. */
  | {
      readonly kind: 'disk-prepare';
      readonly token: number;
      readonly text: string;
      /** If true, the next daemon loads the side file as the committed CIB, provided that it is newer. */
      readonly isKept: boolean;
    }
  /**
   * Rename the side file over the CIB. No flush is needed, because a starting node finds the file under either name.
   */
  | { readonly kind: 'disk-commit'; readonly token: number }
  /** Remove the side file, and flush the directory. */
  | { readonly kind: 'disk-discard'; readonly token: number }
  /**
   * Replace the CIB on disk atomically: write a separate temporary file, flush it, rename it, and flush the
   * directory.
   */
  | {
      readonly kind: 'disk-store';
      readonly token: number;
      readonly text: string;
      /** Configurations that lost a conflict. Each is first written in full to its own file. */
      readonly replaced?: readonly string[];
      /**
       * True if an operator has acknowledged these and all earlier replaced configurations, which are then kept only
       * as history.
       */
      readonly isReplacedSeen?: boolean;
    }
  /** The proposal cannot be applied to the current configuration. Every member reaches the same result. */
  | {
      readonly kind: 'refused';
      readonly id: string;
      readonly fault: string;
      readonly isStale: boolean;
    }
  /**
   * This member has written the batch to stable storage or, if `fault` is set, has failed to do so. `digest` is the
   * checksum of the written data.
   */
  | {
      readonly kind: 'prepared';
      readonly id: string;
      readonly fault: string | undefined;
      readonly digest: string;
    }
  /**
   * The rejected batch has been removed from this member's disk. If `fault` is set, the removal failed and the next
   * daemon may load the batch.
   */
  | { readonly kind: 'discarded'; readonly id: string; readonly fault: string | undefined }
  /** The committed configuration has changed. */
  | { readonly kind: 'in-force'; readonly configuration: Configuration }
  /** All committed changes are on this member's stable storage. */
  | { readonly kind: 'stored'; readonly term: number; readonly version: CibVersion }
  | Note;
