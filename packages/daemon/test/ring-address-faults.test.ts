import { parseXml } from '@holdfast/cib';
import t from 'tap';
import { daemonCibFaults } from '#src/cib-faults.js';

const CONF = { quorum: {}, nodes: [{ name: 'a', addresses: ['192.0.2.1', 'fd00::1'] }] };

void t.test('a ring address is not accepted as a service address', (t) => {
  for (const [agent, ip, isRefused] of [
    ['provider="holdfast" type="address"', '192.0.2.1', true],
    ['provider="heartbeat" type="IPaddr2"', 'FD00:0::1', true],
    ['provider="holdfast" type="address"', '192.0.2.10', false],
  ]) {
    const cib =
      parseXml(`<cib><configuration><resources><group id="g"><primitive id="vip" class="ocf" ${agent}>
<instance_attributes id="i"><nvpair id="p" name="ip" value="${ip}"/></instance_attributes>
</primitive></group></resources></configuration></cib>`).value;
    const faults = daemonCibFaults(cib, CONF).filter(({ attribute }) => attribute === 'ip');
    t.same(
      faults.map(({ severity }) => severity),
      isRefused ? ['error'] : [],
      ip,
    );
  }
  t.end();
});
