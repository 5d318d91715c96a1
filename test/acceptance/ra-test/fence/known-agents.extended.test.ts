/** Tests the bundled fence agents and Debian's with `crm ra test`. */
import { readdirSync } from 'node:fs';
import { missing } from '@holdfast/base/test/needs.js';
import { bench, SBIN } from '@holdfast/lab/test/bench.js';
import { run } from '@holdfast/lab/test/peers.js';
import t, { type Test } from 'tap';
import { reportOf } from './tester.ts';

const WITHOUT_POWER = /manual|ssh|sbd|watchdog|heuristics/;
const LIMIT = ['--timeout', '25s'];
const skip = missing({ packages: ['fence-agents', 'ipmitool', 'snmp'] });

async function passes(t: Test, agent: string): Promise<void> {
  const report = await reportOf(`stonith:${agent}`, ...LIMIT);
  t.has(report, { code: 0, outcome: 'passed', failed: '' }, `in ${report.tookMs} ms`);
  for (const { reason } of report.checks)
    if (reason !== undefined) t.match(reason, /single machine|no login sessions/);
  // The smart plug's meter reveals the lie.
  const expected = agent === 'fence-smartplug' ? [] : [['lying-status', false]];
  t.same(
    report.falseOffs.map(({ check, detectable }) => [check, detectable]),
    expected,
  );
}

for (const file of readdirSync(SBIN)) {
  const agent = file.replace('_holdfast', '').replaceAll('_', '-');
  void t.test(agent, async (t) => {
    if (!WITHOUT_POWER.test(agent)) return passes(t, agent);
    t.match(await reportOf(`stonith:${agent}`), {
      ...{ code: 1, outcome: 'incomplete', obstacle: /no power device/ },
      checks: [{ name: 'metadata', outcome: 'passed' }],
    });
  });
}

for (const agent of ['fence_ipmilan', 'fence_redfish'])
  void t.test(agent, { skip }, (t) => passes(t, agent));

void t.test('fence_apc_snmp switches only the first plug of a list', { skip }, async (t) => {
  const failed = 'two-plugs two-plugs-reboot first-off first-off-status second-stuck';
  t.has(await reportOf('stonith:fence_apc_snmp', ...LIMIT), { code: 1, failed, lies: failed });
  const { lab, address, close } = await bench(
    [{ name: 'one' }],
    [{ name: 'pdu', kind: 'snmp', port: 1610, feeds: ['one', 'one'] }],
  );
  t.teardown(close);
  const words = `-a ${address} -u 1610 -c private -n 1,2 -o off`.split(' ');
  t.has(await run('/usr/sbin/fence_apc_snmp', words), { code: 0 }, 'also without the tester');
  t.same(
    lab.bank('pdu').outlets.map(({ power }) => power),
    ['off', 'on'],
  );
});

void t.test(
  'fence_ipmilan with method=cycle reports a reboot that did not happen',
  { skip },
  async (t) => {
    t.match(await reportOf('stonith:fence_ipmilan', 'method=cycle', ...LIMIT), {
      code: 1,
      lies: /\blying\b/,
    });
    const users = [{ name: 'admin', password: 'secret', privilege: 'administrator' }];
    const { lab, address, close } = await bench(
      [{ name: 'one' }],
      [{ name: 'bmc', kind: 'bmc', port: 6230, machine: 'one', users }],
    );
    t.teardown(close);
    lab.bank('bmc').plant({ lie: true });
    const words = `-a ${address} -u 6230 -l admin -p secret -P -m cycle -o reboot`.split(' ');
    t.has(await run('/usr/sbin/fence_ipmilan', words), { code: 0 }, 'also without the tester');
    t.notOk(lab.events().some(({ kind }) => kind === 'off'));
  },
);
