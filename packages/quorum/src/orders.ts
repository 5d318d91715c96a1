/**
 * Orders that change the vote count between membership changes. They are multicast in agreed order, and every member
 * applies them at the same point (T5.5, T9.34).
 */
import { isRecord } from '@holdfast/base';

/** The device's vote as seen by one node: in favor of the node's partition, against it, or none (absent or expired). */
export type QuorumDeviceVote = 'yes' | 'no' | 'none';

/** Checksums, by file section, of the settings that must be identical on all members. */
export type QuorumDigests = Readonly<Record<string, string>>;

export type VotingOrder =
  | { readonly kind: 'unblock'; readonly ask: string }
  /** Ends wait_for_all on a node that may resume alone. It is sent only in a ring of one. */
  | { readonly kind: 'resume' }
  /** Reverses `resume`. */
  | { readonly kind: 'wait-again' }
  | { readonly kind: 'expect'; readonly ask: string; readonly votes: number }
  /** The last_man_standing window of this ring has expired. */
  | { readonly kind: 'shrink'; readonly ringSeq: number; readonly expectedVotes: number }
  | { readonly kind: 'device'; readonly ringSeq: number; readonly cast: QuorumDeviceVote }
  /** The device did not respond in time, so this ring stops waiting for it. */
  | { readonly kind: 'device-late'; readonly ringSeq: number }
  | { readonly kind: 'reload'; readonly ask: string }
  /** One member's result of rereading its file. `fault` is null if the file is usable. */
  | {
      readonly kind: 'reread';
      readonly of: string;
      readonly fault: string | null;
      /** Digests of the complete file. */
      readonly digests: QuorumDigests;
      /** Digests of the configuration that this member will run with after applying the reloadable settings. */
      readonly running: QuorumDigests;
    };

/** Validates an order received from the network. Returns undefined if it is malformed or from a newer version. */
export function readQuorumVotingOrder(value: unknown): VotingOrder | undefined {
  if (!isRecord(value)) return undefined;
  switch (value['kind']) {
    case 'unblock':
    case 'reload':
      return readAsked(value['kind'], value['ask']);
    case 'expect': {
      const { ask, votes } = value;
      return isText(ask) && isCount(votes) ? { kind: 'expect', ask, votes } : undefined;
    }
    case 'shrink': {
      const { ringSeq, expectedVotes } = value;
      return isCount(ringSeq) && isCount(expectedVotes)
        ? { kind: 'shrink', ringSeq, expectedVotes }
        : undefined;
    }
    case 'device': {
      const { ringSeq, cast } = value;
      return isCount(ringSeq) && isCast(cast) ? { kind: 'device', ringSeq, cast } : undefined;
    }
    case 'device-late': {
      const { ringSeq } = value;
      return isCount(ringSeq) ? { kind: 'device-late', ringSeq } : undefined;
    }
    case 'resume':
      return { kind: 'resume' };
    case 'wait-again':
      return { kind: 'wait-again' };
    case 'reread':
      return readReread(value);
    default:
      return undefined;
  }
}

function readAsked(kind: 'unblock' | 'reload', ask: unknown): VotingOrder | undefined {
  return isText(ask) ? { kind, ask } : undefined;
}

function readReread(value: Record<string, unknown>): VotingOrder | undefined {
  const { of, fault } = value;
  const digests = readDigests(value['digests']);
  const running = readDigests(value['running']);
  if (!isText(of) || digests === undefined || running === undefined) return undefined;
  return fault === null || isText(fault)
    ? { kind: 'reread', of, fault, digests, running }
    : undefined;
}

function readDigests(value: unknown): QuorumDigests | undefined {
  if (!isRecord(value)) return undefined;
  const known = Object.entries(value).filter((each): each is [string, string] => isText(each[1]));
  return Object.fromEntries(known);
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

function isCast(value: unknown): value is QuorumDeviceVote {
  return value === 'yes' || value === 'no' || value === 'none';
}
