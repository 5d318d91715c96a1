/** Runs the scenarios through Debian's IPaddr2, to record where it differs from our agent. */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { addressHost, SCENARIOS } from './scenarios.js';

const IPADDR2 = '/usr/lib/ocf/resource.d/heartbeat/IPaddr2';
const skip = missing({ root: true, packages: ['iproute2', 'resource-agents'] });

for (const { name, run, expected, debian = expected } of SCENARIOS)
  void t.test(name, { skip }, (t) => {
    t.same(run(addressHost(t, [IPADDR2])), debian);
    t.end();
  });
