/** Runs the power monitor of haone in virtual time, against devices whose responses the test controls. */
import { instant, nodeId, nodeName } from '@holdfast/base';
import type { FenceAgentRun, FencingConfig } from '@holdfast/fencing';
import { config, device } from '@holdfast/fencing/test/support/device.js';
import {
  adviseFencing,
  powerEvidence,
  type PowerMember,
  powerMonitor,
  powerMonitorDeadline,
  type PowerMonitorEffect,
  type PowerMonitorInput,
  type PowerMonitorState,
  recordsWithVerifiedLevels,
  stepPowerMonitor,
} from '@holdfast/power-monitor';

export type Response = {
  readonly code: number;
  readonly output?: string;
  readonly afterMs?: number;
};

export const ON: Response = { code: 0 };
export const OFF: Response = { code: 2 };
export const HATWO = nodeName('hatwo');
export const PDU = device('pdu', { pcmk_host_map: 'haone:1;hatwo:2;hathree:3' });

export function fencing(...args: Parameters<typeof config>): FencingConfig {
  return { ...config(...args), powerQueries: 'evidence' };
}

export function member(id: number, incarnation = 'first', bootId = 'first'): PowerMember {
  return {
    id: nodeId(id),
    name: nodeName(['haone', 'hatwo', 'hathree', 'hafour'][id - 1] ?? ''),
    incarnation,
    bootId,
  };
}

type Options = {
  readonly config?: FencingConfig;
  readonly isDrilled?: boolean;
  readonly stored?: string;
  readonly nodes?: number;
};

export class Monitor {
  readonly state: PowerMonitorState;
  readonly effects: PowerMonitorEffect[] = [];
  readonly queries: FenceAgentRun[] = [];
  /** Responses by `DEVICE NODE`. The default is "on", and null means that there is no response. */
  readonly responses = new Map<string, Response | null | (() => Response)>();
  now = 0;
  #results: { readonly at: number; readonly input: PowerMonitorInput }[] = [];
  #silences = 0;

  constructor({
    config: settings = fencing([PDU]),
    isDrilled = true,
    stored,
    nodes = 2,
  }: Options = {}) {
    const members = Array.from({ length: nodes }, (_, index) => member(index + 1));
    const drilled = isDrilled ? members.map(({ name }) => name) : [];
    this.state = powerMonitor(
      nodeName('haone'),
      settings,
      stored ?? recordsWithVerifiedLevels(settings, drilled),
    );
    this.send({ kind: 'members', members });
    this.run(100);
  }

  send(input: PowerMonitorInput): void {
    for (const effect of stepPowerMonitor(this.state, input, instant(this.now))) {
      this.effects.push(effect);
      if (effect.kind !== 'run-device') continue;
      this.queries.push(effect.run);
      const set = this.responses.get(`${effect.run.device} ${effect.run.target}`);
      if (set === null) continue;
      const { code, output = '', afterMs = 10 } = typeof set === 'function' ? set() : (set ?? ON);
      this.#results.push({
        at: this.now + afterMs,
        input: { kind: 'device-result', call: effect.call, code, output },
      });
    }
  }

  run(lengthMs: number): void {
    const end = this.now + lengthMs;
    for (;;) {
      const next = Math.min(
        powerMonitorDeadline(this.state) ?? Infinity,
        ...this.#results.map(({ at }) => at),
      );
      if (next > end) break;
      this.now = next;
      const result = this.#results.find(({ at }) => at === next);
      this.#results = this.#results.filter((each) => each !== result);
      this.send(result?.input ?? { kind: 'tick' });
    }
    this.now = end;
  }

  /** Lets a peer stop sending now. The silence is reported 350 ms later. */
  fallSilent(id = 2): void {
    this.run(350);
    this.#silences += 1;
    this.send({ kind: 'silent', peer: nodeId(id), silence: this.#silences, silentMs: 350 });
  }

  /** Lets hatwo stop sending while the devices give this response, and runs for a second. */
  lose(response: Response | null = OFF, devices = ['pdu']): void {
    for (const id of devices) this.responses.set(`${id} hatwo`, response);
    this.fallSilent();
    this.run(1000);
  }

  /** Returns what the monitor has concluded: `excluded`, `evidence`, or the reason why there is no evidence. */
  verdict(): string {
    if (this.effects.some(({ kind }) => kind === 'exclude-peer')) return 'excluded';
    if (powerEvidence(this.state, HATWO, instant(this.now)) !== undefined) return 'evidence';
    if (!this.state.silences.has(nodeId(2))) return 'not silent';
    return this.advice().notes[0]?.text.replace(/^.*?: /, '') ?? 'expired';
  }

  advice(): ReturnType<typeof adviseFencing> {
    return adviseFencing(this.state, HATWO, instant(this.now));
  }

  notes(event: string): string[] {
    return this.effects.flatMap((effect) =>
      effect.kind === 'note' && effect.event === event ? effect.text : [],
    );
  }

  stored(): string {
    return this.effects.findLast((effect) => effect.kind === 'persist-power-records')?.text ?? '';
  }
}
