/** The state of a technician's history, and the actions that its moves have in common. */
import { type Host, pick } from '@holdfast/world';
import { activityProblem } from '../checks/converged.ts';
import { FencingBounds } from '../checks/fencing-bounds.ts';
import { quorateMembers } from '../checks/quorum.ts';
import { TakenOutChecker } from '../checks/taken-out.ts';
import { Bench, FAILOVER_MS } from '../exercises/bench.ts';
import { OPERATOR_USER } from '../run/operator.ts';
import type { Step } from '../scenario/scenario.ts';
import { stepKind } from '../steps/kinds.ts';
import type { Stage } from '../steps/step-kind.ts';
import type { Volume } from '../volume/volume.ts';

export type MoveKinds = Readonly<Record<string, (site: Site, host: Host) => void>>;

/** The resource whose start and stop fail. */
export const BROKEN = 'x-broken';
/** Longer than the ring needs to notice a fault. */
const REST_MS = 5000;

export class Site extends Bench {
  readonly volume: Volume | undefined;
  readonly takenOut: TakenOutChecker;
  readonly bounds: FencingBounds;
  /** The last part of the addresses of each node that has been replaced. */
  readonly addresses = new Map<string, number>();
  hasBrokenResource = false;
  #faultsEndAt = 0;

  constructor(stage: Stage, volume: Volume | undefined) {
    super(stage, 'technician', new Set(stage.world.hosts.map(({ name }) => name)));
    this.volume = volume;
    this.takenOut = new TakenOutChecker(stage.world);
    this.bounds = new FencingBounds(stage.world, BROKEN);
  }

  /** Plays a step, if it suits the cluster, without waiting for its end. */
  play(host: Host, fields: Omit<Step, 'atMs'>): void {
    const { apply, suits } = stepKind(fields.kind);
    if (suits?.(this.stage.cluster) === false) return;
    const { forMs = 0 } = fields;
    this.#faultsEndAt = Math.max(this.#faultsEndAt, this.world.now() + forMs);
    const afterward = (undo: () => void): void => {
      this.world.queue.after(forMs, undo);
    };
    const step = { atMs: 0, ...fields };
    apply({ ...this.stage, step, host, peer: host, afterward, atTheLatest: afterward });
  }

  /** Waits until the temporary faults have ended and nothing happens. Returns false if the cluster stays busy. */
  rest(): boolean {
    const { world } = this;
    this.run(Math.max(0, this.#faultsEndAt - world.now()));
    let busyAt = world.now();
    return this.waitFor(() => {
      if (world.hosts.some(isChanging) || activityProblem(world) !== undefined)
        busyAt = world.now();
      return world.now() - busyAt >= REST_MS;
    }, FAILOVER_MS);
  }

  quorate(): readonly Host[] {
    return this.world.hosts.filter((host) => quorateMembers(host) !== undefined);
  }

  /** Returns a host on which the configuration can be changed, if there is one. */
  terminal(): Host | undefined {
    const hosts = this.quorate();
    return hosts.length === 0 ? undefined : pick(this.random, hosts);
  }

  /** Returns true if the request succeeds. The daemon may die before it responds. */
  command(host: Host | undefined, request: Parameters<Host['request']>[1]): boolean {
    const daemon = host?.daemon;
    if (host === undefined || daemon === undefined) return false;
    const results: boolean[] = [];
    this.stage.operator.send(host, JSON.stringify(request), request, ({ kind }) =>
      results.push(kind !== 'fault'),
    );
    this.waitFor(() => results.length > 0 || !daemon.isAlive);
    return results.includes(true);
  }

  setAttribute({ name: node }: Host, name: string, value: string): boolean {
    const request = { kind: 'set-attribute', lifetime: 'forever', user: OPERATOR_USER } as const;
    return this.command(this.terminal(), { ...request, node, name, value });
  }

  /** Runs `crm cluster stop`. Returns true if the daemon has left cleanly. */
  leave(host: Host): boolean {
    const [{ daemon }, boot] = [host, host.bootId()];
    if (daemon === undefined) return false;
    this.stage.operator.send(host, 'stop the daemon', { kind: 'stop' });
    if (this.waitFor(() => !daemon.isAlive, FAILOVER_MS)) return host.bootId() === boot;
    this.world.log('operator', `gives up on the shutdown of ${host.name}, and resets it`);
    this.takenOut.onFault();
    host.reset('supply');
    return false;
  }

  /** Returns the host and its BMC, if it has one. */
  partsOf({ name }: Host): readonly string[] {
    return this.stage.cluster.fencing.includes('bmc') ? [name, `bmc-${name}`] : [name];
  }

  /** Returns the elements that share a network switch with the host. */
  rackOf(host: Host): readonly string[] {
    return [...this.partsOf(host), `pdu-${host.name}`];
  }

  /** Repairs and reconnects the host, and gives it power. */
  restore(host: Host): void {
    const { hardware, network } = this.world;
    this.takenOut.onReturn(host);
    for (const part of this.rackOf(host)) {
      for (const { name } of hardware.wiring.elements) network.reconnect([part, name]);
      hardware.repair(part);
    }
    for (const name of [...hardware.suppliesOf(host.name), host.name]) hardware.switch(name, true);
    host.startDaemon();
  }
}

function isChanging(host: Host): boolean {
  const { daemon } = host;
  if (daemon === undefined) return host.isBooting();
  const { view, quorum } = daemon.node.controller;
  return !daemon.isCurrent() || view.kind !== 'agreed' || quorum.kind === 'pending';
}
