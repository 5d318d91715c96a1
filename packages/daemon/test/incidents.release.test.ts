/** Tests the incident messages of two real daemons. */
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { ocfScript, startDaemonPair } from './support/pair.ts';

const INCIDENT_DELAY_MS = 40_000;

void t.test('the survivor reports the loss and the return of the DC', async (t) => {
  const { cluster, configure, waitFor, install } = await startDaemonPair(t);
  const file = join(cluster.directory, 'messages');
  writeFileSync(file, '');
  chmodSync(file, 0o666);
  const messages = (): readonly string[] => readFileSync(file, 'utf8').split('\n').slice(0, -1);
  install('usr/lib/ocf/resource.d/t/app', ocfScript({}));
  await configure('primitive app ocf:t:app op monitor interval=1s', 'clone apps app');
  const status = await waitFor('haone', 'status', /Failover: ready/);
  await configure(`alert log alert_file meta incidents=true site=shop to ${file}`);
  await eventually('both nodes have the record', () =>
    cluster.nodes.every(({ root }) => existsSync(join(root, 'var/lib/holdfast/incidents.json'))),
  );
  const dc = cluster.node(/DC: (\w+)/.exec(status)?.[1] ?? '');
  await dc.stop('SIGKILL');
  await eventually('the incident begins', () => messages().length > 0);
  dc.start();
  await eventually('the incident ends', () => messages().length > 1);
  t.matchOnly(messages(), [/\[shop\] WARNING: .*ha.*services are up/, /\[shop\] OK: /]);

  const units = join(dc.root, 'etc/systemd/system/multi-user.target.wants');
  mkdirSync(units, { recursive: true });
  writeFileSync(join(units, 'pacemaker.service'), '');
  await sleep(INCIDENT_DELAY_MS);
  await eventually('the new DC reports what only its peer knows', () => messages().length > 2);
  t.match(messages()[2], `cause: ${dc.name}: pacemaker.service starts at boot`);
});
