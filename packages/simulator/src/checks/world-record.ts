/** What really happened in a simulation, kept apart from what any daemon believes. */
import { type NodeName, OCF } from '@holdfast/base';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';

type RecordedOperation = {
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
};

type StandbyRequest = {
  readonly isOn: boolean;
  readonly askedAt: number;
  answeredAt: number | undefined;
  /** Where it was acknowledged as durable; empty: it was not. */
  storedOn: readonly string[];
};

type ResourceRecord = {
  /** When it was last started there, or failed there: from then on it may be active. */
  activeAt: number | undefined;
  stoppedAt: number | undefined;
  /** A DC has planned to start it there. */
  isOrdered: boolean;
  /** The task of each operation that failed. */
  readonly failures: string[];
};

type RingRecord = { readonly members: readonly NodeName[]; readonly since: number };

type NodeRecord = {
  /** Its daemon's rings, the newest first; two are kept. */
  rings: readonly RingRecord[];
  /** When the last agreed view of its present daemon with each other node began. */
  readonly metAt: Map<NodeName, number>;
  /** When it last was without power, or its daemon left the cluster. */
  downAt: number | undefined;
  /** It has been down, and has started nothing since. */
  isIdle: boolean;
  isAskedToStop: boolean;
  readonly standby: StandbyRequest[];
  readonly resources: Map<string, ResourceRecord>;
};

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

  /** Its members have heard each other out: a ring that breaks before that is no meeting. */
  onViewAgreed(name: NodeName, members: readonly NodeName[]): void {
    const { metAt, rings } = this.#node(name);
    // A member may have lost its power since it spoke: it was there when the ring began.
    const ring = rings.find((each) => each.members.join() === members.join());
    for (const member of members)
      if (member !== name) metAt.set(member, ring?.since ?? this.#now());
  }

  onDown(name: NodeName): void {
    const node = this.#node(name);
    node.downAt = this.#now();
    node.isIdle = true;
  }

  onRequest(name: NodeName, id: string, request: OperatorRequest): void {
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

  /** Whether the order arrives or not, the DC has to reckon with it. */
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

  /** The ring that a node is in; in the moment of a change also the one before, which its queue may still hold. */
  ringsOf(name: NodeName): readonly RingRecord[] {
    const { rings } = this.#node(name);
    return rings[0]?.since === this.#now() ? rings : rings.slice(0, 1);
  }

  /** When the present daemon of `observer` last began a view with `name`. */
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

  /** Somebody asked for standby, and `observer` has not stored a later request that ends it. */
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
