/**
 * Decides whether to release the Pods of one node. Pure.
 *
 * Fencing ends every Pod on the host, and a kubelet cannot start one again before it has reached the API. The Pods may
 * therefore be released as long as the kubelet has not been heard from since the fencing.
 */

/** A fencing operation that stopped a host. `atMs` is a wall clock time. */
export type Fence = { readonly id: string; readonly method: string; readonly atMs: number };

/** An entry of `stonith_admin --stopped-hosts`. */
export type Host = {
  readonly node: string;
  readonly isMember: boolean;
  readonly stoppedBy?: Fence;
};

export type NodeFacts = {
  /** Changes whenever the kubelet renews its lease or posts its status. */
  readonly heartbeat: string;
  /** The time of the last heartbeat on the kubelet's clock. */
  readonly heartbeatAtMs: number;
  readonly bootId: string;
  readonly isReady: boolean;
  readonly taint: 'none' | 'own' | 'foreign';
  /** What the agent recorded on the Node together with its taint. */
  readonly release: { readonly fence: unknown; readonly heartbeat: unknown } | undefined;
  /** Not checked once the release is complete, because a kubelet that starts later finds the taint. */
  readonly isKubeletListening: boolean;
};

/** What has been observed since a fencing operation. */
type Watch = {
  readonly fence: Fence;
  readonly heartbeat?: string;
  readonly heartbeatChanges: number;
  /** The monotonic time since which the API has been available without a sign of the kubelet. */
  readonly quietSinceMs?: number | undefined;
  readonly wasListening?: boolean;
  readonly hasReturned?: boolean;
};

/** `bootId` is the one that the Node had before the fencing. */
export type NodeMemory = { readonly bootId?: string; readonly watch?: Watch };

export type Change = 'taint' | 'mark-not-ready' | 'lift';
export type Problem = 'not-fenced' | 'kubelet-listening' | 'not-ready';
export type Decision = Change | Problem | 'wait' | 'none';

/** A kubelet renews its lease every 10 s, and retries a failed renewal after at most 7 s. */
const DOUBT_MS = 20_000;
/** The time that a host that is known to have booted has to start its kubelet. */
const BOOT_MS = 60_000;

/** Must be called even while the API is down, because the daemon forgets a fencing operation when the node rejoins. */
export function rememberFence(memory: NodeMemory, { stoppedBy }: Host): NodeMemory {
  if (stoppedBy === undefined || stoppedBy.id === memory.watch?.fence.id) return memory;
  return { ...memory, watch: { fence: stoppedBy, heartbeatChanges: 0 } };
}

/** Returns the watch of a fenced node whose kubelet has not returned. */
export function openWatch({ watch }: NodeMemory): Watch | undefined {
  return watch?.hasReturned === true ? undefined : watch;
}

/** A kubelet cannot send heartbeats while the API is down, so that time does not count as quiet. */
export function interruptWatch(memory: NodeMemory): NodeMemory {
  return memory.watch ? { ...memory, watch: { ...memory.watch, quietSinceMs: undefined } } : memory;
}

export function observeNode(memory: NodeMemory, facts: NodeFacts, nowMs: number): NodeMemory {
  const last = openWatch(memory);
  if (last === undefined) return { ...memory, bootId: facts.bootId };
  const { heartbeat, isKubeletListening } = facts;
  const hasChanged = heartbeat !== (last.heartbeat ?? heartbeat);
  const watch: Watch = {
    ...last,
    heartbeat,
    heartbeatChanges: last.heartbeatChanges + Number(hasChanged),
    quietSinceMs: hasChanged || isKubeletListening ? nowMs : (last.quietSinceMs ?? nowMs),
    wasListening: last.wasListening === true || isKubeletListening,
  };
  return { ...memory, watch: { ...watch, hasReturned: signsOfReturn(memory, watch, facts) >= 2 } };
}

/**
 * Counts the signs that the kubelet has reached the API since the fencing. One alone can mislead: a heartbeat may have
 * been in flight at the power cut, the clocks may differ, and the remembered boot ID may be out of date.
 */
function signsOfReturn({ bootId }: NodeMemory, watch: Watch, facts: NodeFacts): number {
  const isLater = facts.heartbeatAtMs > watch.fence.atMs;
  const isNewBoot = bootId === undefined ? isLater : bootId !== facts.bootId;
  return watch.heartbeatChanges + Number(isLater) + Number(isNewBoot);
}

/** `memory` must include `facts` (`observeNode`). */
export function decide(host: Host, memory: NodeMemory, facts: NodeFacts, nowMs: number): Decision {
  if (facts.release !== undefined) return decideAfterTaint(memory, facts, facts.release);
  if (facts.taint === 'foreign') return 'none';
  const watch = openWatch(memory);
  if (watch === undefined) {
    if (facts.isReady) return 'none';
    return host.isMember ? 'not-ready' : 'not-fenced';
  }
  if (facts.isKubeletListening) return facts.isReady ? 'wait' : 'kubelet-listening';
  const quietMs = nowMs - (watch.quietSinceMs ?? nowMs);
  return quietMs >= requiredQuietMs(host, memory, watch, facts) ? 'taint' : 'wait';
}

function requiredQuietMs(host: Host, memory: NodeMemory, watch: Watch, facts: NodeFacts): number {
  if (host.stoppedBy === undefined || watch.wasListening === true) return BOOT_MS;
  const isContradicted = watch.fence.method === 'manual' && facts.isReady;
  return isContradicted || signsOfReturn(memory, watch, facts) > 0 ? DOUBT_MS : 0;
}

function decideAfterTaint(
  memory: NodeMemory,
  facts: NodeFacts,
  release: NonNullable<NodeFacts['release']>,
): Decision {
  if (release.heartbeat !== facts.heartbeat) return 'lift';
  const watch = openWatch(memory);
  if (watch === undefined) return 'none';
  // An administrator has removed or replaced the taint. That decision holds until the next fencing.
  if (facts.taint !== 'own') return release.fence === watch.fence.id ? 'none' : 'lift';
  // A kubelet that is already running may have read its Pods before the taint was there.
  if (facts.isKubeletListening) return 'lift';
  return facts.isReady ? 'mark-not-ready' : 'none';
}
