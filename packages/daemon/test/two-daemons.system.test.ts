/** Tests which changes two real daemons accept or reject, and which failures they survive. */
import { createSocket } from 'node:dgram';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';

void t.test(
  'two daemons replicate changes, survive damage, and do not fence after a clean shutdown',
  async (t) => {
    const cluster = clusterFor(t);
    cluster.writeConf();
    cluster.node('haone').start();
    let two = cluster.node('hatwo').start();
    const first = await cluster.node('haone').connect();
    const status = async (): Promise<{ members: number; quorate: boolean; dc: string | null }> => {
      const answer = await first.call('cluster.status', {});
      if (!answer.ok) return { members: 0, quorate: false, dc: null };
      const { ring, quorum, dc } = answer.value;
      return { members: ring.members.length, quorate: quorum.quorate, dc };
    };
    await eventually(
      'two nodes are quorate',
      async () => (await status()).quorate && (await status()).dc !== null,
    );

    await eventuallyValue(
      'both are in the configuration',
      () => cluster.node('hatwo').cibFile(),
      (seen) => seen.includes('uname="hatwo"'),
    );
    const set = {
      node: 'haone',
      name: 'colour',
      value: 'green',
      lifetime: 'forever',
      user: 'test',
    } as const;
    const receipt = await first.call('node.attribute', set);
    t.match(receipt, { ok: true, value: { durable: true, storedOn: ['haone', 'hatwo'] } });
    for (const name of ['haone', 'hatwo'])
      t.match(cluster.node(name).storedCib(), /colour/, `${name} has it on disk`);

    const delay = (value: string): string =>
      value === ''
        ? '<configuration><crm_config/></configuration>'
        : `<configuration><crm_config><cluster_property_set id="own"><nvpair id="own-d" name="transition-delay" value="${value}"/></cluster_property_set></crm_config></configuration>`;
    const change = (before: string, after: string): Promise<unknown> =>
      first.call('cib.change', { before, after, user: 'test' });
    t.match(await change(delay(''), delay('1ms')), { ok: true, value: { durable: true } });
    t.match(await change(delay('3ms'), delay('2ms')), {
      fault: {
        code: 'stale',
        message: /^own-d was also changed by another client; read the configuration/,
      },
    });
    t.match(await change(delay('1ms'), delay('soon')), { fault: { code: 'invalid' } });
    t.match(await change('<configuration', delay('2ms')), { fault: { code: 'invalid' } });
    t.match(cluster.node('hatwo').storedCib(), /id="own-d" name="transition-delay" value="1ms"/);

    // Wait longer than the token timeout, so that each member first checks its ring and queues the messages that
    // arrive meanwhile.
    await sleep(1500);
    const large = { ...set, name: 'motto', value: 'x'.repeat(20_000) };
    t.match(await first.call('node.attribute', large), { ok: true, value: { durable: true } });

    const query = await first.call('cib.query', {});
    const xml = query.ok ? query.value.xml : '';
    t.match(await first.call('cib.replace', { base: '0.0.0', xml, user: 'test' }), {
      ok: false,
      fault: { code: 'stale' },
    });
    t.match(
      await first.call('cib.replace', { base: '0.0.0', xml: '<cib><oops></cib>', user: 'test' }),
      { ok: false, fault: { code: 'invalid' } },
    );
    const base = query.ok ? query.value.version : '';
    const strange = xml.replace('<constraints/>', '<constraints><bogus/></constraints>');
    const misplaced = xml.replace('</nodes>', '<nvpair id="x" name="a" value="1"/></nodes>');
    for (const text of [strange, misplaced]) {
      t.not(text, xml);
      t.match(await first.call('cib.replace', { base, xml: text, user: 'test' }), {
        ok: false,
        fault: { code: 'invalid', message: /<(bogus|nvpair)> / },
      });
    }
    t.match(await first.call('node.attribute', { ...set, node: 'hathree' }), {
      ok: false,
      fault: { code: 'unknown-node', message: /haone|hatwo/ },
    });

    t.match(await first.call('node.attribute', { ...set, name: 'standby', value: 'maybe' }), {
      ok: false,
      fault: { code: 'invalid', message: 'haone: standby="maybe": expected true or false' },
    });

    const dropped = async (): Promise<number> => {
      const now = await first.call('cluster.status', {});
      return now.ok
        ? (now.value.counters['garbage'] ?? 0) + (now.value.counters['strangers'] ?? 0)
        : 0;
    };
    const before = await dropped();
    const garbage = createSocket('udp4');
    for (let count = 0; count < 200; count += 1)
      garbage.send(Buffer.alloc(count, count), 5405, `${cluster.net}.1`);
    await eventuallyValue(
      'garbage is counted',
      () => dropped(),
      (seen) => seen > before + 100,
    );
    garbage.close();
    t.equal((await status()).members, 2, 'garbage does not affect the membership');

    t.equal(await stopProcess(two, 'SIGTERM'), 0, 'SIGTERM causes a clean exit');
    await eventuallyValue(
      'the other is alone',
      () => status(),
      (seen) => seen.members === 1,
    );
    t.match(cluster.node('haone').log(), /"event":"goodbye"/);
    t.notMatch(cluster.node('haone').log(), /fence-started/, 'no node is fenced');

    const directory = join(cluster.node('hatwo').root, 'var/lib/holdfast');
    const good = readFileSync(join(directory, 'cib.xml'), 'utf8');
    writeFileSync(join(directory, 'cib.xml'), good.replace('green', 'grown'));
    two = cluster.node('hatwo').start();
    await eventuallyValue(
      'it is back',
      () => status(),
      (seen) => seen.members === 2,
    );
    t.ok(
      readdirSync(directory).some((name) => name.startsWith('cib.xml.damaged-')),
      'the damaged file is kept under another name',
    );
    t.match(cluster.node('hatwo').log(), /cib\.xml is corrupt: its checksum/);
    await eventuallyValue(
      'it has the configuration in force again',
      () => cluster.node('hatwo').cibFile(),
      (seen) => seen.includes('green'),
    );
    first.close();
  },
);
