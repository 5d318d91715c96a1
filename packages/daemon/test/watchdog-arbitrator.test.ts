/** A stored configuration that was made without an arbitrator does not keep a daemon with one from starting. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeCibFile, encodeCibFile, setCibClusterProperty } from '@holdfast/cib';
import t from 'tap';
import { clientOf, logOf, newPlace, removePlace, rootOf, writeConf } from './support/daemons.ts';
import { cutPower, startGuarded, writeGuarded } from './support/guarded.ts';

t.setTimeout(120_000);

void t.test('a wait that is too short for the arbitrator alone is a warning', async (t) => {
  const place = newPlace();
  writeGuarded(place, ['haone', 'hatwo'], 'SBD_WATCHDOG_DEV=stand-in\nSBD_WATCHDOG_TIMEOUT=30\n');
  const root = rootOf(place, 'haone');
  const device = `  device {\n    model: net\n    votes: 1\n    timeout: 40000\n    sync_timeout: 90000\n    net {\n      host: ${place.net}.9\n      algorithm: ffsplit\n      tls: off\n    }\n  }\n`;
  const conf = readFileSync(join(root, 'etc/corosync/corosync.conf'), 'utf8');
  writeConf(place, 'haone', conf.replace('corosync_votequorum\n', `$&${device}`));
  const path = join(root, 'var/lib/holdfast/cib.xml');
  const stored = decodeCibFile(readFileSync(path, 'utf8'));
  if (!stored.ok) throw new Error('the configuration is stored');
  const fenced = setCibClusterProperty(stored.value.root, 'stonith-enabled', 'true');
  const cib = setCibClusterProperty(fenced, 'stonith-watchdog-timeout', '60s');
  writeFileSync(path, encodeCibFile({ root: cib, term: 0 }));
  const daemon = startGuarded(place, 'haone');
  t.teardown(() => {
    cutPower(daemon);
    removePlace(place);
  });
  const client = await clientOf(place, 'haone');
  t.match(await client.call('cluster.status', {}), { ok: true });
  client.close();
  t.match(logOf(place, 'haone'), /stonith-watchdog-timeout is .*until then the cluster waits/);
});
