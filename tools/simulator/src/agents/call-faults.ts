/** Makes some of the calls of a real agent fail, as a lack of memory, an overloaded daemon or a full system disk would. */
import type { Prng } from '@holdfast/base';

/** `cluster` means the cluster's commands, `programs` all others, and `files` the writes to the system disk. */
export type CallKind = 'cluster' | 'programs' | 'queries' | 'files';

/** A call that fails `after` its effect has changed something, but the agent cannot know that. */
export type CallFailure = 'before' | 'after' | 'hangs';

type Caller = { readonly random: Prng; now(): number };
type Fault = { readonly kind: string; readonly perTen: number; isOver: boolean };

const faults = new WeakMap<Caller, Fault>();
const failedAtMs = new WeakMap<Caller, number>();

/** `value` is a kind of call and the number of failures in ten calls, such as `cluster:3`. Returns the repair. */
export function disturbCalls(host: Caller, value: string): () => void {
  const [kind = '', perTen] = value.split(':');
  const fault = { kind, perTen: Number(perTen), isOver: false };
  faults.set(host, fault);
  return () => {
    fault.isOver = true;
  };
}

export function repairCalls(host: Caller): void {
  faults.delete(host);
}

/** Returns true if calls on the host may have failed since the last repair of all faults. */
export function wereCallsDisturbed(host: Caller): boolean {
  return faults.has(host);
}

export function wereCallsDisturbedSince(host: Caller, sinceMs: number): boolean {
  return (failedAtMs.get(host) ?? -Infinity) >= sinceMs;
}

/** Returns how the next call of this kind fails, or undefined if it works. */
export function drawCallFailure(host: Caller, kind: CallKind): CallFailure | undefined {
  const fault = faults.get(host);
  const { random } = host;
  if (fault?.kind !== kind || fault.isOver || !random.chance(fault.perTen, 10)) return undefined;
  failedAtMs.set(host, host.now());
  if (random.chance(1, 20)) return 'hangs';
  return random.chance(1, 3) ? 'after' : 'before';
}
