/** The faults that occur while the technician works. */
import { between, drawFrom, pick } from '@holdfast/world';
import { primitiveElement } from '../cluster/cib.ts';
import { put } from '../exercises/elements.ts';
import { BROKEN, type MoveKinds } from './site.ts';

export const INCIDENTS: MoveKinds = {
  break: ({ world }, host) => {
    world.hardware.fail(host.name);
  },
  'break-with-bmc': (site, host) => {
    for (const part of site.partsOf(host)) site.world.hardware.fail(part);
  },
  /** The switch that connects the host and its own fence devices fails. */
  'lose-switch': (site, host) => {
    const { network, hardware } = site.world;
    const parts = site.rackOf(host);
    const others = hardware.wiring.elements
      .map(({ name }) => name)
      .filter((name) => !parts.includes(name));
    network.partition([parts, others]);
  },
  panic: (_, host) => {
    if (host.daemon !== undefined) host.reset('supply');
  },
  'crash-daemon': (site, host) => {
    if (host.daemon !== undefined)
      site.play(host, { kind: 'crash-daemon', forMs: between(site.random, 10, 3000) });
  },
  blackout: ({ world }) => {
    for (const host of world.machines()) if (host.daemon !== undefined) host.reset('supply');
  },
  'cut-ring': (site, host) => {
    site.play(host, { kind: 'isolate', forMs: drawFrom(site.random, [500, 4000], [4000, 40_000]) });
  },
  'device-outage': (site, host) => {
    const value = pick(site.random, ['silent', 'failing']);
    site.play(host, { kind: 'device', value, forMs: between(site.random, 5000, 40_000) });
  },
  'arbitrator-outage': (site, host) => {
    site.play(host, { kind: 'restart-arbitrator', forMs: between(site.random, 500, 30_000) });
  },
  /** Adds a resource whose start and stop fail, or time out, on every node. */
  'add-broken-resource': (site) => {
    const terminal = site.rest() ? site.terminal() : undefined;
    if (terminal === undefined || site.hasBrokenResource) return;
    site.hasBrokenResource = true;
    for (const task of ['start', 'stop']) {
      const effect = pick(site.random, ['fails', 'fails', 'hangs'] as const);
      site.world.agentFaults.add({ task, effect, resource: BROKEN, times: Infinity });
    }
    const element = primitiveElement(BROKEN, { kind: 'service', monitorS: 10 });
    site.stage.operator.edit(terminal, `add ${BROKEN}`, put(element));
  },
};
