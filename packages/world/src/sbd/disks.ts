/** Simulates the shared disks of SBD. A node can use a disk while the disk works and is connected to the node. */
import type { Milliseconds } from '@holdfast/base';
import type { SbdDiskId } from '@holdfast/fencing';
import type { WatchdogSlotState } from '@holdfast/watchdog';
import type { Hardware } from '../hardware/hardware.ts';
import type { Network } from '../hardware/network.ts';
import type { HostSpec } from '../spec.ts';

export type SlotMessage = Omit<WatchdogSlotState & { kind: 'read' }, 'kind'>;

/** The slots of one disk, by node name. */
export type Slots = Map<string, SlotMessage>;

/** The timeouts in the header of every disk. */
export type DiskHeader = { readonly watchdogMs: Milliseconds; readonly msgwaitMs: Milliseconds };

/** The interval at which a node reads its slots, as `holdfast sbd create` sets it. */
export const LOOP_MS = 1000;

export function isFencingMessage(message: SlotMessage | undefined): boolean {
  return message?.word === 'reset' || message?.word === 'off' || message?.word === 'crashdump';
}

export class SharedDisks {
  /** Undefined if no host has disks in its specification. */
  readonly header: DiskHeader | undefined;
  readonly #hardware: Hardware;
  readonly #network: Network;
  /** The wiring element of each path. A path that no host lists is taken as the name of an element. */
  readonly #elements: ReadonlyMap<string, string>;
  readonly #slots: ReadonlyMap<string, Slots>;

  constructor(hardware: Hardware, network: Network, hosts: readonly HostSpec[]) {
    const { watchdogMs, sbd } = hosts.find((host) => host.sbd !== undefined) ?? {};
    const disks = hardware.wiring.elements.filter(({ kind }) => kind === 'disk');
    this.header = watchdogMs && sbd && { watchdogMs, msgwaitMs: sbd.msgwaitMs };
    this.#hardware = hardware;
    this.#network = network;
    this.#elements = new Map(
      hosts.flatMap((host) => host.sbd?.disks ?? []).map(({ path, element }) => [path, element]),
    );
    this.#slots = new Map(disks.map(({ name }) => [name, new Map()]));
  }

  /** Returns the slots of a disk, or undefined if the node cannot access that disk. */
  open(node: string, path: string): Slots | undefined {
    const element = this.#elementOf(path);
    const isUsable = this.#hardware.isWorking(element) && this.#network.isConnected(node, element);
    return isUsable ? this.#slots.get(element) : undefined;
  }

  /** Reads the UUID of a disk. The name of the wiring element serves as the UUID. */
  identify(node: string, path: string): SbdDiskId {
    return { path, uuid: this.open(node, path) === undefined ? null : this.#elementOf(path) };
  }

  #elementOf(path: string): string {
    return this.#elements.get(path) ?? path;
  }
}
