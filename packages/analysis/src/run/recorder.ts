/** Follows the events of one simulated cluster: which services are available, and which nodes are switched off. */
import { OCF } from '@holdfast/base';
import type { Host, PowerOffCause, World } from '@holdfast/world';
import type { DesignPrimitive } from '../design/services.ts';
import type { Borrowers } from './loans.ts';

/** A period in which a service was not available. `until` is undefined while it lasts. */
export type Outage = {
  readonly service: string;
  readonly from: number;
  until: number | undefined;
  nodes: readonly string[];
};

export type PowerOff = {
  readonly node: string;
  readonly cause: PowerOffCause;
  readonly at: number;
};

/** A command to switch off `target`. `isAlive` is true if the target was running normally at that moment. */
export type FenceCommand = {
  readonly by: string;
  readonly target: string;
  readonly victims: readonly string[];
  readonly isAlive: boolean;
};

export type Recording = {
  /** The services that were available before the failure, with the nodes on which they were. */
  watched: ReadonlyMap<DesignPrimitive, readonly string[]>;
  readonly outages: Outage[];
  readonly powerOffs: PowerOff[];
  readonly commands: FenceCommand[];
  /** Pairs of the form `NODE TARGET`, for each node that has decided to fence another. */
  readonly decisions: Set<string>;
  /** The nodes that have power but have not yet started their daemon, with the time at which they were powered on. */
  readonly booting: Map<string, number>;
  /** The resources that have an operation in progress, by node. */
  readonly operations: Map<string, Set<string>>;
  /** The nodes on which the stop of a service has failed. */
  readonly failedStops: Set<string>;
  /** The operations that take longer than their timeouts, given the times in the wiring file. */
  readonly timeouts: {
    readonly resource: string;
    readonly task: string;
    readonly timeoutMs: number;
  }[];
  /** The targets for which all fencing levels have failed since the cluster last changed. */
  readonly unfenceable: Set<string>;
  /** The times at which a node finished booting. */
  readonly boots: number[];
  /** The time of the last event that can lead to further ones. */
  changedAt: number;
};

/**
 * Returns the instances of the service that do their work on the host: they run and, if they can be promoted, are
 * promoted. An instance of a globally unique clone has a number, as in `address:1`.
 */
export function servingInstances(
  host: Host,
  { id, isCloned, isPromotable }: DesignPrimitive,
): readonly string[] {
  if (host.isFrozen()) return [];
  const numbered = isCloned
    ? host.services.active().filter((name) => name.startsWith(`${id}:`))
    : [];
  return [id, ...numbered].filter((name) => {
    const instance = host.services.get(name);
    return instance?.isHealthy === true && (!isPromotable || instance.isPromoted);
  });
}

export function servingNodes({ hosts }: World, service: DesignPrimitive): readonly string[] {
  return hosts.filter((host) => servingInstances(host, service).length > 0).map(({ name }) => name);
}

export function startRecording(world: World, borrowers: Borrowers): Recording {
  const recording: Recording = {
    ...{
      watched: new Map(),
      outages: [],
      powerOffs: [],
      commands: [],
      decisions: new Set(),
      changedAt: 0,
    },
    ...{
      boots: [],
      timeouts: [],
      booting: new Map(),
      operations: new Map(),
      failedStops: new Set(),
      unfenceable: new Set(),
    },
  };
  const changed = (): void => {
    recording.changedAt = world.now();
    recording.unfenceable.clear();
    updateOutages(world, recording, borrowers);
  };
  recordNodes(world, recording);
  recordOperations(world, recording, changed);
  recordTimeouts(world, recording);
  recordFencing(world, recording);
  recordLoans(world, recording, borrowers);
  for (const kind of CHANGES) world.on(kind, changed);
  return recording;
}

const CHANGES = [
  'service-started',
  'service-stopped',
  'service-promoted',
  'service-demoted',
  'powered-off',
  'frozen',
  'daemon-started',
  'daemon-ended',
] as const;

function recordNodes(world: World, { booting, boots, operations, powerOffs }: Recording): void {
  world.on('powered-on', ({ node }) => booting.set(node, world.now()));
  world.on('daemon-started', ({ node }) => {
    if (booting.delete(node)) boots.push(world.now());
  });
  world.on('daemon-ended', ({ node }) => operations.delete(node));
  world.on('frozen', ({ node }) => {
    booting.delete(node);
    operations.delete(node);
  });
  world.on('powered-off', ({ node, cause }) => {
    booting.delete(node);
    operations.delete(node);
    powerOffs.push({ node, cause, at: world.now() });
  });
}

function recordOperations(
  world: World,
  { operations, failedStops }: Recording,
  changed: () => void,
): void {
  world.on('operation-started', ({ node, op }) => {
    if (op.intervalMs === 0)
      operations.set(node, (operations.get(node) ?? new Set<string>()).add(op.resource));
  });
  world.on('operation-ended', ({ node, op, rc }) => {
    if (op.intervalMs > 0) return;
    operations.get(node)?.delete(op.resource);
    if (op.agent.class === 'stonith') return;
    if (op.task === 'stop' && rc !== 0) failedStops.add(node);
    changed();
  });
}

function recordTimeouts(world: World, { timeouts }: Recording): void {
  const startedAt = new WeakMap<object, number>();
  world.on('operation-started', ({ op }) => startedAt.set(op, world.now()));
  world.on('operation-ended', ({ op, rc }) => {
    const { resource, task, timeoutMs } = op;
    const tookMs = world.now() - (startedAt.get(op) ?? world.now());
    if (rc === OCF.error && timeoutMs > 0 && tookMs >= timeoutMs)
      timeouts.push({ resource, task, timeoutMs });
  });
}

function recordFencing(world: World, recording: Recording): void {
  world.on('fence-ordered', ({ node, run: { target }, victims }) => {
    const host = world.host(target);
    recording.commands.push({
      by: node,
      target,
      victims,
      isAlive: host.daemon !== undefined && !host.isFrozen(),
    });
  });
  world.on('note', ({ node, note: { event, fields } }) => {
    const target = fields?.node;
    if (target === undefined) return;
    if (event === 'fence-started') recording.decisions.add(`${node} ${target}`);
    if (event === 'fence-failed' && !recording.unfenceable.has(target)) {
      recording.unfenceable.add(target);
      recording.changedAt = world.now();
    }
    if (event === 'fence-confirmed' || event === 'node-lost') recording.changedAt = world.now();
  });
}

/** The agent has removed a borrowed address this long after the end of the loan. */
const RETURN_MS = 100;

function recordLoans(world: World, recording: Recording, borrowers: Borrowers): void {
  const update = (): void => {
    updateOutages(world, recording, borrowers);
  };
  world.on('note', ({ node, note: { event } }) => {
    if (event === 'loan-ended') world.host(node).later(RETURN_MS, update);
    if (event !== 'address-borrowed') return;
    update();
    // An owner that has lost its cable still has the address, but its clients have waited for this loan.
    const at = world.now();
    for (const { id } of recording.watched.keys())
      if (borrowers(id).includes(node))
        recording.outages.push({ service: id, from: at, until: at, nodes: [node] });
  });
}

function updateOutages(world: World, { watched, outages }: Recording, borrowers: Borrowers): void {
  for (const service of watched.keys()) {
    const nodes = [...servingNodes(world, service), ...borrowers(service.id)];
    const open = outages.findLast(
      (each) => each.service === service.id && each.until === undefined,
    );
    if (open === undefined && nodes.length === 0)
      outages.push({ service: service.id, from: world.now(), until: undefined, nodes: [] });
    if (open !== undefined && nodes.length > 0) Object.assign(open, { until: world.now(), nodes });
  }
}
