/** Replaces a node as `docs/operate/backup.md` describes, and later switches the old machine on. */
import type { Host } from '@holdfast/world';
import { daemonSettings } from '../cluster/corosync-conf.ts';
import { admit, isKnownDown, putInService } from './recovery.ts';
import type { MoveKinds, Site } from './site.ts';

const FIRST_SPARE_ADDRESS = 10;
const RELOAD_TRIES = 20;
/** Enough for the old machine to boot, wait for its peer and fence it. */
const OBSERVATION_MS = 60_000;

/** The command needs the old node to be confirmed off. The other nodes must be members, and must have the data. */
function mayReplace(site: Site, host: Host): boolean {
  if (host.isPowered() || site.hasBrokenResource || !site.rest()) return false;
  const members = site.quorate();
  const hasData =
    site.volume === undefined || members.some(({ services }) => services.promoted().length > 0);
  return (
    hasData && site.except(host).every((each) => members.includes(each) && isKnownDown(each, host))
  );
}

/**
 * As with `crm cluster join --replace`, the spare gets the name and ID of the old node, other addresses and no state.
 * Its daemon starts first. The members then get the new corosync.conf and reload it. The key does not change.
 */
function join(site: Site, host: Host): void {
  const { world, cluster } = site.stage;
  site.addresses.set(host.name, FIRST_SPARE_ADDRESS + world.retired.length);
  const settings = daemonSettings(cluster, site.addresses);
  const install = (each: Host): void => {
    each.settings = settings[world.hosts.indexOf(each)] ?? each.settings;
  };
  site.expendable.add(world.replace(host).name);
  install(host);
  site.restore(host);
  world.network.partition([[host.name], site.except(host).map(({ name }) => name)]);
  site.waitFor(() => host.daemon !== undefined);
  for (const each of site.except(host)) install(each);
  for (let tries = 1; !site.command(site.terminal(), { kind: 'reload' }); tries += 1) {
    site.expect(tries < RELOAD_TRIES, 'the members reload corosync.conf');
    site.run(500);
  }
  site.restore(host);
}

export const REPLACEMENT: MoveKinds = {
  replace: (site, host) => {
    if (!mayReplace(site, host) || !site.setAttribute(host, 'standby', 'on')) return;
    site.takenOut.onFault();
    admit(site, host, () => {
      join(site, host);
    });
    putInService(site, host);
  },
  /** The old machine can learn of its replacement only from a running node. It then stays on during further faults. */
  'switch-old-on': (site) => {
    const { retired, hosts, hardware } = site.world;
    const old = retired.at(-1);
    if (old === undefined || !site.rest() || site.quorate().length < hosts.length) return;
    admit(site, old, () => {
      hardware.repair(old.name);
      site.run(OBSERVATION_MS);
    });
  },
};
