/**
 * Simulates manual repairs. An operator switches on outlets that were left off. After the fault period, the operator
 * also starts the daemons, restores the designed configuration and clears all failures.
 */
import { cibConfigurationElement, sameXml } from '@holdfast/cib';
import type { Host } from '@holdfast/world';
import { TICKET } from '../scenario/scenario.ts';
import { replaceWithDesign, restoreDesign } from '../steps/cib-edits.ts';
import type { Stage } from '../steps/step-kind.ts';
import { ticketRequest } from '../steps/ticket-actions.ts';
import { lastVoteCount } from '@holdfast/controller';

const ROUND_MS = 2000;
/** An outlet that has been off for this long is assumed to have been left off by mistake. */
const OFF_MS_MAX = 20_000;
/** A cleanup also erases the failure of a stop that is still running, and would prevent the fencing again and again. */
const LONG_STOP_MS = 60_000;

export class Repairs {
  /** Set while a technician decides which hosts have power. */
  isPaused = false;
  readonly #stage: Stage;
  readonly #onSwitchOn: (element: string) => void;
  #phase: 'faults' | 'restoring' | 'done' = 'faults';
  #cleansUpFromMs = 0;

  constructor(stage: Stage, onSwitchOn: (element: string) => void) {
    this.#stage = stage;
    this.#onSwitchOn = onSwitchOn;
    if (stage.cluster.isUnattended !== true) this.#round();
    // A fault that was in effect before the repair may still make an operation fail or a node restart afterward.
    const redo = (): void => {
      if (this.#phase === 'done') this.#phase = 'restoring';
    };
    stage.world.on('membership', redo);
    this.#watchLongStops();
    stage.world.on('note', ({ note }) => {
      if (note.event === 'op-failed') redo();
    });
  }

  isDone(): boolean {
    return this.#phase === 'done';
  }

  repairAll(): void {
    const { world } = this.#stage;
    world.log('world', 'all faults are repaired');
    world.repairAll();
    this.#phase = 'restoring';
  }

  /** After a long stop has failed, the operator lets its repetition fail as well. */
  #watchLongStops(): void {
    const { world } = this.#stage;
    const startedAt = new WeakMap<object, number>();
    world.on('operation-started', ({ op }) => startedAt.set(op, world.now()));
    world.on('operation-ended', ({ op, rc }) => {
      const lengthMs = world.now() - (startedAt.get(op) ?? Infinity);
      if (op.task === 'stop' && rc !== 0 && lengthMs > LONG_STOP_MS && this.#phase !== 'faults')
        this.#cleansUpFromMs = world.now() + lengthMs + OFF_MS_MAX;
    });
    world.on('powered-off', () => (this.#cleansUpFromMs = 0));
  }

  #round(): void {
    const { world } = this.#stage;
    for (const [name, since] of [...world.hardware.switchedOff()]) {
      if (this.isPaused || world.now() - since < OFF_MS_MAX) continue;
      world.log('operator', `switches ${name} on manually`);
      this.#onSwitchOn(name);
      world.hardware.switch(name, true);
    }
    if (this.#phase !== 'faults') for (const host of world.hosts) host.startDaemon();
    if (this.#phase === 'restoring') this.#restore();
    if (this.#phase !== 'faults') this.#thawTicketService();
    world.queue.after(ROUND_MS, () => {
      this.#round();
    });
  }

  /** A resource that is frozen by the loss of its ticket blocks the shutdown of its node, and is not recovered (B4.11). */
  #thawTicketService(): void {
    const { world, cluster, operator } = this.#stage;
    const host = cluster.ticketLossPolicy === 'freeze' && world.hosts.find(needsTicket);
    if (host) operator.send(host, 'grant the ticket', ticketRequest({ granted: 'true' }));
  }

  #restore(): void {
    const { world, cluster, operator } = this.#stage;
    const host = world.hosts.find(isReady);
    const current = host?.daemon?.node.controller.store.root;
    if (host === undefined || current === undefined) return;
    // A design without resources is used by exercises, which change every part of the configuration.
    const restore =
      cluster.resources.length === 0 ? replaceWithDesign(cluster) : restoreDesign(cluster);
    if (!sameXml(cibConfigurationElement(restore(current)), cibConfigurationElement(current))) {
      operator.edit(host, 'restore the designed configuration', restore, { isReplacement: true });
      return;
    }
    if (world.now() < this.#cleansUpFromMs) return;
    const isComplete = (): boolean =>
      world.hosts.every(
        (each) =>
          isReady(each) &&
          each.daemon?.node.controller.replica.seniority.length === world.hosts.length,
      );
    const wasComplete = isComplete();
    operator.send(
      host,
      'clean up',
      { kind: 'cleanup', resource: undefined, node: undefined, isOnlyFailed: true },
      (answer) => {
        if (answer.kind !== 'fault' && wasComplete && isComplete()) this.#phase = 'done';
      },
    );
  }
}

function isReady({ daemon }: Host): boolean {
  if (daemon?.isCurrent() !== true) return false;
  const { view, quorum } = daemon.node.controller;
  return view.kind === 'agreed' && lastVoteCount(quorum).quorate;
}

function needsTicket({ daemon, services }: Host): boolean {
  const controller = daemon?.node.controller;
  const service = services.get(TICKET.service);
  if (controller === undefined || service === undefined) return false;
  const isStuck = controller.leavingSince !== undefined || !service.isHealthy;
  return isStuck && !controller.replica.tickets.some(({ granted }) => granted);
}
