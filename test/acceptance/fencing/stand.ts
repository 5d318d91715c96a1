/**
 * A standalone fencer with the real state machine, the real runners, and agents that run as real processes. The
 * executed actions are read from the agents' journal, and their timeouts from the fencer's effects.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CallId, milliseconds, monotonicNow, nodeName } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { OperationResult } from '@holdfast/executor';
import {
  fencerDeadline,
  fencer,
  type FencerEffect,
  type FencerInput,
  stepFencer,
} from '@holdfast/fencer';
import { harness } from '@holdfast/runners/test/support.js';
import { SBIN } from '@holdfast/lab/test/bench.js';
import { FAKE_AGENTS, type Variant } from './fake-agent.ts';
import {
  fenceBudgetMs,
  type FenceAction,
  type FenceDevice,
  type FenceLevel,
  type FenceOrder,
  type FencingConfig,
} from '@holdfast/fencing';

type Parameters = Readonly<Record<string, string>>;

/** Returns a fake device as `crm configure` would define it. By default, it neither retries nor waits. */
export function device(id: string, parameters: Parameters = {}, variant?: Variant): FenceDevice {
  const once = { pcmk_off_retries: '1', pcmk_on_retries: '1', discharge_time: '0' };
  const lists = Object.keys(parameters).some((name) => name.startsWith('pcmk_host_'));
  return {
    id,
    agent: `fence_${variant ?? 'dummy'}`,
    parameters: { id, ...(lists ? {} : { pcmk_host_list: 'n1 n2 n3' }), ...once, ...parameters },
    isUnfencing: variant === 'dummy_auto_unfence',
  };
}

export function bad(id: string, parameters: Parameters = {}, variant?: Variant): FenceDevice {
  return device(id, { mode: 'fail', ...parameters }, variant);
}

export function level(index: number, ...devices: readonly string[]): FenceLevel {
  return { target: nodeName('n3'), index, devices };
}

/**
 * Returns a fencer configuration. `timeoutS` is the request's timeout for each action, called t in the acceptance
 * list.
 */
export function config(
  devices: readonly FenceDevice[],
  levels: readonly FenceLevel[] = [],
  timeoutS = 20,
): FencingConfig {
  return { devices, levels, timeoutMs: milliseconds(timeoutS * 1000) };
}

/** Returns the maximum fencing duration, rounded down to whole seconds as in the acceptance list. */
export function budgetS(setup: FencingConfig, action: FenceAction = 'off', delayMs = 0): number {
  const order = { target: nodeName('n3'), action, delayMs: milliseconds(delayMs) };
  return Math.floor(fenceBudgetMs(setup, order) / 1000);
}

export type Stand = {
  /**
   * Fences the target with an action such as `off`, or with a request that includes a delay. Resolves to `fenced n3
   * by a+b` or `failed: why`.
   */
  readonly fence: (
    target: string,
    wish: FenceAction | Omit<FenceOrder, 'target'>,
  ) => Promise<string>;
  /** Waits until all jobs have finished, including steps such as "on" that run after the response. */
  readonly rest: () => Promise<void>;
  readonly send: (input: FencerInput) => void;
  /** Runs one monitor of the device as a resource. */
  readonly monitor: (device: FenceDevice) => Promise<OperationResult>;
  /** Queries a device for a target's status without switching power. Resolves to `good: …` or `bad: …`. */
  readonly drill: (device: string, target: string) => Promise<string>;
  /** Returns the actions that the agents have received so far, such as `off a`. Queries (status, list) are omitted. */
  readonly ran: () => readonly string[];
  /** Returns all journal lines, such as `off a n3 2`. */
  readonly journal: () => readonly string[];
  /** Returns the agent calls with their timeouts in milliseconds, such as `off a 5000`. */
  readonly timeouts: () => readonly string[];
  readonly notes: () => readonly string[];
  readonly metadata: (agent: string) => Promise<string | undefined>;
  /** Runs an agent directly, outside any fencing operation. */
  readonly run: (agent: string, action: string, parameters: Parameters) => Promise<string>;
  readonly close: () => Promise<void>;
};

/** Starts a fencer. `close` terminates everything that it has started. */
export function stand(setup: FencingConfig): Stand {
  const h = harness({ fence: FAKE_AGENTS, fencePaths: [SBIN] });
  const state = fencer(setup, 1);
  const ends = new Map<string, (words: string) => void>();
  const timeouts: string[] = [];
  const notes: string[] = [];
  const calls = new Map<CallId, CallId>();
  let timer: NodeJS.Timeout | undefined;
  let asked = 0;

  const send = (input: FencerInput): void => {
    for (const effect of stepFencer(state, input, monotonicNow())) perform(effect);
    clearTimeout(timer);
    const due = fencerDeadline(state);
    if (due === undefined) return;
    timer = setTimeout(
      () => {
        send({ kind: 'tick' });
      },
      Math.max(0, Math.ceil(due - monotonicNow())),
    );
  };
  const tell = (ids: readonly string[], words: string): void => {
    for (const id of ids) ends.get(id)?.(words);
  };
  const perform = (effect: FencerEffect): void => {
    switch (effect.kind) {
      case 'run-device': {
        const { action, device: id, timeoutMs } = effect.run;
        timeouts.push(`${action} ${id} ${timeoutMs}`);
        const { call, end } = h.beginFence(effect.run);
        calls.set(effect.call, call);
        void end.then((result) => {
          send({ kind: 'device-result', call: effect.call, ...result });
        });
        return;
      }
      case 'kill-device': {
        const call = calls.get(effect.call);
        if (call !== undefined) h.runners.killFence(call);
        return;
      }
      case 'note':
        notes.push(effect.text);
        return;
      case 'persist-power-on':
        queueMicrotask(() => {
          send({ kind: 'power-on-stored', revision: effect.revision });
        });
        return;
      case 'device-responds':
      case 'fence-progress':
        return;
      case 'drilled':
        ends.get(effect.id)?.(`${effect.isGood ? 'good' : 'bad'}: ${effect.words}`);
        return;
      case 'fenced':
        tell(effect.ids, `fenced ${effect.target} by ${effect.devices.join('+')}`);
        return;
      case 'fence-failed':
        tell(effect.ids, `failed: ${effect.reason}`);
        return;
      case 'fence-withdrawn':
        tell(effect.ids, `withdrawn: ${effect.why}`);
    }
  };
  const ask = (input: (id: string) => FencerInput): Promise<string> => {
    asked += 1;
    const id = `r${asked}`;
    const end = new Promise<string>((resolve) => ends.set(id, resolve));
    send(input(id));
    return end;
  };
  const journal = (): readonly string[] => {
    const path = join(h.root, 'journal');
    return existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
  };
  return {
    send,
    fence: (target, wish) => {
      const order = typeof wish === 'string' ? { action: wish } : wish;
      return ask((id) => ({ kind: 'request', id, target: nodeName(target), ...order }));
    },
    rest: async () => {
      await eventuallyValue(
        'all fencing jobs end',
        () => state,
        ({ jobs, powerOns }) => jobs.size === 0 && powerOns.every(({ run }) => run === undefined),
      );
    },
    drill: (id, target) =>
      ask((ticket) => ({ kind: 'drill', id: ticket, target: nodeName(target), device: id })),
    monitor: ({ agent, parameters }) => h.run(h.op(`stonith:${agent}`, 'start', { parameters })),
    journal,
    ran: () =>
      journal()
        .map((line) => line.split(' ').slice(0, 2).join(' '))
        .filter((line) => !/^(status|list|monitor) /.test(line)),
    timeouts: () => timeouts,
    notes: () => notes,
    metadata: (agent) => h.runners.metadata(`stonith:${agent}`),
    run: async (agent, action, parameters) => {
      const { code, output } = await h.fence({ agent, action, parameters });
      return `${code} ${output.trim()}`.trim();
    },
    close: async () => {
      clearTimeout(timer);
      await h.close();
    },
  };
}

/** Starts a fencer, calls `act`, and always closes the fencer afterwards. */
export async function withStand(
  setup: FencingConfig,
  act: (stand: Stand) => Promise<void>,
): Promise<void> {
  const made = stand(setup);
  try {
    await act(made);
  } finally {
    await made.close();
  }
}
