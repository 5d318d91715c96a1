import { valueOf } from '@holdfast/base/test/value-of.js';
import { parseXml } from '@holdfast/cib';
import t from 'tap';
import { cibFaults } from '#src/api/configuration/cib-diagnostics.js';
import { PAIR_CONF } from './support/pair-conf.js';

void t.test('a ring address is not accepted as a service address', (t) => {
  for (const [agent, ip, isRefused] of [
    ['provider="holdfast" type="address"', '192.0.2.1', true],
    ['provider="heartbeat" type="IPaddr2"', 'FD00:0::1', true],
    ['provider="holdfast" type="address"', '192.0.2.10', false],
  ] as const) {
    const cib = valueOf(
      parseXml(`<cib><configuration><resources><group id="g"><primitive id="vip" class="ocf" ${agent}>
<instance_attributes id="i"><nvpair id="p" name="ip" value="${ip}"/></instance_attributes>
</primitive></group></resources></configuration></cib>`),
    );
    const faults = cibFaults(cib, PAIR_CONF).filter(({ attribute }) => attribute === 'ip');
    t.same(
      faults.map(({ severity }) => severity),
      isRefused ? ['error'] : [],
      ip,
    );
  }
  t.end();
});
