/** Two real daemons announce the next step of an outage, and then take it. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { wallClockNow } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { incidentText } from '@holdfast/crm-status';
import t from 'tap';
import { ocfScript, startDaemonPair } from './support/pair.ts';

void t.test('both nodes know what comes next', async (t) => {
  const { cluster, crm, configure, waitFor, install } = await startDaemonPair(t);
  const [sick, broken] = [join(cluster.directory, 'sick'), join(cluster.directory, 'broken')];
  const seen = new Set<string>();
  const until = async (node: string, pattern: RegExp): Promise<string> => {
    const client = await cluster.node(node).client();
    const read = async (): Promise<string> => {
      const answer = await client.call('cluster.services', { waitMs: 0 });
      if (!answer.ok) return JSON.stringify(answer);
      const text = answer.value.incidents
        .map((each) => incidentText(each, wallClockNow()))
        .flatMap(({ headline, lines }) => [headline, ...lines.map((line) => line.text)])
        .join(' | ');
      seen.add(text);
      return text;
    };
    return eventuallyValue(`${node} says ${pattern.source}`, read, (text) => pattern.test(text));
  };
  install(
    'usr/lib/ocf/resource.d/t/app',
    ocfScript({ start: `sleep 1; [ ! -e ${broken} ] || exit 1`, stop: 'sleep 1' }),
  );
  await configure(
    'primitive wiki ocf:holdfast:dummy',
    `primitive app ocf:t:app op monitor interval=1s op start timeout=10s meta service-check="/usr/bin/test ! -e ${sick}" service-check-timeout=2s`,
    'colocation c inf: app wiki',
    'location l wiki 10: haone',
  );
  await waitFor('haone', 'status', /app.*Started haone/);
  writeFileSync(sick, '');
  for (const node of ['hatwo', 'haone'])
    t.match(
      await until(
        node,
        /restarted app on haone once.*move app and wiki to hatwo unless the check passes in \d+ s/,
      ),
      'need not act',
    );
  t.notMatch((await crm('hatwo', 'status')).out, /cleanup|_monitor_/);
  await until('haone', /moved from haone to hatwo/);
  rmSync(sick);
  await until('haone', /^$/);
  t.notMatch([...seen].join('\n'), /MUST ACT/, 'not even between two steps');

  writeFileSync(broken, '');
  await crm('haone', 'resource restart app');
  t.match(await until('hatwo', /nothing more.*MUST ACT/), 'crm resource cleanup app');
  await crm('haone', 'resource meta app set failure-retry 15s');
  for (const node of ['hatwo', 'haone']) await until(node, /try again to start app in/);
  seen.clear();
  rmSync(broken);
  await until('hatwo', /^$/);
  t.notMatch([...seen].join('\n'), /need not act/, 'not even during an attempt');
});
