/** Everything that goes into the CIB store and comes out of it. */
import type { NodeName, Note } from '@holdfast/base';
import type { CibChange, CibPatch, Configuration, CibVersion, XmlElement } from '@holdfast/cib';
import type { CibBranch } from './lineage.ts';

/** What is to be done to whatever is in force when its turn comes; everybody does it himself. */
export type ProposedCibOperation =
  /** Of `<configuration>`. */
  | { readonly kind: 'change'; readonly change: CibChange }
  /** What waits for a confirmation has it. */
  | { readonly kind: 'confirm' }
  /** What waits for one until then (wall clock) is undone; what was changed meanwhile has a time of its own. */
  | { readonly kind: 'undo-unconfirmed'; readonly untilMs: number }
  /** A permanent one; null removes it. `id`: the node's. */
  | {
      readonly kind: 'set-node-attribute';
      readonly node: NodeName;
      readonly id: string;
      readonly name: string;
      readonly value: string | null;
    };

/**
 * One change on its way: proposed in the agreed stream, written by every member beside the CIB in
 * force, and put in force when all of them have it on stable storage.
 */
export type CibProposal = CibPatchProposal | CibOperationProposal;

export type CibPatchProposal = CibProposalOrigin & { readonly patch: CibPatch };
export type CibOperationProposal = CibProposalOrigin & {
  readonly operation: ProposedCibOperation;
};

export type CibProposalOrigin = {
  readonly id: string;
  /** `admin_epoch.epoch` it was made from. Another one in force refuses a patch, and not an operation. */
  readonly base: string;
  /** Who asked: shown as `update-user`. */
  readonly user: string;
  /** The node that was asked, and its date then: the same words on every member. */
  readonly origin: string;
  readonly writtenAt: string;
  /** Shown as `update-client`; absent with a patch: older members read it, who leave that as it is. */
  readonly client?: string;
  /** It is undone then (wall clock), unless somebody confirms it before. */
  readonly confirmUntilMs?: number;
  /** The same from when it is in force, for members whose clocks differ. */
  readonly confirmWithinMs?: number;
  /** The term in force, where another partition may go on without the change. */
  readonly atRiskInTerm?: number;
};

export type ReplicatedCibStoreInput =
  /** Another member's CIB wins: replace ours, on disk too. `isOursKept`: it has changes that the other has not. */
  | {
      readonly kind: 'install';
      readonly term: number;
      readonly root: XmlElement;
      readonly isOursKept?: boolean;
    }
  /** A configuration of another member that lost: it is kept here, too. */
  | { readonly kind: 'keep-replaced'; readonly text: string }
  /** Somebody has looked at those that lost. */
  | { readonly kind: 'see-replaced' }
  /** A new term begins: where members disagree later, the highest term wins. */
  | { readonly kind: 'begin-term'; readonly term: number }
  /** Those that are prepared together, in the order of the stream; `id` stands for all. */
  | {
      readonly kind: 'propose';
      readonly id: string;
      /** The next daemon is to find it: every member has the term on its disk, and removes what is refused. */
      readonly isKept: boolean;
      readonly proposals: readonly CibProposal[];
      /** Undefined in rings with older members, which would not write the same lineage. */
      readonly branch?: CibBranch | undefined;
    }
  /** All members have prepared the batch: it is in force from here on. */
  | { readonly kind: 'commit'; readonly id: string }
  | { readonly kind: 'discard'; readonly id: string }
  /** Some time has passed since the disk refused: ask it again. */
  | { readonly kind: 'retry' }
  /** The disk has finished what `token` asked for; `failure` in the system's own words. */
  | { readonly kind: 'disk'; readonly token: number; readonly failure: string | undefined };

export type ReplicatedCibStoreEffect =
  /** Write `text` to the side file and flush it; the CIB in force stays as it is. */
  | {
      readonly kind: 'disk-prepare';
      readonly token: number;
      readonly text: string;
      /** The next daemon takes it for what is in force, if it is newer. */
      readonly isKept: boolean;
    }
  /** Rename the side file over the CIB. It need not be flushed: a node that starts finds either name. */
  | { readonly kind: 'disk-commit'; readonly token: number }
  /** Remove the side file, and flush the directory. */
  | { readonly kind: 'disk-discard'; readonly token: number }
  /** Replace the CIB on disk at once: another side file, flush, rename, flush the directory. */
  | {
      readonly kind: 'disk-store';
      readonly token: number;
      readonly text: string;
      /** Configurations that lost against others': each is first written whole to a file of its own. */
      readonly replaced?: readonly string[];
      /** Somebody has looked at those, and at all before: they are only history. */
      readonly isReplacedSeen?: boolean;
    }
  /** Not possible on what is in force. Every member says the same. */
  | { readonly kind: 'refused'; readonly id: string; readonly fault: string }
  /** This member has (or has not) the batch on stable storage. `digest`: of what it has written. */
  | {
      readonly kind: 'prepared';
      readonly id: string;
      readonly fault: string | undefined;
      readonly digest: string;
    }
  /** What was refused is gone from this member's disk. `fault`: it is not, and may come back with the next daemon. */
  | { readonly kind: 'discarded'; readonly id: string; readonly fault: string | undefined }
  /** The configuration in force has changed. */
  | { readonly kind: 'in-force'; readonly configuration: Configuration }
  /** Everything in force is on this member's stable storage. */
  | { readonly kind: 'stored'; readonly term: number; readonly version: CibVersion }
  | Note;
