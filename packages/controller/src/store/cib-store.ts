/**
 * The configuration on one member: what is in force, what is prepared, what the disk has.
 *
 *   propose ──write beside, flush──> prepared ──(all members)──> commit: in force and stored ──> rename
 *                                        └──(a member failed, or the view changed)──> discard ──> remove
 *
 * Whoever starts anew takes what was prepared last (`docs/decisions/0008`): so nobody waits for the rename, and
 * what was refused must be gone from the disk. One batch of proposals at a time for the whole cluster (the agreed
 * stream serialises them), one disk operation at a time on this member.
 */
import { assert, note } from '@holdfast/base';
import {
  cibFileChecksum,
  type Configuration,
  encodeCibFile,
  formatCibVersion,
  readConfiguration,
  readCibVersion,
  type CibVersion,
  type XmlElement,
} from '@holdfast/cib';
import { applyCibProposals } from './apply-proposals.ts';
import { cibChangesAtRisk } from './changes-at-risk.ts';
import {
  type CibDiskJob,
  dropCibDiskJobs,
  queueCibDiskJob,
  startNextCibDiskJob,
} from './disk-jobs.ts';
import type {
  ReplicatedCibStoreEffect,
  ReplicatedCibStoreInput,
} from './store-inputs-and-effects.ts';

type PreparedBatch = {
  readonly id: string;
  readonly root: XmlElement;
  readonly token: number;
  /** A daemon that starts would find it: it is stored as soon as it is in force. */
  readonly isKept: boolean;
  /** The parsed form of `root`, once it has been needed. */
  configuration?: Configuration;
};

export type ReplicatedCibStoreState = {
  term: number;
  root: XmlElement;
  configuration: Configuration;
  prepared: PreparedBatch | undefined;
  readonly jobs: CibDiskJob[];
  lastToken: number;
  /** True while the first of `jobs` is with the disk. */
  busy: boolean;
  /** The disk refused what is in force; it must be asked again. */
  isRefused: boolean;
  /** Ids of what was changed since the last term began: another partition may win without it. */
  readonly changesAtRisk: Set<string>;
  /** Files of configurations that lost against others', until the disk has them. */
  replaced: readonly string[];
  /** The disk is to be told that somebody has looked at them. */
  isReplacedSeen: boolean;
};

/** A store that has read `root` and `term` from disk (or starts from the empty CIB). */
export function newReplicatedCibStore(root: XmlElement, term: number): ReplicatedCibStoreState {
  const { configuration } = readConfiguration(root);
  return {
    term,
    root,
    configuration,
    prepared: undefined,
    jobs: [],
    lastToken: 0,
    busy: false,
    isRefused: false,
    changesAtRisk: new Set(cibChangesAtRisk(root, term)),
    replaced: [],
    isReplacedSeen: false,
  };
}

export function stepReplicatedCibStore(
  state: ReplicatedCibStoreState,
  input: ReplicatedCibStoreInput,
): ReplicatedCibStoreEffect[] {
  const effects: ReplicatedCibStoreEffect[] = [];
  switch (input.kind) {
    case 'install':
      if (input.isOursKept === true) keepReplaced(state, replicatedCibText(state));
      install(state, input.term, input.root, effects);
      break;
    case 'keep-replaced':
      keepReplaced(state, input.text);
      queueStore(state);
      break;
    case 'see-replaced':
      state.isReplacedSeen = true;
      queueStore(state);
      break;
    case 'begin-term':
      assert(input.term > state.term, 'the term must increase');
      state.term = input.term;
      queueStore(state);
      break;
    case 'propose':
      propose(state, input, effects);
      break;
    case 'commit':
      commit(state, input.id, effects);
      break;
    case 'discard':
      discard(state, input.id, effects);
      break;
    case 'disk':
      onDisk(state, input.token, input.failure, effects);
      break;
    case 'retry':
      if (needsCibStoreRetry(state)) queueStore(state);
      break;
  }
  startNextCibDiskJob(state, effects);
  return effects;
}

/** The version in force. */
export function replicatedCibVersion(state: ReplicatedCibStoreState): CibVersion {
  return readCibVersion(state.root);
}

/** True when everything that is in force is on the disk, under whichever name. */
export function isCibStored(state: ReplicatedCibStoreState): boolean {
  return !state.isRefused && state.jobs.every(({ kind }) => kind !== 'store');
}

/** The disk refused what is in force, and nothing is on its way that would replace it. */
export function needsCibStoreRetry(state: ReplicatedCibStoreState): boolean {
  return state.isRefused && !isUnderWay(state);
}

function isUnderWay(state: ReplicatedCibStoreState): boolean {
  return state.jobs.some(({ kind }) => kind === 'commit' || kind === 'store');
}

/** Beyond it the oldest are forgotten: a disk that takes nothing must not fill the memory. */
const REPLACED_MAX = 8;

/** What is in force, as the disk has it. */
export function replicatedCibText({ root, term }: ReplicatedCibStoreState): string {
  return encodeCibFile({ root, term });
}

function keepReplaced(state: ReplicatedCibStoreState, text: string): void {
  state.isReplacedSeen = false;
  state.replaced = [...state.replaced, text].slice(-REPLACED_MAX);
}

function install(
  state: ReplicatedCibStoreState,
  term: number,
  root: XmlElement,
  effects: ReplicatedCibStoreEffect[],
): void {
  state.prepared = undefined;
  state.term = term;
  state.root = root;
  state.configuration = readConfiguration(root).configuration;
  state.changesAtRisk.clear();
  for (const id of cibChangesAtRisk(root, term)) state.changesAtRisk.add(id);
  queueStore(state);
  effects.push({ kind: 'in-force', configuration: state.configuration });
}

/** Where all are refused, there is nothing to write. */
function propose(
  state: ReplicatedCibStoreState,
  { id, proposals, isKept, branch }: ReplicatedCibStoreInput & { kind: 'propose' },
  effects: ReplicatedCibStoreEffect[],
): void {
  const { root, refused } = applyCibProposals(state.root, proposals, branch);
  for (const each of refused) effects.push({ kind: 'refused', ...each });
  if (refused.length === proposals.length) return;
  state.lastToken += 1;
  const token = state.lastToken;
  state.prepared = { id, root, token, isKept };
  const text = encodeCibFile({ root, term: state.term });
  queueCibDiskJob(state, { kind: 'prepare', token, id, text, isKept });
}

function commit(
  state: ReplicatedCibStoreState,
  id: string,
  effects: ReplicatedCibStoreEffect[],
): void {
  const { prepared } = state;
  if (prepared?.id !== id) return;
  state.prepared = undefined;
  state.root = prepared.root;
  state.configuration = prepared.configuration ?? readConfiguration(prepared.root).configuration;
  // What lost against it goes to the disk before: the file in force there may be its only copy.
  const isOnlyThis = state.replaced.length === 0 && !state.isReplacedSeen;
  if (prepared.isKept && prepared.token === state.lastToken && isOnlyThis) {
    state.lastToken += 1;
    const version = replicatedCibVersion(state);
    queueCibDiskJob(state, { kind: 'commit', token: state.lastToken, version });
    effects.push({ kind: 'stored', term: state.term, version });
  } else {
    // Something was stored since, and the side file may be gone or of an older term; or no daemon would look for it.
    queueStore(state);
  }
  effects.push({ kind: 'in-force', configuration: state.configuration });
}

/** What the disk has begun to write must be removed: the next daemon would take it for what is in force. */
function discard(
  state: ReplicatedCibStoreState,
  id: string,
  effects: ReplicatedCibStoreEffect[],
): void {
  const { prepared } = state;
  if (prepared?.id !== id) return;
  state.prepared = undefined;
  if (dropCibDiskJobs(state, ({ token }) => token === prepared.token)) {
    effects.push({ kind: 'discarded', id, fault: undefined });
    return;
  }
  state.lastToken += 1;
  queueCibDiskJob(state, { kind: 'discard', token: state.lastToken, id });
}

function onDisk(
  state: ReplicatedCibStoreState,
  token: number,
  failure: string | undefined,
  effects: ReplicatedCibStoreEffect[],
): void {
  const job = state.jobs[0];
  if (job?.token !== token) return;
  state.jobs.shift();
  state.busy = false;
  switch (job.kind) {
    case 'prepare':
      effects.push({
        kind: 'prepared',
        id: job.id,
        fault: failure,
        digest: cibFileChecksum(job.text),
      });
      return;
    case 'discard':
      effects.push({ kind: 'discarded', id: job.id, fault: failure });
      return;
    case 'commit':
    case 'store': {
      const wasRefused = state.isRefused;
      state.isRefused = failure !== undefined;
      if (failure === undefined) {
        if (job.kind === 'store') onReplacedStored(state, job);
        // A commit was told when it came into force.
        if ((job.kind === 'store' || wasRefused) && isCibStored(state))
          effects.push({ kind: 'stored', term: state.term, version: replicatedCibVersion(state) });
        return;
      }
      // It is asked again every second, and has nothing new to say.
      if (wasRefused) return;
      effects.push(
        note(
          'error',
          'cib-not-stored',
          `configuration ${formatCibVersion(job.version)} could not be written: ${failure}; retrying, and no change will be acknowledged until the write succeeds`,
        ),
      );
      return;
    }
  }
}

/** The disk knows of those that lost, and whether somebody has looked at them. */
function onReplacedStored(
  state: ReplicatedCibStoreState,
  job: CibDiskJob & { readonly kind: 'store' },
): void {
  state.replaced = state.replaced.filter((text) => !job.replaced.includes(text));
  if (job.isReplacedSeen) state.isReplacedSeen = false;
}

/** Writes what is in force as a whole; writes that it makes pointless are dropped from the queue. */
function queueStore(state: ReplicatedCibStoreState): void {
  dropCibDiskJobs(state, ({ kind }) => kind === 'commit' || kind === 'store');
  state.lastToken += 1;
  queueCibDiskJob(state, {
    kind: 'store',
    token: state.lastToken,
    text: replicatedCibText(state),
    version: replicatedCibVersion(state),
    replaced: state.replaced,
    isReplacedSeen: state.isReplacedSeen,
  });
}
