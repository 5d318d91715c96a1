import t from 'tap';
import {
  addressBits,
  addressOfBits,
  canonicalAddress,
  isInSubnet,
  isLoopbackAddress,
  isSameAddress,
  probableSubnetOf,
  reservedRole,
} from '@holdfast/base/addresses';

void t.test('addresses are compared regardless of notation and zone', (t) => {
  t.equal(canonicalAddress('2001:DB8:0:0:0:0:0:01'), '2001:db8::1');
  t.equal(canonicalAddress('::ffff:c000:201'), '::ffff:192.0.2.1');
  t.equal(canonicalAddress('haone'), 'haone');
  t.ok(isSameAddress('fe80::1%eth0.7', 'fe80:0::1'));
  for (const text of ['', 'haone', '10.1', '010.0.0.1']) t.notOk(isSameAddress(text, text), text);
  t.equal(addressOfBits(addressBits('2001:db8::1')), '2001:db8:0:0:0:0:0:1');
  const loopback = ['127.0.0.2', '::1', '::ffff:127.0.0.1'];
  t.same([...loopback, '127.example.org', '::'].filter(isLoopbackAddress), loopback);
  t.end();
});

void t.test('a subnet contains only addresses of its family', (t) => {
  t.ok(isInSubnet('192.0.2.130', '192.0.2.200/25'));
  t.ok(isInSubnet('2001:db8::1', '2001:db8:0::1'));
  for (const subnet of ['192.0.2.0/25', '192.0.2.0', '::/0', '192.0.2.0/', '192.0.2.130/33', ''])
    t.notOk(isInSubnet('192.0.2.130', subnet), subnet);
  t.same(['192.0.2.7', '2001:db8::5:0:0:0:1', 'bmc:623'].map(probableSubnetOf), [
    '192.0.2.0/24',
    '2001:db8:0:5::/64',
    undefined,
  ]);
  t.end();
});

void t.test('only IPv4 subnets of four or more addresses reserve two', (t) => {
  const roles = [4, 5, 7].map((last) => reservedRole(`192.0.2.${last}`, 30));
  t.same(roles, ['network', undefined, 'broadcast']);
  t.equal(reservedRole('192.0.2.4', 31), undefined);
  t.equal(reservedRole('2001::', 16), undefined);
  t.end();
});
