/** Planned work, as described in `docs/operate/routine.md`. */
import { between, type Host } from '@holdfast/world';
import { quorateMembers } from '../checks/quorum.ts';
import { FAILOVER_MS } from '../exercises/bench.ts';
import type { MoveKinds, Site } from './site.ts';

const SHUTDOWN = { timeoutMs: 60_000, restartAfterMs: 60_000 };

/** The technician takes a node out only if the cluster is idle and another member remains. */
function mayTakeOut(site: Site, host: Host): boolean {
  return site.rest() && (quorateMembers(host)?.length ?? 0) > 1;
}

/** Stops the daemon, and then calls `disconnect`. From then on, the host must keep its power state. */
function takeOut(site: Site, host: Host, disconnect?: () => void): void {
  if (!mayTakeOut(site, host)) return;
  const witnesses = site.quorate().filter((each) => each !== host);
  if (!site.leave(host)) return;
  site.run(2000);
  disconnect?.();
  site.takenOut.onDeparture(host, witnesses);
}

export const MAINTENANCE: MoveKinds = {
  stop: takeOut,
  'upgrade-system': (site, host) => {
    if (!mayTakeOut(site, host) || !site.setAttribute(host, 'standby', 'on')) return;
    const isEmpty = site.rest() && host.services.active().length === 0;
    if (isEmpty && site.setAttribute(host, 'maintenance', 'on')) takeOut(site, host);
  },
  'switch-off': (site, host) => {
    const { hardware } = site.world;
    const hasBmc = site.partsOf(host).length > 1;
    takeOut(site, host, () => {
      for (const name of hasBmc ? [host.name] : hardware.suppliesOf(host.name))
        hardware.switch(name, false);
    });
  },
  'take-away': (site, host) => {
    takeOut(site, host, () => {
      for (const part of site.partsOf(host)) site.world.hardware.fail(part);
    });
  },
  reboot: (site, host) => {
    if (!site.rest() || !site.leave(host)) return;
    site.run(between(site.random, 1000, 20_000));
    host.reset('supply');
    site.rest();
  },
  /** The host is shut down cleanly, and does not boot again. */
  'fail-to-boot': (site, host) => {
    if (!site.rest() || !site.leave(host)) return;
    site.run(2000);
    site.world.hardware.fail(host.name);
  },
  /** The cluster shuts down on battery. When the power returns, this host boots much more slowly than the others. */
  'ups-shutdown': (site, slow) => {
    const { hosts } = site.world;
    if (!site.rest() || quorateMembers(slow)?.length !== hosts.length) return;
    for (const host of hosts)
      site.stage.operator.send(host, 'shut down the cluster', { kind: 'stop', shutdown: SHUTDOWN });
    site.eventually('the cluster shuts down', () => site.members().length === 0, FAILOVER_MS);
    site.run(2000);
    for (const host of site.except(slow)) host.reset('supply');
    const bootMs = between(site.random, 30_000, 55_000);
    slow.reset('supply', bootMs);
    site.takenOut.onDeparture(slow, site.except(slow));
    site.run(bootMs);
  },
  configure: (site, host) => {
    site.rest();
    site.setAttribute(host, 'inspected', String(site.world.now()));
  },
  /** Moves the services off the host, which shows whether the other nodes can start them. */
  evacuate: (site, host) => {
    if (!mayTakeOut(site, host) || !site.setAttribute(host, 'standby', 'on')) return;
    site.rest();
    site.setAttribute(host, 'standby', 'off');
  },
};
