/** Tests the findings about cables, from the output of `ip` and `drbdadm` to their fixes. */
import { cibOf } from '@holdfast/analysis/test/support/designs.js';
import { type Cabling, epochMs, type IpInterface, ok } from '@holdfast/base';
import { nic, WIRINGS } from '@holdfast/base/test/interfaces.js';
import { readCibElement } from '@holdfast/cib';
import { cablingFindings } from '@holdfast/findings/producers';
import { readClusterStatus } from '@holdfast/status';
import { CablingSurvey } from '#src/services/cabling-survey.js';
import t from 'tap';

const [LAN, DIRECT, THIRD] = ['192.0.2.', '198.51.100.', '203.0.113.'];

type Site = { readonly links: readonly string[]; readonly replication: string };

function configuration(replication: string): string {
  return `primitive pdu stonith:fence-pdu params ip=192.0.2.254
primitive mirror ocf:linbit:drbd params drbd_resource=r0
ms mirrors mirror
primitive shop ocf:heartbeat:IPaddr2 params ip=192.0.2.100
colocation shop-with-mirror inf: shop mirrors:Master
primitive db ocf:holdfast:postgres params addresses="haone:${replication}1 hatwo:${replication}2"
ms databases db
primitive db-address ocf:holdfast:address params ip=2001:db8::64
colocation address-with-db inf: db-address databases:Master
`;
}

function openSurvey(interfaces: () => readonly IpInterface[], { links, replication }: Site) {
  const cluster = readClusterStatus(
    readCibElement(cibOf(configuration(replication))).cib,
    epochMs(0),
  );
  const dump = `resource r0 { ${[2, 1].map((n) => `on n${n} { address ipv4 ${replication}${n}:7788; }`).join(' ')} }`;
  return new CablingSurvey({
    run: ([program]) => Promise.resolve(ok(program === 'ip' ? JSON.stringify(interfaces()) : dump)),
    self: () => 'haone',
    guestNics: () => [],
    status: () => cluster,
    links: () =>
      links.map((network, number) => ({
        number,
        addresses: new Map([
          ['haone', `${network}1`],
          ['hatwo', `${network}2`],
        ]),
      })),
  });
}

async function survey(wiring: keyof typeof WIRINGS, site: Site): Promise<Cabling> {
  const opened = openSurvey(() => WIRINGS[wiring](1), site);
  await opened.survey();
  if (opened.latest === undefined) throw new Error('the survey has no result');
  return opened.latest;
}

function fixesOf(cabling: Cabling | undefined): readonly (string | null)[] {
  return (cabling === undefined ? [] : cablingFindings(cabling))
    .filter(({ code }) => code === 'replication-shares-cable')
    .map(({ fix }) => fix);
}

void t.test(
  "replication over the clients' cable is reported until it has been moved",
  async (t) => {
    for (const [wiring, links, better] of [
      ['twoCards', [LAN, DIRECT], DIRECT],
      ['twoCards', [DIRECT, LAN], DIRECT],
      ['twoCards', [DIRECT], DIRECT],
      ['oneCard', [LAN, DIRECT], DIRECT],
      ['bridge', [LAN, DIRECT, THIRD], THIRD],
    ] as const) {
      t.same(
        fixesOf(await survey(wiring, { links, replication: LAN })),
        ['mirror', 'db'].map(
          (id) => `crm setup update ${id} --replication-network haone=${better}1,hatwo=${better}2`,
        ),
        wiring,
      );
      t.same(fixesOf(await survey(wiring, { links, replication: better })), []);
    }
  },
);

void t.test(
  'a bond, or a cable that also carries the whole ring, prevents no failover',
  async (t) => {
    for (const [wiring, links] of [
      ['bond', [LAN, DIRECT]],
      ['twoCards', [LAN]],
      ['oneInterface', [LAN, DIRECT]],
    ] as const)
      t.same(fixesOf(await survey(wiring, { links, replication: LAN })), [], wiring);
  },
);

void t.test('the finding outlasts the addresses of a pulled cable', async (t) => {
  let interfaces = WIRINGS.twoCards(1);
  const opened = openSurvey(() => interfaces, { links: [LAN, DIRECT], replication: LAN });
  await opened.survey();
  interfaces = [nic('eth0'), ...interfaces.slice(1)];
  await opened.survey();
  t.equal(fixesOf(opened.latest).length, 2);
});

void t.test('only a ring that one port can take down gets advice', async (t) => {
  const adviceOf = async (wiring: keyof typeof WIRINGS, links: readonly string[]) =>
    cablingFindings(await survey(wiring, { links, replication: LAN }))
      .filter(({ code }) => code === 'single-link')
      .map(({ text }) => text);
  t.match(await adviceOf('twoCards', [LAN]), [/only link uses eth0.*writes to mirror and db wait/]);
  t.match(await adviceOf('twoCards', [DIRECT]), [/eth1.*fails, a node is fenced$/]);
  t.match(await adviceOf('oneCard', [LAN, DIRECT]), [/^all links of the ring use eth0/]);
  t.same(await adviceOf('twoCards', [LAN, DIRECT]), []);
  t.same(await adviceOf('bond', [LAN]), []);
});
