import t from 'tap';
import type { HostInterface } from '#src/client-links/interfaces.js';
import {
  observeResourceNetwork,
  type ResourceNetwork,
} from '#src/client-links/resource-network.js';
import { StartRetry } from '#src/client-links/start-retry.js';

const UP = { ifname: 'eth1', flags: ['LOWER_UP'] };
const HOSTS: Readonly<Record<string, readonly HostInterface[]>> = {
  missing: [],
  unplugged: [{ ifname: 'eth1', flags: ['NO-CARRIER'] }],
  carrier: [UP],
  ready: [{ ...UP, addr_info: [{ local: '192.0.2.1', prefixlen: 24 }] }],
};
const PLACES = {
  address: { ip: '192.0.2.10', nic: undefined, guestNics: undefined },
  nic: { ip: '192.0.2.10', nic: 'eth1', guestNics: undefined },
  typo: { ip: '192.0.3.10', nic: undefined, guestNics: undefined },
  guest: { ip: '', nic: undefined, guestNics: ['eth1'] },
};

/** A step is the state of the host, the ID of the failed start, and the time in seconds. `!` marks a retry. */
const ROWS = [
  ['a late switch', 'address', 'unplugged:1:0 unplugged:2:60 carrier:2:90 ready:2:91! ready:2:92'],
  ['a start that began before the link', 'address', 'unplugged::0 ready::90 ready:1:91!'],
  [
    'a retry that fails too',
    'address',
    'unplugged:1:0 ready:1:90! ready::91 ready:2:92 ready:2:200',
  ],
  ['a bond that is created late', 'nic', 'missing:1:0 unplugged:1:10 ready:1:20!'],
  ['a late DHCP lease', 'nic', 'unplugged:1:0 carrier:1:10! carrier:2:11 ready:2:60!'],
  ["a guest's bridge", 'guest', 'missing:1:0 unplugged:1:10! ready:1:20'],
  ['a wrong address', 'typo', 'unplugged:1:0 ready:1:10 ready:2:20'],
  ['a failure on a working network', 'address', 'ready::0 ready:1:1 unplugged:1:60 ready:1:70'],
  ['a failure long after the link', 'address', 'unplugged::0 ready::10 ready:1:40'],
] as const;

for (const [title, place, script] of ROWS)
  void t.test(title, (t) => {
    const retry = new StartRetry();
    let seen: ResourceNetwork | undefined;
    const steps = script.replaceAll('!', '').split(' ');
    const played = steps.map((step) => {
      const [host = '', failure, seconds] = step.split(':');
      seen = observeResourceNetwork(HOSTS[host] ?? [], { ...PLACES[place], floating: [] }, seen);
      return retry.next(seen.prerequisites, failure || undefined, Number(seconds) * 1000)
        ? `${step}!`
        : step;
    });
    t.equal(played.join(' '), script);
    t.end();
  });
