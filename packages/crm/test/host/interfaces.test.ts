/** Tests diagnosing a failed link from the state of the host's interfaces. */
import { parseHostInterfaces } from '@holdfast/crm-status';
import { interfaceFault, wayOutText } from '@holdfast/crm-status/explain';
import t from 'tap';

void t.test('the local cause of a link failure is reported', (t) => {
  const told = (flags: readonly string[], local = '10.0.0.1'): string => {
    const json = JSON.stringify([{ ifname: 'eth0', flags, addr_info: [{ local }] }]);
    const fault = interfaceFault(parseHostInterfaces(json) ?? [], '10.0.0.1', 'haone');
    return fault === undefined ? '' : `${fault.reason} | ${wayOutText(fault.way)}`;
  };
  t.equal(told(['UP', 'LOWER_UP']), '');
  t.match(told(['NO-CARRIER', 'UP']), /has no carrier \| reconnect eth0 on haone/);
  t.match(told([]), /is administratively down \| on haone: ip link set eth0 up$/);
  t.match(
    told(['UP'], '10.9.9.9'),
    /^no interface on haone has the address 10.0.0.1 .*crm cluster renumber/,
  );
  t.equal(parseHostInterfaces('ip: not found'), undefined);
  t.end();
});
