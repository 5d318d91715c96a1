/** The operations that make a guest migrate, and the commands and faults that interfere with them. */
import { newXmlElement, setCibClusterProperty } from '@holdfast/cib';
import type { DiskCondition } from '@holdfast/simulated-drbd';
import { type Host, pick } from '@holdfast/world';
import type { Bench } from '../exercises/bench.ts';
import { OPERATOR_USER } from '../run/operator.ts';
import { type CibEdit, putObject, restoreDesign } from '../steps/cib-edits.ts';
import { replicationPort, type Volume } from '../volume/volume.ts';
import type { Guest } from './guest.ts';

export type Site = { readonly bench: Bench; readonly volume: Volume; readonly guest: Guest };

type Command = (site: Site, host: Host) => void;
/** Returns the function that repairs the fault. */
type Fault = (site: Site, host: Host) => () => void;

/** Each operation is called with the node that runs the guest. */
export const OPERATIONS = {
  move: (site, host) => {
    locate(site, host, site.volume.replicaOn(host.name).peer, 'INFINITY');
  },
  ban: (site, host) => {
    locate(site, host, host.name, '-INFINITY');
  },
  standby: ({ bench }, host) => {
    bench.stage.operator.send(host, 'standby', {
      ...({ kind: 'set-attribute', name: 'standby', value: 'on', lifetime: 'forever' } as const),
      ...{ node: host.name, user: OPERATOR_USER },
    });
  },
  shutdown: ({ bench }, host) => {
    bench.stage.operator.send(host, 'stop the daemon', { kind: 'stop' });
  },
} satisfies Record<string, Command>;

/** These commands abort the transition, but are no reason to restart the guest. */
export const COMMANDS = {
  cleanup: cleanup(true),
  refresh: cleanup(false),
  change: (site, host) => {
    const value = `${site.bench.world.now()}ms`;
    edit(site, host, 'an unrelated change', (cib) => setCibClusterProperty(cib, 'note', value));
  },
  undo: (site, host) => {
    edit(site, host, 'undo the operation', restoreDesign(site.bench.stage.cluster));
  },
} satisfies Record<string, Command>;

export const FAULTS = {
  'replication cut': (site) => cutLink(site, replicationPort),
  split: (site) => cutLink(site, (name) => name),
  'power cut': (site, host) => cutPower(site, [host]),
  blackout: (site) => cutPower(site, site.bench.world.hosts),
  'daemon crash': (_site, host) => {
    host.crashDaemon();
    return () => {
      host.startDaemon();
    };
  },
  'guest crash': ({ bench, guest, volume }) => {
    // A process with a pending write cannot exit.
    const owner = bench.owner(guest.id);
    if (owner && volume.replicaOn(owner.name).status()?.io.upperPending === 0)
      owner.services.crash(guest.id);
    return () => undefined;
  },
  'failing disk': diskFault('failing'),
  'hanging disk': diskFault('hanging'),
  'slow disk': diskFault('slow'),
  'agent failure': ({ bench: { world, random }, guest }) => {
    const task = pick(random, ['migrate_to', 'migrate_from', 'stop']);
    world.agentFaults.add({ resource: guest.id, task, effect: pick(random, ['fails', 'hangs']) });
    return () => {
      world.agentFaults.clear();
    };
  },
} satisfies Record<string, Fault>;

function edit({ bench: { stage } }: Site, host: Host, description: string, change: CibEdit): void {
  const terminal = stage.operator.terminal(host);
  if (terminal !== undefined) stage.operator.edit(terminal, description, change);
}

function locate(site: Site, host: Host, node: string, score: string): void {
  const rsc = site.guest.id;
  const id = score === 'INFINITY' ? `cli-prefer-${rsc}` : `cli-ban-${rsc}-on-${node}`;
  const location = newXmlElement('rsc_location', { id, rsc, node, score });
  edit(site, host, `${score} on ${node}`, putObject('constraints', id, location));
}

function cleanup(isOnlyFailed: boolean): Command {
  return ({ bench: { stage } }, host) => {
    const terminal = stage.operator.terminal(host);
    const request = {
      kind: 'cleanup',
      resource: undefined,
      node: undefined,
      isOnlyFailed,
    } as const;
    if (terminal !== undefined)
      stage.operator.send(terminal, isOnlyFailed ? 'clean up' : 'refresh', request);
  };
}

function cutLink({ bench: { world } }: Site, portOf: (node: string) => string): () => void {
  const ports = world.hosts.map(({ name }) => portOf(name));
  world.network.partition(ports.map((port) => [port]));
  return () => {
    world.network.reconnect(ports);
  };
}

function cutPower({ bench: { world } }: Site, hosts: readonly Host[]): () => void {
  for (const { name } of hosts) world.hardware.fail(name);
  return () => {
    for (const { name } of hosts) world.hardware.repair(name);
  };
}

function diskFault(condition: DiskCondition): Fault {
  return ({ volume }, { name }) => {
    const replica = volume.replicaOn(name);
    replica.setCondition(condition);
    return replica.setCondition.bind(replica, 'healthy');
  };
}
