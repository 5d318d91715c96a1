/**
 * Tests that members announce the shared disks that they watch, and that a member that no device can fence runs no
 * resources.
 */
import { isSbdFencePointless, sbdAnnouncementOf, sbdWatchFindings } from '@holdfast/controller';
import t from 'tap';
import { boot, cluster, type Cluster, configure, form, type Host } from './support/cluster.ts';
import { configuration, device } from './support/fencing.ts';
import {
  MAINTENANCE,
  node,
  PAIR,
  reconfigure,
  ring,
  scenario,
  stopDaemon,
} from './support/scenario.ts';

function sbdDevice(agent = 'fence-sbd', parameter = 'devices'): string {
  return `<primitive id="pill" class="stonith" type="${agent}"><instance_attributes id="pill-i"><nvpair id="pill-d" name="${parameter}" value="/shared"/></instance_attributes></primitive>`;
}

/**
 * Boots a host that watches `disks`, a map from path to UUID. Pass undefined to simulate a release that announces
 * nothing.
 */
function bootWatching(c: Cluster, host: Host, disks: Record<string, string> | undefined): void {
  boot(c, host);
  const watched = Object.entries(disks ?? {}).map(([path, uuid]) => ({ path, uuid }));
  const { controller } = host.machine;
  controller.config = { ...controller.config, sbd: disks && { watched, named: [] } };
}

/** Returns a cluster in which node a, which the service prefers, has restarted with the given disks. */
function afterReturn(
  devices: string,
  disks: Record<string, string> | undefined,
): { c: Cluster; a: Host; b: Host } {
  const c = cluster(['a', 'b'], true);
  const [a, b] = c.hosts;
  if (a === undefined || b === undefined) throw new Error('two hosts');
  for (const host of c.hosts) bootWatching(c, host, { '/shared': 'one' });
  form(c, c.hosts);
  configure(c, b, configuration(['a', 'b'], { devices }));
  bootWatching(c, a, disks);
  form(c, c.hosts);
  return { c, a, b };
}

void t.test('a node runs resources only if some device can fence it', (t) => {
  const rows: readonly [string, Record<string, string> | undefined, string, string][] = [
    [sbdDevice(), { '/shared': 'one' }, 'a', 'the same disk'],
    [sbdDevice(), { '/alias': 'one' }, 'a', 'the same disk under another path'],
    [sbdDevice(), undefined, 'a', 'an older release'],
    [sbdDevice(), {}, 'b', 'no disk'],
    [sbdDevice('fence_sbd'), {}, 'b', 'no disk, with the agent of fence-agents'],
    [sbdDevice('external/sbd', 'sbd_device'), {}, 'b', 'no disk, with external/sbd'],
    [sbdDevice(), { '/other': 'two' }, 'b', 'another disk'],
    [sbdDevice(), { '/shared': 'two' }, 'b', 'another disk under the same path'],
    [sbdDevice() + device('power'), {}, 'a', 'no disk, but a power switch'],
  ];
  for (const [devices, disks, owner, why] of rows) {
    const { c } = afterReturn(devices, disks);
    const owners = c.hosts.filter(({ runs }) => runs.has('web')).map(({ name }) => name);
    t.same(owners, [owner], why);
  }
  t.end();
});

void t.test(
  'a node that may not run resources does not fence the one that runs the service',
  (t) => {
    const { c, a, b } = afterReturn(sbdDevice(), {});
    t.notOk(isSbdFencePointless(a.machine.controller, b.name), 'while b is a member');
    c.isSlow = true;
    form(c, [a]);
    t.ok(isSbdFencePointless(a.machine.controller, b.name));
    t.end();
  },
);

void t.test('the announcement of a lost node is remembered until its next start', (t) => {
  const { c, a, b } = afterReturn(sbdDevice(), {});
  c.isSlow = true;
  form(c, [b]);
  const { controller } = b.machine;
  t.same(sbdAnnouncementOf(controller, a.name)?.watched, []);
  t.match(sbdWatchFindings(controller).get(a.name)?.problems, [
    /a is not monitoring any shared disk/,
  ]);
  bootWatching(c, a, { '/shared': 'one' });
  form(c, c.hosts);
  t.equal(sbdWatchFindings(controller).size, 0);
  t.end();
});

void t.test('a node that leaves with active resources no longer watches its disks', (t) => {
  const s = scenario('ab', PAIR);
  const [a, b] = [node(s, 'a'), node(s, 'b')];
  const sbd = { watched: [{ path: '/shared', uuid: 'one' }], named: [] };
  a.machine.controller.config = { ...a.machine.controller.config, sbd };
  ring(s, 'ab');
  t.same(sbdAnnouncementOf(b.machine.controller, a.name)?.watched, sbd.watched);
  reconfigure(s, 'b', MAINTENANCE);
  stopDaemon(s, 'a');
  ring(s, 'b');
  t.same(sbdAnnouncementOf(b.machine.controller, a.name)?.watched, []);
  t.end();
});
