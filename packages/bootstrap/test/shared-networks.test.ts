import t from 'tap';
import { type HostAddress, unusedSharedNetworks } from '#src/index.js';

function at(name: string, cidr: string): HostAddress {
  return { name, cidr, address: cidr.split('/')[0] ?? '' };
}

const LAN = at('eth0', '192.0.2.1/24');

void t.test(
  'the networks that both hosts share are offered, unless they are links or local',
  (t) => {
    const theirs = [
      ...[at('eth0', '192.0.2.2/24'), at('eth0', '2001:db8::2/64'), at('eth1', '10.0.0.2/30')],
      ...[at('eth2', '2001:db8:1::2/64'), at('usb0', '10.9.0.2/24'), at('virbr0', '10.1.0.2/24')],
      at('br0', '10.2.0.2/24'),
    ];
    const rows: readonly [why: string, ours: HostAddress, offered: readonly string[]][] = [
      ['a direct cable', at('eth1', '10.0.0.1/30'), ['10.0.0.1 10.0.0.2']],
      ['IPv6', at('eth1', '2001:db8:1::1/64'), ['2001:db8:1::1 2001:db8:1::2']],
      ['a network of this host alone', at('eth1', '10.5.0.1/24'), []],
      ['another subnet on the cable of a link', at('eth0', '2001:db8::1/64'), []],
      ['another cable in the subnet of a link', at('eth1', '192.0.2.9/24'), []],
      ['the same address on both hosts', at('usb0', '10.9.0.2/24'), []],
      ["the peer's libvirt bridge", at('eth1', '10.1.0.1/24'), []],
      ['a bridge without an uplink', { ...at('br0', '10.2.0.1/24'), isLocalBridge: true }, []],
      ['a bridge with an uplink', at('br0', '10.2.0.1/24'), ['10.2.0.1 10.2.0.2']],
    ];
    for (const [why, ours, offered] of rows)
      t.same(
        unusedSharedNetworks([LAN, ours], theirs, [LAN.address]).map(
          ({ own, peer }) => `${own.address} ${peer.address}`,
        ),
        offered,
        why,
      );
    t.end();
  },
);
