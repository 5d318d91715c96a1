import t from 'tap';
import { findClientNetwork, gatewaysOn } from '#src/client-links/client-network.js';
import type { HostInterface } from '#src/client-links/interfaces.js';

const mac = (last: number): string => `02:00:00:00:00:0${last}`;
const HOST: readonly HostInterface[] = [
  {
    ...{
      ifname: 'v7',
      ifindex: 7,
      address: mac(1),
      link: 'bond0',
      linkinfo: { info_kind: 'vlan' },
    },
    addr_info: [
      { local: '192.0.2.10', prefixlen: 24 },
      { local: '10.0.0.1', prefixlen: 24 },
      { local: '192.0.2.1', prefixlen: 24 },
      { local: 'fd00::77', prefixlen: 64, temporary: true },
      { local: 'fd00::1', prefixlen: 64 },
    ],
  },
  { ifname: 'bond0', address: mac(1) },
  { ifname: 'eth0', address: mac(1), master: 'bond0' },
  { ifname: 'eth1', address: mac(2), master: 'bond0' },
  {
    ifname: 'br0',
    address: mac(3),
    addr_info: [{ local: 'fe80::1', prefixlen: 64, scope: 'link' }],
  },
  { ifname: 'wg0', flags: ['NOARP'], addr_info: [{ local: '10.1.0.1', prefixlen: 24 }] },
];
const find = (nic: string, ip: string) =>
  findClientNetwork(HOST, nic, { ip, floating: ['192.0.2.10'] });

void t.test("requests come from the node's own address, preferably in the subnet", (t) => {
  t.has(find('v7', '192.0.2.10'), { address: '192.0.2.1', index: 7, macs: [mac(1), mac(2)] });
  t.equal(find('v7', 'fd00::10')?.address, 'fd00::1');
  t.equal(find('v7', '203.0.113.5')?.address, '10.0.0.1');
  t.equal(find('br0', ''), undefined);
  t.equal(find('wg0', '10.1.0.9'), undefined);
  t.end();
});

void t.test('the gateways are those of the interface and the address family', (t) => {
  const routes = [
    { dst: '10.5.0.0/16', gateway: '192.0.2.253', dev: 'v7' },
    {
      dst: 'default',
      nexthops: [
        { gateway: '192.0.2.254', dev: 'v7' },
        { gateway: '10.1.0.254', dev: 'wg0' },
      ],
    },
    { dst: 'default', gateway: 'fe80::1', dev: 'v7', protocol: 'ra' },
  ];
  t.same(
    ['192.0.2.10', 'fd00::10']
      .flatMap((ip) => find('v7', ip) ?? [])
      .map((each) => gatewaysOn(routes, each)),
    [
      { gateways: ['192.0.2.254', '192.0.2.253'], advertised: [] },
      { gateways: [], advertised: ['fe80::1'] },
    ],
  );
  t.end();
});
