/** Runs Debian's SNMP agents for a node with two plugs. */
import { missing } from '@holdfast/base/test/needs.js';
import { bench } from '@holdfast/lab/test/bench.js';
import t from 'tap';
import { DEVICE_RUN, harness } from './support.ts';

const skip = missing({ packages: ['snmp', 'fence-agents'] });
const ROWS = [
  ['fence_apc_snmp', 'apc-rpdu', 'plug'],
  ['fence_eaton_snmp', 'eaton-switched', 'port'],
  ['fence_ifmib', 'if-mib', 'plug'],
] as const;

t.jobs = ROWS.length;
for (const [agent, family, name] of ROWS)
  void t.test(`${agent} acts on every plug of a list`, { skip }, async (t) => {
    const device = { name: 'device', kind: 'snmp', family, port: 1161, feeds: [null, null, null] };
    const made = await bench([], [device]);
    const h = harness({ fencePaths: ['/usr/sbin'] });
    t.teardown(async () => {
      await h.close();
      await made.close();
    });
    const bank = made.lab.bank('device');
    const power = () => bank.shown().map((each) => each.power);
    const given = { ip: made.address, ipport: '1161', community: 'private', snmp_version: '1' };
    const act = async (action: string, plug: string) => {
      const parameters = { ...given, power_wait: '0', [name]: plug };
      return (await h.fence({ ...DEVICE_RUN, agent, action, plug, parameters })).code;
    };

    t.equal(await act('off', '1'), 0);
    t.equal(await act('status', '1,3'), 0, 'on while one plug is on');
    t.equal(await act('off', '1,3'), 0);
    t.same(power(), ['off', 'on', 'off']);
    t.equal(await act('status', '1,3'), 2);
    t.equal(await act('status', '1,99'), 1, 'an unknown plug is not off');
    t.equal(await act('on', '99,1,3'), 1);
    t.same(power(), ['on', 'on', 'on'], 'a failing plug does not keep the others off');
  });
