/** Arms and drills the watchdogs of running members. A request that fails rejects with a message for the user. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow, type NodeName, nodeName, type Result } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { effectiveFenceAction, fencePlanFor, isPowerSwitch } from '@holdfast/fencing';
import type { RpcFault } from '@holdfast/ipc';
import {
  type NodeInput,
  type NodeMachine,
  readNodeLossFacts,
  watchdogDrillInput,
} from '@holdfast/node';
import { pathsUnder } from '../config/paths.ts';
import {
  type MemberReportPublisher,
  publishMemberReport,
  readMemberReport,
} from '../members/reports.ts';
import { armWatchdog, type Guarded, type WatchdogGuard } from '../node/watchdog.ts';
import { bootId } from '../process/boot-id.ts';
import type { DaemonLog } from '../process/log.ts';
import { type DrilledWatchdog, runWatchdogDrill } from './drill.ts';
import {
  HAS_SHARED_DISK,
  planWatchdogSetup,
  requireSameDevice,
  storeWatchdogSetup,
  type WatchdogSetup,
} from './host-setup.ts';

type ArmCall = { readonly kind: 'arm'; readonly device: string | undefined; readonly dry: boolean };

export type WatchdogCall =
  | ArmCall
  | { readonly kind: 'starve' | 'read' }
  | { readonly kind: 'drill'; readonly target: NodeName; readonly limitMs: number };

type Driver = MemberReportPublisher & {
  readonly parts: Guarded & {
    readonly root: string;
    readonly log: DaemonLog;
    guard: WatchdogGuard | undefined;
  };
  readonly nodeInput: (input: NodeInput) => void;
  readonly diagnostics: {
    readonly call: (
      request: { readonly method: 'watchdog'; readonly params: WatchdogCall },
      node: NodeName,
      timeoutMs: number,
    ) => Promise<Result<unknown, RpcFault>>;
  };
};

const SETTLE_MS_MAX = 10_000;
const RESPONSE_MS_MAX = { arm: 25_000, starve: 5000, read: 2000 };

/** Identifies a member's watchdog and timeout. The result is empty if it has none. */
export function reportedWatchdog(node: NodeMachine, member: string): string {
  return readMemberReport(node, 'watchdog', member)?.settings ?? '';
}

/** Returns the reason why the member's watchdog cannot be drilled now, or undefined if it can. */
export function watchdogDrillObstacle(node: NodeMachine, target: string): string | undefined {
  const members = readNodeLossFacts(node)?.members ?? [];
  const member = members.find(({ name }) => name === target);
  if (member === undefined) return `${target} is not a member; start it first`;
  if (member.watchdogWaitMs === undefined)
    return `the cluster cannot rely on the watchdog of ${target}; run crm cluster init watchdog`;
  if (members.length < 2 || !member.keepsQuorum)
    return `the cluster would lose quorum without ${target}; start the other nodes and the arbitrator first`;
  return isLeftOff(node, member.name)
    ? `the fencing that follows the reset would leave ${target} off; set stonith-action and pcmk_reboot_action to reboot for the drill`
    : undefined;
}

/** Returns the ID of the last fencing operation that was not a reaction to the node's silence. */
function lastFenceOfMember({ controller }: NodeMachine, node: NodeName): string | undefined {
  return controller.replica.fences.findLast(
    ({ target, byHand, failure }) => target === node && (byHand || failure !== undefined),
  )?.id;
}

function isLeftOff({ controller, fencer }: NodeMachine, target: NodeName): boolean {
  const isReboot = clusterOption(controller.store.configuration, 'stonith-action') === 'reboot';
  const action = isReboot ? 'reboot' : 'off';
  return fencePlanFor(fencer.config, { target, action })
    .flat()
    .some((device) => isPowerSwitch(device) && effectiveFenceAction(device, action) === 'off');
}

export class WatchdogService {
  readonly #driver: Driver;
  #isBusy = false;
  #reported: { readonly view?: string; readonly guard?: WatchdogGuard | undefined } = {};

  constructor(driver: Driver) {
    this.#driver = driver;
  }

  /** Call this after each input to the node. */
  update(): void {
    const { node, guard, confFile } = this.#driver.parts;
    const { view, safeMode } = node.controller;
    if (view.kind !== 'agreed' || safeMode.own !== undefined) return;
    if (view.id === this.#reported.view && guard === this.#reported.guard) return;
    this.#reported = { view: view.id, guard };
    const settings = guard?.identity ?? '';
    if (settings !== reportedWatchdog(node, confFile.configured.self.name))
      void publishMemberReport(this.#driver, 'watchdog', guard ? { settings } : null);
  }

  arm(member: string, request: Omit<ArmCall, 'kind'>): Promise<string> {
    return this.#call(nodeName(member), { ...request, kind: 'arm' }) as Promise<string>;
  }

  /** Resolves when the target has been reset and has rejoined, which may take `limitMs`. */
  async drill(target: NodeName, limitMs: number): Promise<string> {
    const { node, confFile } = this.#driver.parts;
    // A node that has just rejoined needs a moment for its vote and its promise.
    for (const until = monotonicNow() + SETTLE_MS_MAX; ;) {
      const obstacle = watchdogDrillObstacle(node, target);
      if (obstacle === undefined) break;
      if (monotonicNow() >= until) throw new Error(obstacle);
      await sleep(250);
    }
    const peer = readNodeLossFacts(node)?.members.find(({ name }) => name !== target);
    if (target === confFile.configured.self.name && peer !== undefined)
      return this.#call(peer.name, { kind: 'drill', target, limitMs }) as Promise<string>;
    const drivers = {
      call: (kind: 'starve' | 'read') => this.#call(target, { kind }) as Promise<DrilledWatchdog>,
      now: monotonicNow,
      sleep: (ms: number) => sleep(ms, undefined, { ref: false }),
    };
    const earlier = lastFenceOfMember(node, target);
    const verdict = await this.#exclusively(() => runWatchdogDrill(drivers, target, limitMs));
    if (verdict.isGood && lastFenceOfMember(node, target) !== earlier)
      throw new Error(`${target} was fenced for another reason during the drill; repeat the drill`);
    this.#driver.nodeInput(watchdogDrillInput(this.#driver.parts.node, { ...verdict, target }));
    if (verdict.isGood) return verdict.words;
    throw new Error(`${verdict.words}; the cluster does not rely on it until a drill passes`);
  }

  async serve(call: WatchdogCall): Promise<unknown> {
    switch (call.kind) {
      case 'arm':
        return this.#exclusively(() => this.#armHere(call));
      case 'drill':
        return this.drill(call.target, call.limitMs);
      case 'starve':
        this.#requireIdle();
        this.#driver.parts.guard?.starve();
        return this.#read();
      case 'read':
        return this.#read();
    }
  }

  async #call(member: NodeName, params: WatchdogCall): Promise<unknown> {
    const limitMs = params.kind === 'drill' ? params.limitMs : RESPONSE_MS_MAX[params.kind];
    const request = { method: 'watchdog', params } as const;
    const response = await this.#driver.diagnostics.call(request, member, limitMs);
    if (response.ok) return response.value;
    throw new Error(response.fault.message);
  }

  /** Two nodes that drilled each other would both be reset. */
  #requireIdle(): void {
    if (this.#isBusy || this.#driver.parts.guard?.isStarving === true)
      throw new Error('a watchdog is being armed or drilled; wait until that has ended');
  }

  async #exclusively<Value>(work: () => Promise<Value>): Promise<Value> {
    this.#requireIdle();
    this.#isBusy = true;
    return work().finally(() => (this.#isBusy = false));
  }

  #read(): DrilledWatchdog {
    const { guard, node } = this.#driver.parts;
    if (guard === undefined) throw new Error('the watchdog is not armed');
    const { name, timeoutMs, identity: settings, isStarving } = guard;
    const { incarnation } = node.config;
    const boot = guard.settings.device.kind === 'stand-in' ? incarnation : bootId();
    return {
      name,
      timeoutMs,
      settings,
      boot,
      incarnation,
      isStarving,
      isLeaving: node.controller.leavingSince !== undefined,
    };
  }

  async #armHere({ device, dry }: ArmCall): Promise<string> {
    const { root, guard } = this.#driver.parts;
    const paths = pathsUnder(root, undefined);
    if (guard !== undefined) {
      if (guard.promisedMs === undefined) throw new Error(HAS_SHARED_DISK);
      requireSameDevice(paths, guard.settings, device);
      return `${guard.name} is already armed`;
    }
    const setup = planWatchdogSetup(paths, device);
    return dry ? 'a watchdog is available' : `armed ${(await this.#open(setup)).name}`;
  }

  /** Until `begin` is called, the keeper feeds the watchdog by itself, and disarms it if the daemon exits. */
  async #open(setup: WatchdogSetup): Promise<WatchdogGuard> {
    const { parts } = this.#driver;
    const { node, log, confFile } = parts;
    const paths = pathsUnder(parts.root, undefined);
    const opened = await armWatchdog(setup.settings, {
      paths,
      log,
      node: confFile.configured.self.name,
      conf: confFile.running,
      configuration: node.controller.store.configuration,
      onLeave: () => void this.#driver.request({ kind: 'stop' }),
    });
    if (!opened.ok) throw new Error(opened.fault.sentences.join('; '));
    const guard = opened.value;
    try {
      await storeWatchdogSetup(paths, setup, guard.name);
      if (node.controller.leavingSince !== undefined) throw new Error('the node is shutting down');
    } catch (cause) {
      await guard.disarm();
      throw cause;
    }
    parts.guard = guard;
    guard.begin(parts);
    this.#driver.nodeInput({ kind: 'watchdog-armed', timeoutMs: guard.timeoutMs });
    return guard;
  }
}
