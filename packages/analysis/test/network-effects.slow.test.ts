/** Tests what a lost cable or switch means for clients and replication, and that the findings agree. */
import type { Attachment, Cabling } from '@holdfast/base';
import { cablingFindings } from '@holdfast/findings/producers';
import { adviseNetwork, networkEffectsText, unmodeledCabling } from '#src/network-effects.js';
import { formatWiring } from '#src/report/text.js';
import t from 'tap';
import { type DesignTexts, designOf, planOf, rowOf, tryDesign, WEB } from './support/designs.js';

const DATABASE = `primitive pdu stonith:fence-pdu params ip=10.0.0.254 pcmk_host_map="haone:1;hatwo:2" pcmk_delay_base=haone:15s
primitive db ocf:holdfast:postgres params addresses="haone:10.0.0.1 hatwo:10.0.0.2" op monitor interval=2s role=Promoted
clone databases db meta promotable=true
primitive vip ocf:holdfast:address params ip=10.0.0.100 meta follow-link=true op monitor interval=10s
colocation vip-with-db inf: vip databases:Promoted
`;
const SEPARATE = DATABASE.replace(/(ha\w+):10.0.0/g, '$1:10.0.1');

const LAN: Attachment = { nic: 'eth0', subnet: '10.0.0.0/24', ports: ['eth0'], isBonded: false };
const DIRECT: Attachment = { nic: 'eth1', subnet: '10.0.1.0/24', ports: ['eth1'], isBonded: false };
const BOND: Attachment = { ...LAN, nic: 'bond0.10', ports: ['eth0', 'eth1'], isBonded: true };

function cablingOf(
  links: readonly [Attachment, ...Attachment[]],
  replication: Attachment,
): Cabling {
  return {
    links: links.map((attachment, number) => ({ number, attachment, ends: '' })),
    fenceDevices: [links[0]],
    clients: [{ resource: 'vip', attachment: links[0] }],
    replicas: [{ resource: 'db', attachment: replication, services: ['vip'] }],
  };
}

function effectsOf(texts: DesignTexts, ...ids: readonly string[]): readonly string[] {
  const plan = planOf(texts);
  return ids.map((id) => networkEffectsText(rowOf(plan, id).network).join('; '));
}

void t.test('the rows of a running pair agree with its findings', (t) => {
  const unreachable = 'vip: clients cannot reach it';
  for (const [cabling, effects, codes] of [
    [
      cablingOf([LAN], LAN),
      ['', `db: writes wait; ${unreachable}`],
      ['single-link', 'single-switch'],
    ],
    [
      cablingOf([LAN, DIRECT], LAN),
      ['db: no failover', unreachable],
      ['replication-shares-cable', 'single-switch'],
    ],
    [cablingOf([LAN, DIRECT], DIRECT), ['', unreachable], ['single-switch']],
    [cablingOf([BOND], BOND), ['', ''], []],
  ] as const) {
    const plan = planOf({ crm: DATABASE, links: cabling.links.length, cabling });
    const results = ['cable:haone/switch0', 'switch:switch0'].map((id) => rowOf(plan, id).network);
    t.same(
      results.map((each) => networkEffectsText(each).join('; ')),
      effects,
    );
    t.same(
      cablingFindings(cabling).map(({ code }) => code),
      codes,
    );
    t.same(unmodeledCabling(plan.design, results), []);
  }
  t.match(cablingFindings(cablingOf([LAN], LAN))[0], {
    impact: 'advice',
    text: /writes to db wait/,
  });
  t.end();
});

void t.test('a finding that no row shows is listed by itself', (t) => {
  const cabling = cablingOf([LAN, { ...DIRECT, nic: 'eth0.5', ports: ['eth0'] }], LAN);
  const [, single] = unmodeledCabling(designOf({ crm: DATABASE, links: 2, cabling }), []);
  t.match(single, {
    kind: 'single-link',
    text: /all links of the ring use eth0/,
    fix: { text: /another port/ },
  });
  t.end();
});

void t.test('the networks of a planned pair follow from its addresses and its wiring file', (t) => {
  const cable = 'cable:haone/switch0';
  const shared = planOf({ crm: DATABASE, links: 2 });
  t.match(adviseNetwork(shared.design, rowOf(shared, cable).network), [
    {
      fix: {
        commands: ['crm setup update db --replication-network haone=10.0.1.1,hatwo=10.0.1.2'],
      },
    },
  ]);
  t.match(formatWiring(shared.design), 'link 0 via=switch0 carries=vip,db\nlink 1\n');
  t.same(effectsOf({ crm: SEPARATE, links: 2 }, cable, 'link:1'), ['', '']);
  t.same(effectsOf({ crm: DATABASE, links: 2, wiring: 'link 1 carries=db' }, cable), ['']);
  t.same(effectsOf({ crm: SEPARATE.replace('link=true', 'link=false'), links: 2 }, cable), [
    'vip: no failover',
  ]);
  t.match(tryDesign({ crm: DATABASE, wiring: 'link 0 carries=vipp' }), {
    fault: [/line 1: "vipp" is not a volume, database.*did you mean "vip"/],
  });
  t.match(tryDesign({ crm: WEB, wiring: 'link 0 carries=web' }), { fault: [/remove it/] });
  t.end();
});
