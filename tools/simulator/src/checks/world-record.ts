/** Records what actually happened in a simulation, independently of any daemon's state. */
import { type NodeName, OCF } from '@holdfast/base';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import type { QuorumAsk } from '@holdfast/quorum';
import type { World } from '@holdfast/world';

type RecordedOperation = {
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
};

type StandbyRequest = {
  readonly isOn: boolean;
  readonly askedAt: number;
  answeredAt: number | undefined;
  /** The nodes that stored the change. Empty unless the change was acknowledged as durable. */
  storedOn: readonly string[];
};

type ResourceRecord = {
  /** Time of the last start or failure on the node. The resource may be active from then on. */
  activeAt: number | undefined;
  stoppedAt: number | undefined;
  /** Whether a DC has scheduled a start on the node. */
  isOrdered: boolean;
  /** The task of each failed operation. */
  readonly failures: string[];
};

type RingRecord = { readonly members: readonly NodeName[]; readonly since: number };

type NodeRecord = {
  /** The last two rings of the node's daemon, newest first. */
  rings: readonly RingRecord[];
  /** For each peer, the start time of the last agreed view that the current daemon shared with it. */
  readonly metAt: Map<NodeName, number>;
  /** Last time that the node lost power or its daemon left the cluster. */
  downAt: number | undefined;
  /** Whether the node has been down and has not started a resource since. */
  isIdle: boolean;
  isAskedToStop: boolean;
  readonly standby: StandbyRequest[];
  readonly resources: Map<string, ResourceRecord>;
};

/** Returns a record that follows the events of the world. */
export function recordWorld(world: World): WorldRecord {
  const record = new WorldRecord(() => world.now());
  const views = new Map<string, string>();
  const namesOf = (ids: readonly number[]): readonly NodeName[] =>
    world.hosts.filter(({ id }) => ids.includes(id)).map(({ name }) => name);
  world.on('daemon-started', ({ node }) => {
    record.onDaemonStart(node);
  });
  world.on('powered-off', ({ node }) => {
    record.onDown(node);
  });
  world.on('daemon-ended', ({ node, how }) => {
    if (how === 'left' || how === 'fenced') record.onDown(node);
  });
  world.on('membership', ({ node, membership }) => {
    if (membership.kind === 'regular') record.onMembership(node, namesOf(membership.members));
  });
  world.on('stepped', ({ node, machine }) => {
    const { view } = machine.controller;
    if (view.kind !== 'agreed' || views.get(node) === view.id) return;
    views.set(node, view.id);
    record.onViewAgreed(node, namesOf(view.members));
  });
  world.on('operation-started', ({ node, op }) => {
    record.onOperationStart(node, op);
  });
  world.on('operation-ended', ({ node, op, rc }) => {
    record.onOperationEnd(node, op, rc);
  });
  world.on('requested', ({ node, id, request }) => {
    record.onRequest(node, id, request);
  });
  world.on('answered', ({ id, answer }) => {
    record.onAnswer(id, answer);
  });
  return record;
}

export class WorldRecord {
  readonly #now: () => number;
  readonly #nodes = new Map<string, NodeRecord>();
  readonly #openRequests = new Map<string, StandbyRequest>();

  constructor(now: () => number) {
    this.#now = now;
  }

  onDaemonStart(name: NodeName): void {
    const node = this.#node(name);
    node.rings = [];
    node.metAt.clear();
  }

  onMembership(name: NodeName, members: readonly NodeName[]): void {
    const node = this.#node(name);
    node.rings = [{ members, since: this.#now() }, ...node.rings.slice(0, 1)];
  }

  /**
   * Records a view whose members have exchanged their state. A ring that breaks before this exchange is complete does
   * not count as contact between its members.
   */
  onViewAgreed(name: NodeName, members: readonly NodeName[]): void {
    const { metAt, rings } = this.#node(name);
    // Use the start time of the ring, because a member may have lost power since it sent its state.
    const ring = rings.find((each) => each.members.join() === members.join());
    for (const member of members)
      if (member !== name) metAt.set(member, ring?.since ?? this.#now());
  }

  onDown(name: NodeName): void {
    const node = this.#node(name);
    node.downAt = this.#now();
    node.isIdle = true;
  }

  onRequest(name: NodeName, id: string, request: OperatorRequest | QuorumAsk): void {
    if (request.kind === 'stop') this.#node(name).isAskedToStop = true;
    if (request.kind !== 'set-attribute' || request.name !== 'standby') return;
    const isOn = request.value === 'on';
    const standby = { isOn, askedAt: this.#now(), answeredAt: undefined, storedOn: [] };
    this.#node(request.node).standby.push(standby);
    this.#openRequests.set(id, standby);
  }

  onAnswer(id: string, answer: OperatorAnswer): void {
    const standby = this.#openRequests.get(id);
    if (standby === undefined) return;
    this.#openRequests.delete(id);
    standby.answeredAt = this.#now();
    if (answer.kind === 'receipt' && answer.receipt.durable)
      standby.storedOn = answer.receipt.storedOn;
  }

  /**
   * Records a scheduled start. The DC must assume that the start may have run, whether or not the request reaches the
   * node.
   */
  onStartOrdered(name: NodeName, resource: string): void {
    this.#resource(name, resource).isOrdered = true;
  }

  onOperationStart(name: NodeName, { resource, task }: RecordedOperation): void {
    if (task !== 'start') return;
    this.#resource(name, resource).activeAt = this.#now();
    this.#node(name).isIdle = false;
  }

  onOperationEnd(name: NodeName, op: RecordedOperation, rc: number): void {
    const resource = this.#resource(name, op.resource);
    const isProbe = op.task === 'monitor' && op.intervalMs === 0;
    if (rc === OCF.ok && op.task === 'stop') resource.stoppedAt = this.#now();
    if (rc === OCF.ok || (isProbe && rc === OCF.notRunning)) return;
    resource.failures.push(op.task);
    resource.activeAt = this.#now();
  }

  /**
   * Returns the node's current ring. At the instant of a change, also returns the previous ring, whose events may
   * still be queued.
   */
  ringsOf(name: NodeName): readonly RingRecord[] {
    const { rings } = this.#node(name);
    return rings[0]?.since === this.#now() ? rings : rings.slice(0, 1);
  }

  /** Returns the start time of the last view that the current daemon of `observer` shared with `name`. */
  metAt(observer: NodeName, name: string): number | undefined {
    return this.#node(observer).metAt.get(name as NodeName);
  }

  downAt(name: string): number | undefined {
    return this.#node(name).downAt;
  }

  isIdle(name: string): boolean {
    return this.#node(name).isIdle;
  }

  isAskedToStop(name: string): boolean {
    return this.#node(name).isAskedToStop;
  }

  /**
   * Returns true if standby was requested for the node and `observer` has not stored a later request that takes the
   * node out of standby.
   */
  mayBeOnStandby(observer: NodeName, name: string): boolean {
    const { standby } = this.#node(name);
    const ends = standby.filter(({ isOn, storedOn }) => !isOn && storedOn.includes(observer));
    return standby.some(
      ({ isOn, answeredAt = Infinity }) =>
        isOn && ends.every(({ askedAt }) => askedAt <= answeredAt),
    );
  }

  resourceOn(name: string, resource: string): Readonly<ResourceRecord> {
    return this.#resource(name, resource);
  }

  #resource(name: string, id: string): ResourceRecord {
    const { resources } = this.#node(name);
    const found = resources.get(id) ?? {
      activeAt: undefined,
      stoppedAt: undefined,
      isOrdered: false,
      failures: [],
    };
    resources.set(id, found);
    return found;
  }

  #node(name: string): NodeRecord {
    const found = this.#nodes.get(name) ?? {
      rings: [],
      metAt: new Map<NodeName, number>(),
      downAt: undefined,
      isIdle: false,
      isAskedToStop: false,
      standby: [],
      resources: new Map<string, ResourceRecord>(),
    };
    this.#nodes.set(name, found);
    return found;
  }
}
