/** Checks that a host that has left cleanly keeps its power state until the technician brings it back. */
import { clusterOption, everyElement } from '@holdfast/cib';
import type { Daemon, Host, World } from '@holdfast/world';

type Departure = {
  /** The nodes that saw the host leave. No other node can be expected to spare it. */
  readonly witnesses: Set<string>;
  /** Whether every other node saw it leave, none has failed since, and each that restarted has found a majority. */
  isUndisputed: boolean;
  /** Whether the host gets time to return. It does in a pair, until an administrator ends the wait. */
  isAwaited: boolean;
  /** The daemon that last tried to switch the host. */
  switchedBy?: Daemon | undefined;
};

/** Returns true if the configuration of `observer` has the host in `standby` or `maintenance`. */
export function isNodeInState({ daemon }: Host, host: Host, state: string): boolean {
  if (daemon === undefined) return false;
  return [...everyElement(daemon.node.controller.store.root)]
    .filter(({ name, attributes }) => name === 'node' && attributes['uname'] === host.name)
    .flatMap((node) => [...everyElement(node)])
    .some(({ attributes }) => attributes['name'] === state && attributes['value'] === 'on');
}

export class TakenOutChecker {
  readonly #world: World;
  readonly #departures = new Map<string, Departure>();

  constructor(world: World) {
    this.#world = world;
    world.on('daemon-started', ({ node }) => {
      this.#departures.delete(node);
      const running = world.hosts.filter(({ daemon }) => daemon !== undefined);
      // With an arbitrator, the lists that are stored across a reboot do not count (decision 10).
      const hasArbitrator = world.host(node).daemon?.node.qdevice !== undefined;
      if (hasArbitrator || 2 * running.length <= world.hosts.length) this.onFault();
    });
    world.on('replaced', ({ node }) => {
      for (const { witnesses } of this.#departures.values()) witnesses.delete(node);
    });
    world.on('requested', ({ request }) => {
      if (request.kind !== 'unblock') return;
      this.onFault();
      for (const departure of this.#departures.values()) departure.isAwaited = false;
    });
    world.on('effect', ({ node, effect }) => {
      if (effect.kind !== 'run-device' || !['off', 'on', 'reboot'].includes(effect.run.action))
        return;
      const departure = this.#departures.get(effect.run.target);
      if (departure !== undefined) departure.switchedBy = world.host(node).daemon;
    });
    world.on('stepped', ({ node, machine }) => {
      for (const [name, { isUndisputed }] of this.#departures)
        if (
          isUndisputed &&
          machine.controller.replica.fences.some(
            ({ target, state }) => target === name && state === 'pending',
          )
        )
          world.report(
            'departure-forgotten',
            `${node} wants ${name} fenced, although it left cleanly and no node has failed since`,
          );
    });
    world.on('powered-on', ({ node }) => {
      this.#onSwitched(node, () => 'left cleanly and was off');
    });
    world.on('powered-off', ({ node, cause }) => {
      if (cause !== 'supply') this.onFault();
      this.#onSwitched(node, (daemon) =>
        cause === 'fence' ? this.#objectionToCut(daemon, node) : undefined,
      );
    });
  }

  onDeparture({ name }: Host, witnesses: readonly Host[]): void {
    this.#departures.set(name, {
      witnesses: new Set(witnesses.map((each) => each.name)),
      isAwaited: this.#world.hosts.length === 2,
      isUndisputed: witnesses.length === this.#world.hosts.length - 1,
    });
  }

  has({ name }: Host): boolean {
    return this.#departures.has(name);
  }

  onReturn({ name }: Host): void {
    this.#departures.delete(name);
  }

  /** After a fault, the witness rule may require that the absent nodes are fenced. */
  onFault(): void {
    for (const departure of this.#departures.values()) departure.isUndisputed = false;
  }

  #onSwitched(node: string, objection: (daemon: Daemon) => string | undefined): void {
    const { switchedBy: daemon, witnesses } = this.#departures.get(node) ?? {};
    const why =
      daemon && witnesses?.has(daemon.machine.name) === true ? objection(daemon) : undefined;
    const isOn = this.#world.host(node).isPowered();
    this.#departures.delete(node);
    if (why !== undefined)
      this.#world.report(
        'power-state',
        `${daemon?.machine.name} switches ${isOn ? 'on' : 'off'} ${node}, which ${why}`,
      );
  }

  #objectionToCut(daemon: Daemon, node: string): string | undefined {
    const world = this.#world;
    if (isNodeInState(world.host(daemon.machine.name), world.host(node), 'maintenance'))
      return 'is in maintenance';
    if (this.#departures.get(node)?.isAwaited !== true) return undefined;
    const { configuration } = daemon.node.controller.store;
    const share = clusterOption(configuration, 'resume-policy') === 'always' ? 0.5 : 1;
    const waitedMs = world.now() - daemon.startedAt;
    return waitedMs < share * clusterOption(configuration, 'resume-delay')
      ? `left cleanly and had only ${waitedMs} ms to return`
      : undefined;
  }
}
