/** A test harness for the fencer that takes inputs from the test and formats effects as text. */
import { callId, type Instant, instant, nodeName } from '@holdfast/base';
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
import type { FenceAction, FenceOrder, FencingConfig } from '@holdfast/fencing';

export { config, device, level } from '@holdfast/fencing/test/support/device.js';

export const ON = 0;
export const OFF = 2;
export const DONE = 0;
export const FAILED = 1;

/** The content of a request: an action, optionally with further options. */
export type Wish = FenceAction | Omit<FenceOrder, 'target'>;

export type Bench = {
  readonly state: FencerState;
  readonly send: (input: FencerInput, ms: number) => string[];
  readonly ask: (id: string, target: string, wish: Wish, ms: number) => string[];
  /** Delivers the result of a device call. `code` is the exit code of the fence agent. */
  readonly answer: (call: number, code: number, ms: number, output?: string) => string[];
  readonly tick: (ms: number) => string[];
  readonly due: () => Instant | undefined;
  readonly view: () => string[];
};

export function bench(setup: FencingConfig, seed = 1): Bench {
  const state = fencer(setup, seed);
  const send = (input: FencerInput, ms: number): string[] => {
    const effects = stepFencer(state, input, instant(ms));
    checkFencerInvariants(state);
    return effects.flatMap(say);
  };
  return {
    state,
    send,
    ask: (id, target, wish, ms) => {
      const order = typeof wish === 'string' ? { action: wish } : wish;
      return send({ kind: 'request', id, target: nodeName(target), ...order }, ms);
    },
    answer: (call, code, ms, output = '') =>
      send({ kind: 'device-result', call: callId(call), code, output, timedOut: false }, ms),
    tick: (ms) => send({ kind: 'tick' }, ms),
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
      const by = effect.by === 'human' ? 'a human' : effect.devices.join('+');
      return `fenced ${effect.target} (${effect.action}) by ${by} after ${effect.tookMs} for ${effect.ids.join(',')}`;
    }
    case 'fence-failed':
      return `failed ${effect.target} (${effect.action}) for ${effect.ids.join(',')}: ${effect.reason}`;
    case 'fence-withdrawn':
      return `withdrawn ${effect.target} for ${effect.ids.join(',')}`;
    case 'fence-progress':
      return [];
    case 'drilled':
      return `drilled ${effect.device} for ${effect.target}: ${effect.isGood ? 'good' : 'bad'}, ${effect.words}, ${effect.tookMs} ms`;
    case 'note':
      return `${effect.severity}: ${effect.text}`;
  }
}
