/**
 * One member's configuration store: the committed CIB, the prepared batch, and the state of the disk.
 *
 * A proposal is written to a side file and flushed, which makes it prepared. There are then two outcomes:
 * - If all members have prepared it, it is committed and counts as stored, and the side file is renamed.
 * - If a member failed or the view changed, it is discarded, and the side file is removed.
 *
 * A restarting daemon loads the most recently prepared file (`docs/internals/decisions/0008`). A commit therefore need not wait
 * for the rename, but a rejected batch must be removed from the disk. The whole cluster processes one batch at a
 * time, serialized by the agreed message order, and each member runs one disk operation at a time.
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
  /** True if a restarting daemon would load the side file, so that the batch is stored as soon as it is committed. */
  readonly isKept: boolean;
  /** The parsed form of `root`, computed on first use. */
  configuration?: Configuration;
};

export type ReplicatedCibStoreState = {
  term: number;
  root: XmlElement;
  configuration: Configuration;
  prepared: PreparedBatch | undefined;
  readonly jobs: CibDiskJob[];
  lastToken: number;
  /** True while the first of `jobs` is in progress. */
  busy: boolean;
  /** True if writing the committed configuration failed and must be retried. */
  isRefused: boolean;
  /**
   * IDs of the objects changed since the last term began. These changes are lost if another partition's configuration
   * wins.
   */
  readonly changesAtRisk: Set<string>;
  /** File contents of the configurations that lost a conflict, kept until they have been written to disk. */
  replaced: readonly string[];
  /**
   * True if an operator has acknowledged the replaced configurations but the acknowledgment has not yet been recorded
   * on disk.
   */
  isReplacedSeen: boolean;
};

/** Creates a store from the `root` and `term` read from disk, or from the empty CIB. */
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

/** Returns the version of the committed configuration. */
export function replicatedCibVersion(state: ReplicatedCibStoreState): CibVersion {
  return readCibVersion(state.root);
}

/** Returns true if the committed configuration is on disk, either as the CIB or as the side file. */
export function isCibStored(state: ReplicatedCibStoreState): boolean {
  return !state.isRefused && state.jobs.every(({ kind }) => kind !== 'store');
}

/** Returns true if writing the committed configuration failed and no other write of it is queued. */
export function needsCibStoreRetry(state: ReplicatedCibStoreState): boolean {
  return state.isRefused && !isUnderWay(state);
}

function isUnderWay(state: ReplicatedCibStoreState): boolean {
  return state.jobs.some(({ kind }) => kind === 'commit' || kind === 'store');
}

/**
 * Maximum number of replaced configurations to hold. The oldest are dropped, so that a failing disk cannot exhaust
 * memory.
 */
const REPLACED_MAX = 8;

/** Returns the committed configuration in its on-disk format. */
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

/**
 * Applies a batch of proposals and queues the write of the side file. Nothing is written if all of them are rejected.
 */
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
  // Replaced configurations must be saved first, because the current CIB file may be the only copy of one.
  const isOnlyThis = state.replaced.length === 0 && !state.isReplacedSeen;
  if (prepared.isKept && prepared.token === state.lastToken && isOnlyThis) {
    state.lastToken += 1;
    const version = replicatedCibVersion(state);
    queueCibDiskJob(state, { kind: 'commit', token: state.lastToken, version });
    effects.push({ kind: 'stored', term: state.term, version });
  } else {
    // Write the whole CIB, because a later write may have removed the side file or advanced the term, or because a
    // restarting daemon would not load the side file.
    queueStore(state);
  }
  effects.push({ kind: 'in-force', configuration: state.configuration });
}

/**
 * Discards the prepared batch. If the write has already started, the side file must be removed, or the next daemon
 * would load it as committed.
 */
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
        // For a commit, `stored` was already emitted when the batch was committed.
        if ((job.kind === 'store' || wasRefused) && isCibStored(state))
          effects.push({ kind: 'stored', term: state.term, version: replicatedCibVersion(state) });
        return;
      }
      // The write is retried every second, so log only the first failure.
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

/** Clears the replaced configurations and the acknowledgment that the job has written to disk. */
function onReplacedStored(
  state: ReplicatedCibStoreState,
  job: CibDiskJob & { readonly kind: 'store' },
): void {
  state.replaced = state.replaced.filter((text) => !job.replaced.includes(text));
  if (job.isReplacedSeen) state.isReplacedSeen = false;
}

/** Queues a write of the whole committed configuration, and drops the queued writes that it supersedes. */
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
