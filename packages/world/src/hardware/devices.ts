/** Simulates the PDUs and BMCs that fence agents talk to. Each has its own speed and its own faults. */
import { nodeName, type Prng } from '@holdfast/base';
import { type FenceAgentRun, splitPlugs } from '@holdfast/fencing';
import type { Context } from '../core/context.ts';
import { drawFrom } from '../core/random.ts';
import type { Range } from '../spec.ts';
import type { Plug } from '../wiring.ts';
import type { Hardware } from './hardware.ts';
import type { Network } from './network.ts';

export type DeviceBehavior = {
  /** Time from the request until the device acts. */
  readonly workMs: Range;
  /** Time from the action until the agent has the response. */
  readonly replyMs: Range;
  /** Additional time that a relay needs. It switches even if the agent has been killed meanwhile. */
  readonly relayMs?: number;
  /** Requests per thousand that the device accepts and then ignores, so that the agent hangs. */
  readonly ignoredPerMille: number;
  /** Requests per thousand that are executed but get no response. */
  readonly unansweredPerMille: number;
  /**
   * A `lying` device reports success without switching anything, but its status queries are correct. A `broken` device
   * does the same, and its status queries fail.
   */
  readonly result: 'correct' | 'lying' | 'broken' | 'failing';
};

const GOOD: DeviceBehavior = {
  workMs: [20, 600],
  replyMs: [1, 50],
  ignoredPerMille: 0,
  unansweredPerMille: 0,
  result: 'correct',
};

export const DEVICE_BEHAVIORS = {
  good: GOOD,
  slow: { ...GOOD, workMs: [2000, 12_000], replyMs: [500, 3000] },
  silent: { ...GOOD, ignoredPerMille: 1000 },
  unreliable: { ...GOOD, ignoredPerMille: 300, unansweredPerMille: 500 },
  lying: { ...GOOD, result: 'lying' },
  broken: { ...GOOD, result: 'broken' },
  failing: { ...GOOD, result: 'failing' },
} as const satisfies Record<string, DeviceBehavior>;

export type DeviceBehaviorName = keyof typeof DEVICE_BEHAVIORS;

export type DeviceReply = { readonly code: number; readonly output: string };

/** A model responds after `afterMs`, or by default at once. */
export type ModelReply = DeviceReply & { readonly afterMs?: number };

/** A running fence agent. */
export type DeviceCaller = {
  readonly node: string;
  readonly reply: (reply: DeviceReply) => void;
  /** Called if the request or its response is lost because the device is unreachable. */
  readonly onLost: () => void;
};

type Controller = {
  behavior: DeviceBehavior;
  readonly random: Prng;
  /** Power queries have their own stream, so that their number does not affect the timing of fencing. */
  readonly queryRandom: Prng;
  /** The end of the last restart. A restart does not affect the outlets. */
  startedAt: number;
  /** Until this time, the device reports every plug as off. */
  misreportsUntil: number;
};

const STATUS_CODES = { on: 0, off: 2 };
const RELAY_STATES: Readonly<Record<string, readonly boolean[]>> = {
  off: [false],
  on: [true],
  reboot: [false, true],
};
const LOAD_WATTS = 200;
const SUCCESS: DeviceReply = { code: 0, output: '' };

export class FenceDevices {
  /** Models of the devices that are not part of the wiring, such as a storage fabric, by resource ID. */
  readonly models = new Map<string, (caller: string, run: FenceAgentRun) => ModelReply>();
  /** The devices whose resources fail to start, whether or not the device responds. */
  readonly failingResources = new Set<string>();
  /** The nodes that draw too little for a meter, which then shows 0 W. */
  readonly idleNodes = new Set<string>();
  /** The PDUs and BMCs that report every plug as off to power queries, but not to the fencer. */
  readonly misleading = new Set<string>();
  readonly #context: Context;
  readonly #hardware: Hardware;
  readonly #network: Network;
  readonly #controllers = new Map<string, Controller>();
  #pendingOffs = 0;

  constructor(context: Context, hardware: Hardware, network: Network) {
    this.#context = context;
    this.#hardware = hardware;
    this.#network = network;
  }

  /** Changes the behavior of a PDU or BMC. */
  setBehavior(controller: string, behavior: DeviceBehaviorName | DeviceBehavior): void {
    const chosen = typeof behavior === 'string' ? DEVICE_BEHAVIORS[behavior] : behavior;
    this.#controller(controller).behavior = chosen;
  }

  /** Restarts a PDU or BMC. It is unreachable for `downMs`, and then reports every plug as off for `wrongMs`. */
  restart(controller: string, downMs: number, wrongMs: number): void {
    this.#controller(controller).startedAt = this.#context.now() + downMs;
    this.misreport(controller, downMs + wrongMs);
  }

  /** Makes a PDU or BMC report every plug as off, whatever its true state. */
  misreport(controller: string, lengthMs: number): void {
    this.#controller(controller).misreportsUntil = this.#context.now() + lengthMs;
  }

  heal(): void {
    this.failingResources.clear();
    this.misleading.clear();
    for (const controller of this.#controllers.values())
      Object.assign(controller, { behavior: GOOD, misreportsUntil: 0 });
  }

  /** Returns true if the start or monitor of the device's resource succeeds on the node. */
  isUsable(caller: string, device: string): boolean {
    if (this.failingResources.has(device)) return false;
    return this.#plugsOf(device).every(({ controller }) => {
      const { result, ignoredPerMille } = this.#controller(controller).behavior;
      return (
        this.#isReachable(caller, controller) && result !== 'failing' && ignoredPerMille < 1000
      );
    });
  }

  /** Returns true if a device has accepted a command that cuts power, and has not executed it yet. */
  hasPendingOff(): boolean {
    return this.#pendingOffs > 0;
  }

  /** Returns the nodes whose power the run affects. */
  victimsOf(run: FenceAgentRun): readonly string[] {
    return this.#plugsUsedBy(run).flatMap(({ switches }) =>
      this.#hardware.nodesPoweredBy(switches),
    );
  }

  /** Sends one request. If the device hangs, the caller is never notified. */
  run({ node: caller, reply, onLost }: DeviceCaller, run: FenceAgentRun): void {
    const { queue } = this.#context;
    const name = (this.#plugsUsedBy(run)[0] ?? this.#plugsOf(run.device)[0])?.controller;
    if (name === undefined) {
      queue.after(1, () => {
        this.#runModel(caller, run, reply);
      });
      return;
    }
    const controller = this.#controller(name);
    const { behavior } = controller;
    const random = run.isPowerQuery === true ? controller.queryRandom : controller.random;
    if (!this.#isReachable(caller, name)) {
      onLost();
      return;
    }
    if (random.chance(behavior.ignoredPerMille, 1000)) return;
    const relayMs = run.action in RELAY_STATES ? (behavior.relayMs ?? 0) : 0;
    const cutsPower = RELAY_STATES[run.action]?.includes(false) === true;
    if (cutsPower) this.#pendingOffs += 1;
    queue.after(drawFrom(random, behavior.workMs) + relayMs, () => {
      if (cutsPower) this.#pendingOffs -= 1;
      const result = this.#hardware.isWorking(name) ? this.#execute(run, behavior) : undefined;
      if (result === undefined || !this.#isReachable(caller, name)) {
        onLost();
        return;
      }
      if (random.chance(behavior.unansweredPerMille, 1000)) return;
      queue.after(drawFrom(random, behavior.replyMs), () => {
        reply(result);
      });
    });
  }

  #runModel(caller: string, run: FenceAgentRun, reply: DeviceCaller['reply']): void {
    const result = this.models.get(run.device)?.(caller, run) ?? {
      code: 1,
      output: `${run.device} is not connected to anything`,
    };
    if (result.afterMs === undefined) reply(result);
    else
      this.#context.queue.after(result.afterMs, () => {
        reply(result);
      });
  }

  #execute(run: FenceAgentRun, { result }: DeviceBehavior): DeviceReply {
    const isFailing = result === 'failing' || (result === 'broken' && run.action === 'status');
    if (isFailing) return { code: 1, output: 'the device reports an error' };
    if (run.action === 'monitor') return SUCCESS;
    if (run.action === 'list') {
      const plugs = this.#plugsOf(run.device).flatMap(({ plug }) => plug ?? []);
      return { code: 0, output: plugs.join('\n') };
    }
    const switched = this.#plugsUsedBy(run).map(({ switches }) => switches);
    if (switched.length === 0) return { code: 1, output: `there is no outlet ${run.plug}` };
    if (run.action === 'status') return this.#status(run);
    const states = RELAY_STATES[run.action];
    if (states === undefined) return { code: 1, output: `unknown action ${run.action}` };
    if (result === 'correct')
      for (const isOn of states) for (const name of switched) this.#hardware.switch(name, isOn);
    return SUCCESS;
  }

  #status(run: FenceAgentRun): DeviceReply {
    const plugs = this.#plugsUsedBy(run);
    const isQuery = run.isPowerQuery === true;
    const isOn = plugs.some(
      ({ switches, controller }) =>
        this.#hardware.isSwitchedOn(switches) &&
        !(isQuery && this.misleading.has(controller)) &&
        this.#context.now() >= this.#controller(controller).misreportsUntil,
    );
    for (const node of isOn || isQuery ? [] : this.victimsOf(run))
      if (!this.#hardware.isWorking(node))
        this.#context.emit('confirmed-off', { node: nodeName(node), at: this.#context.now() });
    const lines = [`Status: ${isOn ? 'ON' : 'OFF'}`, ...(isQuery ? this.#details(plugs) : [])];
    return { code: isOn ? STATUS_CODES.on : STATUS_CODES.off, output: lines.join('\n') };
  }

  /** Returns the uptime and the meter readings of a PDU. A BMC reports neither. */
  #details(plugs: readonly Plug[]): readonly string[] {
    const hardware = this.#hardware;
    const pdu = hardware.wiring.elements.find(
      ({ name, kind }) => kind === 'pdu' && name === plugs[0]?.controller,
    );
    if (pdu === undefined) return [];
    const uptimeMs = Math.min(
      hardware.unchangedForMs(pdu.name),
      this.#context.now() - this.#controller(pdu.name).startedAt,
    );
    const watts = plugs.flatMap(({ switches, meterLagMs }) => {
      if (meterLagMs === undefined) return [];
      const isLoaded = (node: string): boolean =>
        !this.idleNodes.has(node) &&
        (hardware.isWorking(node) || hardware.unchangedForMs(node) < meterLagMs);
      return hardware.isWorking(switches) && hardware.nodesPoweredBy(switches).some(isLoaded)
        ? LOAD_WATTS
        : 0;
    });
    return [
      `Uptime: ${Math.floor(uptimeMs)} ms`,
      ...(watts.length === plugs.length ? [`Watts: ${watts.join()}`] : []),
    ];
  }

  #isReachable(caller: string, controller: string): boolean {
    const isUp =
      this.#hardware.isWorking(controller) &&
      this.#context.now() >= this.#controller(controller).startedAt;
    return isUp && this.#network.isConnected(caller, controller);
  }

  #plugsOf(device: string): readonly Plug[] {
    return this.#hardware.wiring.plugs.filter((plug) => plug.device === device);
  }

  #plugsUsedBy(run: FenceAgentRun): readonly Plug[] {
    const names = splitPlugs(run, run.plug);
    return this.#plugsOf(run.device).filter(
      (each) => each.plug === undefined || names.includes(each.plug),
    );
  }

  #controller(name: string): Controller {
    const found = this.#controllers.get(name) ?? {
      behavior: GOOD,
      random: this.#context.random(`device ${name}`),
      queryRandom: this.#context.random(`queries ${name}`),
      startedAt: 0,
      misreportsUntil: 0,
    };
    this.#controllers.set(name, found);
    return found;
  }
}
