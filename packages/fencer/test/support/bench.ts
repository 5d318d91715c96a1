/** A test harness for the fencer that takes inputs from the test and formats effects as text. */
import { type CallId, callId, type Instant, instant, nodeName } from '@holdfast/base';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import {
  checkFencerInvariants,
  fencerDeadline,
  fencer,
  type FencerEffect,
  type FencerInput,
  type FencerState,
  fencerActivity,
  stepFencer,
} from '@holdfast/fencer';
import type { FenceAction, FenceDevice, FenceOrder, FencingConfig } from '@holdfast/fencing';
import { device as pdu } from '@holdfast/fencing/test/support/device.js';

export { config, level } from '@holdfast/fencing/test/support/device.js';

/** Returns a PDU whose node stops at once. `discharge.test.ts` covers power supplies that store energy. */
export function device(id: string, parameters: Record<string, string> = {}): FenceDevice {
  return pdu(id, { discharge_time: '0', ...parameters });
}

export const ON = 0;
export const OFF = 2;
export const DONE = 0;
export const FAILED = 1;

/** The content of a request: an action, optionally with further options. */
export type Wish = FenceAction | Omit<FenceOrder, 'target'>;

export type Bench = {
  readonly state: FencerState;
  /** The stored "on" commands. A write completes at once unless the disk is stalled. */
  readonly disk: { text: string | undefined; isStalled: boolean };
  readonly send: (input: FencerInput, ms: number) => string[];
  readonly ask: (id: string, target: string, wish: Wish, ms: number) => string[];
  /** Delivers the result of a device call. `code` is the exit code of the fence agent. */
  readonly answer: (call: number, code: number, ms: number, output?: string) => string[];
  readonly tick: (ms: number) => string[];
  /** Lets time pass while every status query reports "on" at once. Returns the other effects. */
  readonly respond: (fromMs: number, toMs: number) => string[];
  readonly due: () => Instant | undefined;
  readonly view: () => string[];
};

export function bench(setup: FencingConfig, seed = 1, stored?: string): Bench {
  const state = fencer(setup, seed, stored);
  const disk = { text: stored, isStalled: false };
  const queries = new Set<CallId>();
  const send = (input: FencerInput, ms: number): string[] => {
    const effects = stepFencer(state, input, instant(ms));
    checkFencerInvariants(state);
    for (const effect of effects)
      if (effect.kind === 'run-device' && effect.run.action === 'status') queries.add(effect.call);
    const write = effects.findLast((effect) => effect.kind === 'persist-power-on');
    const said = effects.flatMap(say);
    if (write === undefined || disk.isStalled) return said;
    disk.text = write.text;
    return [...said, ...send({ kind: 'power-on-stored', revision: write.revision }, ms)];
  };
  return {
    state,
    disk,
    send,
    ask: (id, target, wish, ms) => {
      const order = typeof wish === 'string' ? { action: wish } : wish;
      return send({ kind: 'request', id, target: nodeName(target), ...order }, ms);
    },
    answer: (call, code, ms, output = '') =>
      send({ kind: 'device-result', call: callId(call), code, output, timedOut: false }, ms),
    tick: (ms) => send({ kind: 'tick' }, ms),
    respond: (fromMs, toMs) => {
      const said: string[] = [];
      const limit = loopLimit('responding to queries');
      for (let ms = fromMs; ms <= toMs; ms = Math.max(ms, fencerDeadline(state) ?? Infinity)) {
        limit();
        said.push(...send({ kind: 'tick' }, ms));
        for (const call of queries)
          said.push(
            ...send({ kind: 'device-result', call, code: ON, output: '', timedOut: false }, ms),
          );
        queries.clear();
      }
      return said.filter((line) => !/^run \S+ status /.test(line));
    },
    due: () => fencerDeadline(state),
    view: () => fencerActivity(state).map(({ target, doing }) => `${target}: ${doing}`),
  };
}

/** Formats an effect as short text, such as `run pdu off hatwo(2) #1`. */
function say(effect: FencerEffect): string | readonly string[] {
  switch (effect.kind) {
    case 'run-device': {
      const { device: id, action, target, plug } = effect.run;
      return `run ${id} ${action} ${target}${plug === target ? '' : `(${plug})`} #${effect.call}`;
    }
    case 'kill-device':
      return `kill #${effect.call}`;
    case 'fenced': {
      const by = effect.devices.join('+');
      return `fenced ${effect.target} (${effect.action}) by ${by} after ${effect.tookMs} for ${effect.ids.join(',')}`;
    }
    case 'fence-failed':
      return `failed ${effect.target} (${effect.action}) for ${effect.ids.join(',')}: ${effect.reason}`;
    case 'fence-withdrawn':
      return `withdrawn ${effect.target} for ${effect.ids.join(',')}`;
    case 'device-responds':
      return `${effect.device} responds`;
    case 'persist-power-on':
    case 'fence-progress':
      return [];
    case 'drilled':
      return `drilled ${effect.device} for ${effect.target}: ${effect.isGood ? 'good' : 'bad'}, ${effect.words}, ${effect.tookMs} ms`;
    case 'note':
      return `${effect.severity}: ${effect.text}`;
  }
}
