/**
 * Simulates manual repairs. An operator powers on nodes that were left off and, after the faults are repaired, starts
 * daemons, clears failures and brings all nodes online.
 */
import { readNodeMachine } from '@holdfast/node';
import type { SimulatedHost } from './host.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';

const FIRST_LOOK_MS = 5000;
const LOOK_EVERY_MS = 5000;
/** An outlet that has been off for this long is assumed to have been left off by mistake. */
const OFF_MS_MAX = 20_000;

export class Repairs {
  readonly #world: SimulatedCluster;
  #isTidying = false;
  #isDone = false;
  #asked: readonly string[] = [];

  constructor(world: SimulatedCluster) {
    this.#world = world;
  }

  isTidy(): boolean {
    return this.#isDone;
  }

  begin(): void {
    this.#lookIn(FIRST_LOOK_MS);
  }

  tidy(): void {
    this.#isTidying = true;
  }

  #lookIn(waitMs: number): void {
    this.#world.stage.agenda.after(waitMs, () => {
      this.#look();
      this.#lookIn(LOOK_EVERY_MS);
    });
  }

  #look(): void {
    for (const host of this.#world.hosts) this.#power(host);
    if (!this.#isTidying) return;
    // Start stopped daemons even after the cleanup is done, because a daemon that was told to stop before the faults
    // were repaired may exit late.
    for (const each of this.#world.hosts) startIfStopped(each);
    if (this.#isDone) return;
    const host = this.#world.hosts.find(isReady);
    if (host === undefined) return;
    const { operator, hosts } = this.#world;
    const standby = hosts.find(({ name }) => isStandby(host, name));
    if (standby !== undefined) {
      operator.ask(host, {
        kind: 'set-attribute',
        node: standby.name,
        name: 'standby',
        value: 'off',
        lifetime: 'forever',
        user: 'simulated',
      });
      this.#lookSoon();
      return;
    }
    if (this.#asked.length > 0 && this.#asked.every((id) => !operator.isOpen(id))) {
      this.#isDone = hosts.every(isReady);
      if (this.#isDone) return;
    }
    this.#asked = [operator.ask(host, { kind: 'cleanup', resource: undefined, node: undefined })];
  }

  #lookSoon(): void {
    this.#world.stage.agenda.after(1000, () => {
      this.#look();
    });
  }

  #power(host: SimulatedHost): void {
    const { power, stage } = this.#world;
    const since = power.offSince(host.name);
    if (since === undefined || stage.agenda.now() - since < OFF_MS_MAX) return;
    host.tell('outlet is switched on manually');
    this.#world.shots.handSwitchesOn(host.name);
    power.switchOn(host.name);
  }
}

function startIfStopped(host: SimulatedHost): void {
  if (!host.isStopped || host.isFrozen()) return;
  host.isStopped = false;
  host.startDaemon();
}

function isReady(host: SimulatedHost): boolean {
  if (host.daemon === undefined || host.isFrozen()) return false;
  const { controller } = host.daemon.node;
  return controller.view.kind === 'agreed' && controller.quorum.quorate;
}

function isStandby(host: SimulatedHost, name: string): boolean {
  if (host.daemon === undefined) return false;
  const { configuration } = readNodeMachine(host.daemon.node).cib;
  const node = configuration.nodes.find((each) => each.name === name);
  return (
    node?.attributes.some(({ pairs }) =>
      pairs.some((pair) => pair.name === 'standby' && pair.value === 'on'),
    ) === true
  );
}
