/** Fails over real Dqlite on the mock of DRBD. The power cut discards the writes that Dqlite has not flushed. */
import { missing } from '@holdfast/base/test/needs.js';
import { cutPower, defineMockVolume, installMockDrbd } from '@holdfast/harness/mock-drbd.js';
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { writeThroughFaults } from './pair-client.ts';

const SERVICE = { kind: 'dqlite', address: '10.78.0.121:8080' } as const;
const KEYS_PER_PHASE = 100;

/** Dqlite stores its own address with the data, so that address must be valid on both nodes. */
const CONFIGURATION = `primitive disk ocf:holdfast:volume params drbd_resource=r0 op stop timeout=100s op monitor interval=29s role=Promoted op monitor interval=31s role=Unpromoted
clone disks disk meta promotable=true notify=true
primitive data ocf:holdfast:filesystem params device=/dev/drbd0 directory=/srv/drbd0 fstype=ext4 op stop timeout=60s op monitor interval=2s
primitive dqlite ocf:holdfast:service params command="/srv/share/dqlite/run --api 0.0.0.0:8080 --db 127.0.0.1:9001 --dir /srv/drbd0" op monitor interval=2s
primitive address ocf:holdfast:address params ip=10.78.0.121 op monitor interval=2s
group database data dqlite address
colocation database-with-disk inf: database disks:Promoted
order disk-before-database Mandatory: disks:promote database:start
rsc_defaults resource-stickiness=100
commit
`;

/** The hosts may have another Debian release than this machine, so its Dqlite comes with its libraries and its loader. */
const COPY_DQLITE = `mkdir /run/site/share/dqlite; cd /run/site/share/dqlite
cp /usr/bin/dqlite-demo $(ldd /usr/bin/dqlite-demo | grep -o '/[^ ]*') .
install <(cat) run`;
const RUN_DQLITE = `#!/bin/sh
exec /srv/share/dqlite/ld-* --library-path /srv/share/dqlite /srv/share/dqlite/dqlite-demo "$@"
`;

const skip = missingSystemdHosts() || missing({ packages: ['go-dqlite'], loopDevices: true });

void t.test('Dqlite loses no acknowledged key in a move and a power cut', { skip }, async (t) => {
  const hosts = await pairFor(t, { hasOwnKernel: false });
  const { one, client } = hosts;
  await client.must(COPY_DQLITE, RUN_DQLITE);
  await installMockDrbd(hosts);
  await defineMockVolume(hosts, 'r0');
  await one.must('drbdadm up r0; drbdadm primary r0; mkfs.ext4 -q /dev/drbd0; drbdadm down r0');
  await one.must('crm --wait configure', CONFIGURATION);
  const locate = 'crm_resource --locate --quiet --resource dqlite';
  const first = hosts.host((await one.until(locate, /^ha/)).trim());
  const second = first === one ? hosts.two : one;
  const outside = {
    enterOutside: client.enter,
    runOutside: async (command: string) => {
      const { code, out, err } = await client.run(command);
      return { code, said: (out + err).trim() };
    },
  };
  const { acknowledged, lost } = await writeThroughFaults(outside, SERVICE, async (writes) => {
    await writes.untilWritten(KEYS_PER_PHASE);
    await first.must(`crm --wait resource move database ${second.name}`);
    await first.must('crm resource clear database');
    await writes.untilWritten(KEYS_PER_PHASE);
    t.equal((await first.must(locate)).trim(), second.name);
    await cutPower(hosts, second);
    await first.until('crm_mon -1', new RegExp(`address.*Started ${first.name}`));
    await writes.untilWritten(KEYS_PER_PHASE);
    await first.until('crm_mon -1', /Online: \[ haone hatwo \]/);
    await first.must('crm_resource --wait');
    t.equal((await first.must(locate)).trim(), first.name);
  });
  t.same(lost, [], `all ${acknowledged} acknowledged keys are present`);
});
