/**
 * Repeats a configuration change that a membership change has interrupted. Agents and DRBD's handlers do not expect
 * such an error, and no operator is there to retry.
 *
 * These callers also take success as proof that every node that they saw as a member knows the change: the fence-peer
 * handler then lets the primary write alone. A change is therefore repeated, and reported as successful, only when
 * each of those nodes is a member again or is confirmed down.
 */
import { fail, ok, type Result } from '@holdfast/base';
import {
  type Cib,
  clusterOption,
  findCibDataRecords,
  isCibNodeDaemonStopped,
  sameXml,
  type XmlElement,
} from '@holdfast/cib';
import type { Receipt, RpcFault } from '@holdfast/ipc';
import { ask, type ToolCall, type ToolSteps } from '../call.ts';

type Answer = Result<Receipt, RpcFault>;

export type InterruptibleChange = {
  /** The cluster as the command saw it when it computed the change. */
  readonly cib: Cib;
  readonly before: XmlElement;
  readonly after: XmlElement;
  /** Whether the change applies to only one version. Its caller handles a conflict by reading the CIB again. */
  readonly isForOneVersion: boolean;
  /** Sends the change. Sending it twice must have the same effect as sending it once. */
  readonly send: () => ToolSteps<Answer>;
};

/** What a change does to the constraints of DRBD's fence-peer handler. */
type Purpose = 'fences-peer' | 'unfences-peer' | 'other';

const ATTEMPTS = 20;
const POLL_MS = 250;
/** Counted from the start of the command, so that it ends within the default operation timeout of 20 s. */
const WAIT_MS = 15_000;
/** DRBD calls the fence-peer handler only once, and suspends I/O until it succeeds, so giving up has no benefit. */
const FENCE_PEER_WAIT_MS = 24 * 3_600_000;
/** The longest time between the handler's check that its peer is a member and the start of its command. */
const FENCE_PEER_CHECK_MS = 10_000;

/** The lost node may have found its constraint in place, and written alone, since the removal was requested. */
const UNFENCE_INTERRUPTED =
  "the membership changed while DRBD's fence constraint was being removed; if it still exists, remove it only when crm volume status shows that the copies are in sync";

export function* sendChange(call: ToolCall, change: InterruptibleChange): ToolSteps<Answer> {
  const purpose = purposeOf(change);
  const untilMs = call.nowMs + (purpose === 'fences-peer' ? FENCE_PEER_WAIT_MS : WAIT_MS);
  const justLost = purpose === 'fences-peer' ? yield* readJustLostNodes(call, change.cib) : [];
  let members = [...memberNames(change.cib), ...justLost];
  let interruption: RpcFault | undefined;
  for (let attempt = 1; ; attempt += 1) {
    const answer = yield* change.send();
    const fault = findInterruption(answer, members, purpose);
    if (fault === undefined) return finalAnswer(change, answer, interruption);
    if (interruption?.isOutcomeUnknown !== true) interruption = fault;
    if (purpose === 'unfences-peer') return fail({ ...fault, message: UNFENCE_INTERRUPTED });
    if (attempt === ATTEMPTS) return fail(interruption);
    const cib = yield* awaitNodes(members, untilMs);
    if (!cib.ok)
      return fail({ ...interruption, message: `${interruption.message} (${cib.fault})` });
    members = [...memberNames(cib.value)];
  }
}

function purposeOf({ before, after }: InterruptibleChange): Purpose {
  const [old, wanted] = [fenceConstraints(before), fenceConstraints(after)];
  if (old.some((each) => !wanted.some((other) => sameXml(each, other)))) return 'unfences-peer';
  return wanted.length > old.length ? 'fences-peer' : 'other';
}

function fenceConstraints(root: XmlElement): readonly XmlElement[] {
  return findCibDataRecords(root)
    .filter(({ kind }) => kind === 'constraint')
    .map(({ element }) => element);
}

function memberNames({ status }: Cib): readonly string[] {
  return status.nodes.filter(({ daemonOnline }) => daemonOnline === true).map(({ name }) => name);
}

/** A handler that has seen for longer that its peer is lost, and stops waiting for the fencing, is not overruled. */
function* readJustLostNodes({ nowMs }: ToolCall, cib: Cib): ToolSteps<readonly string[]> {
  if (cib.status.nodes.every(({ name }) => isMemberOrDown(cib, name))) return [];
  const status = yield* ask('cluster.status', {});
  const lost = status.ok ? status.value.lost : [];
  return lost
    .filter(({ sinceMs }) => sinceMs > nowMs - FENCE_PEER_CHECK_MS)
    .map(({ node }) => node);
}

function findInterruption(
  answer: Answer,
  members: readonly string[],
  purpose: Purpose,
): RpcFault | undefined {
  if (!answer.ok) {
    const { code, isOutcomeUnknown = false } = answer.fault;
    // A node that has just lost its peer has no quorum until the arbitrator has voted.
    const isTransient = code === 'not-ready' || (code === 'no-quorum' && purpose === 'fences-peer');
    return isTransient || isOutcomeUnknown ? answer.fault : undefined;
  }
  const { durable, storedOn } = answer.value;
  const absent = members.filter((name) => !storedOn.includes(name));
  if (durable || absent.length === 0) return undefined;
  const message = `${absent.join(', ')} left while the change was in progress, so the change may be lost; check later whether it was applied`;
  return { code: 'failed', message, isOutcomeUnknown: true };
}

/** An error means that nothing has changed, which is not known if an earlier attempt may have been applied. */
function finalAnswer(
  { isForOneVersion }: InterruptibleChange,
  answer: Answer,
  interruption: RpcFault | undefined,
): Answer {
  if (answer.ok || interruption?.isOutcomeUnknown !== true) return answer;
  return isForOneVersion && answer.fault.code === 'stale' ? answer : fail(interruption);
}

/** Returns the CIB once it can be changed and each of the nodes is a member or is down, or else the obstacle. */
function* awaitNodes(names: readonly string[], untilMs: number): ToolSteps<Result<Cib, string>> {
  for (;;) {
    const { nowMs } = yield* ask('time.wait', { ms: POLL_MS });
    const read = yield* ask('cib.read', {});
    if (!read.ok) return fail(read.fault.message);
    const { cib } = read.value;
    const lost = names.filter((name) => !isMemberOrDown(cib, name));
    if (lost.length === 0 && isChangeable(cib)) return ok(cib);
    if (nowMs < untilMs) continue;
    const awaited = lost.length > 0 ? `${lost.join(', ')} to rejoin or be fenced` : 'quorum';
    return fail(`timed out waiting for ${awaited}`);
  }
}

function isChangeable({ dc, quorate, configuration }: Cib): boolean {
  return (
    dc !== undefined && (quorate || clusterOption(configuration, 'no-quorum-policy') === 'ignore')
  );
}

function isMemberOrDown({ configuration, status }: Cib, name: string): boolean {
  // Without fencing, the cluster assumes that an absent node is down.
  if (!clusterOption(configuration, 'stonith-enabled')) return true;
  const state = status.nodes.find((each) => each.name === name);
  return state?.daemonOnline === true || isCibNodeDaemonStopped(state);
}
