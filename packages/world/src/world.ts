/** A simulated cluster in virtual time: hosts that run the daemon's own state machines, and the hardware around them. */
import { assert, nodeName } from '@holdfast/base';
import { CheckFaults } from './agents/check-faults.ts';
import { AgentFaults } from './agents/faults.ts';
import type { AgentModel } from './agents/model.ts';
import { serviceModel } from './agents/service-model.ts';
import type { Services } from './agents/services.ts';
import { Arbitrator } from './arbitrator/arbitrator.ts';
import { Context } from './core/context.ts';
import { ClientNetwork } from './hardware/client-network.ts';
import { FenceDevices } from './hardware/devices.ts';
import { Hardware } from './hardware/hardware.ts';
import { Loans } from './hardware/loans.ts';
import { Neighbors } from './hardware/neighbors.ts';
import { Network } from './hardware/network.ts';
import { Host, type HostEnvironment } from './host/host.ts';
import { ModelRings } from './ring/model-membership.ts';
import { runPresenceProbes } from './ring/presence.ts';
import { TotemRings } from './ring/totem-ring.ts';
import { SharedDisks } from './sbd/disks.ts';
import { SbdFenceAgent } from './sbd/fence-agent.ts';
import type { WorldSpec } from './spec.ts';

export class World extends Context {
  readonly hardware: Hardware;
  readonly network: Network;
  readonly neighbors: Neighbors;
  readonly loans: Loans;
  readonly devices: FenceDevices;
  readonly sharedDisks: SharedDisks;
  /** Undefined if the cluster has no quorum device. */
  readonly arbitrator: Arbitrator | undefined;
  readonly hosts: readonly Host[];
  /** The machines that have been replaced, oldest first. */
  readonly retired: Host[] = [];
  readonly agentFaults = new AgentFaults();
  readonly checkFaults = new CheckFaults();
  readonly clientNetwork: ClientNetwork = new ClientNetwork(this);
  /** The model of an ordinary service. */
  readonly serviceModel: AgentModel;
  /** Agent models by resource ID. A resource that is not listed is an ordinary service. */
  readonly agentModels = new Map<string, AgentModel>();

  constructor({ seed, level, hosts, wiring, timing }: WorldSpec) {
    super(seed);
    this.hardware = new Hardware(this, wiring);
    this.network = new Network(this, this.hardware);
    this.neighbors = new Neighbors(this.network, (name) => this.host(name));
    this.loans = new Loans(this, this.network, () => this.machines());
    this.devices = new FenceDevices(this, this.hardware, this.network);
    this.sharedDisks = new SharedDisks(this.hardware, this.network, hosts);
    const hasArbitrator = hosts.some(({ settings }) => settings.node.qdevice !== undefined);
    this.arbitrator = hasArbitrator ? new Arbitrator(this, this.hardware, this.network) : undefined;
    const names = new Map(hosts.map(({ id, name }) => [id, name]));
    this.serviceModel = serviceModel(timing);
    const environment: Omit<HostEnvironment, 'servicesOf'> = {
      ...{ timing, devices: this.devices, arbitrator: this.arbitrator, faults: this.agentFaults },
      checkFaults: this.checkFaults,
      clientNetwork: this.clientNetwork,
      isAwake: (node) => this.host(node).isPowered() && !this.host(node).isFrozen(),
      hardware: this.hardware,
      neighbors: this.neighbors,
      loans: this.loans,
      sharedDisks: this.sharedDisks,
      sbdAgent: new SbdFenceAgent(this, this.sharedDisks),
      rings:
        level === 'packets'
          ? new TotemRings(this.network, names)
          : new ModelRings(this, this.network),
      modelOf: ({ resource }) => this.agentModels.get(resource) ?? this.serviceModel,
    };
    this.hosts = hosts.map(
      (spec) =>
        new Host(this, spec, {
          ...environment,
          servicesOf: (node) => this.#reach(spec.name, node),
        }),
    );
    runPresenceProbes(this);
    this.hardware.onChange((cause) => {
      for (const host of this.machines()) {
        const hasPower = this.hardware.isWorking(host.name);
        if (hasPower && !host.isPowered()) host.powerOn();
        if (!hasPower && host.isPowered()) host.powerOff(cause);
      }
    });
  }

  host(name: string): Host {
    const isNamed = (host: Host): boolean => host.name === name;
    const found = this.hosts.find(isNamed) ?? this.retired.find(isNamed);
    assert(found !== undefined, `the world has a host ${name}`);
    return found;
  }

  machines(): readonly Host[] {
    return [...this.hosts, ...this.retired];
  }

  /**
   * Puts a machine with an empty disk and other addresses in the place of a host that is off. Returns the old machine,
   * which boots when it is repaired. It reaches the network, but forms no ring with the nodes, which no longer send to
   * its addresses.
   */
  replace(host: Host): Host {
    assert(!host.isPowered(), 'only a host that is off is replaced');
    const name = nodeName(`${host.name}-old${this.retired.length + 1}`);
    const old = host.moveInto(name, new ModelRings(this, this.network));
    this.hardware.addBroken(name);
    this.retired.push(old);
    host.log(`is replaced; the old machine is now called ${name}`);
    this.emit('replaced', { node: host.name });
    return old;
  }

  /** Repairs the hardware, the network, the devices, the disks and the agents. Outlets that are off stay off. */
  repairAll(): void {
    this.network.heal();
    this.clientNetwork.heal();
    this.devices.heal();
    this.neighbors.failing.clear();
    this.agentFaults.clear();
    this.checkFaults.clear();
    this.hardware.repairAll();
    this.arbitrator?.heuristics.clear();
    this.arbitrator?.damage.clear();
    this.arbitrator?.start();
    for (const host of this.hosts) host.disk.heal();
  }

  #reach(from: string, to: string): Services | undefined {
    const host = this.host(to);
    return host.isPowered() && !host.isFrozen() && this.network.isConnected(from, to)
      ? host.services
      : undefined;
  }
}

export function createWorld(spec: WorldSpec): World {
  return new World(spec);
}
