/** A power switch with one outlet, whose response to each action an exercise can set. */
import type { FenceAgentRun } from '@holdfast/fencing';
import type { ModelReply, World } from '@holdfast/world';
import type { Values } from '../elements.ts';

export const SUCCEEDS: ModelReply = { code: 0, output: '' };
export const FAILS: ModelReply = { code: 1, output: 'the device reports an error' };
export const DENIES: ModelReply = { code: 1, output: 'login denied' };
export const HANGS: ModelReply = { ...FAILS, afterMs: 3_600_000 };

type Call = FenceAgentRun & { readonly caller: string; readonly at: number };

export class ScriptedDevice {
  readonly id: string;
  agent = 'fence_scripted';
  parameters: Values = {};
  /** Fixed responses, by action. Such an action switches nothing. */
  replies: Readonly<Record<string, ModelReply>> = {};
  replyMs = 100;
  /** The time from an "off" until the relay opens. The response does not wait for the relay. */
  relayMs = 0;
  isOn = true;
  readonly #calls: Call[] = [];
  readonly #world: World;
  readonly #onSwitched: () => void;

  constructor(world: World, id: string, onSwitched: () => void) {
    this.id = id;
    this.#world = world;
    this.#onSwitched = onSwitched;
    world.devices.models.set(id, (caller, run) => {
      if (run.isPowerQuery !== true) this.#calls.push({ ...run, caller, at: world.now() });
      return { afterMs: this.replyMs, ...(this.replies[run.action] ?? this.#execute(run)) };
    });
  }

  calls(action: string): readonly Call[] {
    return this.#calls.filter((call) => call.action === action);
  }

  count(action: string): number {
    return this.calls(action).length;
  }

  switch(isOn: boolean): void {
    this.isOn = isOn;
    this.#onSwitched();
  }

  #execute({ action }: FenceAgentRun): ModelReply {
    if (action === 'status') return { code: this.isOn ? 0 : 2, output: '' };
    if (action === 'on') this.switch(true);
    if (action === 'off')
      this.#world.queue.after(this.relayMs, () => {
        this.switch(false);
      });
    return SUCCEEDS;
  }
}

export const SCRIPTED_DEVICE_PREFIX = 'x-switch-';
