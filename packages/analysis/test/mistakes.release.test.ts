/** Checks that the analysis finds the mistakes that administrators commonly make, and accepts sound designs. */
import t from 'tap';
import { formatAnalysis } from '#src/report/text.js';
import {
  analysisOf,
  arbitratorAt,
  BMCS,
  type DesignTexts,
  PDU,
  planOf,
  REPLICATED_DISK,
  resultOf,
  SBD,
  TWO_PDUS,
  WEB,
} from './support/designs.js';

type Case = DesignTexts & { readonly why: string; readonly rows: Readonly<Record<string, string>> };

const NO_DELAY = BMCS.replace(' pcmk_delay_base=15s', '');
const WATCHDOG = 'property stonith-watchdog-timeout=-1\n';
const UNSAFE = 'UNSAFE: active on two nodes';

const CASES: readonly Case[] = [
  {
    why: 'without a delay, the cluster adds one',
    crm: WEB + NO_DELAY,
    rows: { 'link:0': 'continues: hatwo fenced' },
  },
  {
    why: "the agent's own delay parameter decides the race",
    crm: WEB + BMCS.replace('pcmk_delay_base=15s', 'delay=15'),
    rows: { 'link:0': 'continues: hatwo fenced' },
  },
  {
    why: 'a delay on the wrong device sacrifices the active node',
    crm: `${WEB}${NO_DELAY.trimEnd()} pcmk_delay_base=15s`,
    rows: { 'link:0': 'fails over in N s: haone fenced' },
  },
  {
    why: 'a priority delay protects the node with the resources',
    crm: `${WEB}${NO_DELAY}property priority-fencing-delay=15s\nrsc_defaults priority=1`,
    rows: { 'link:0': 'continues: hatwo fenced' },
  },
  {
    why: 'a BMC cannot confirm a power failure',
    crm: WEB + BMCS,
    rows: {
      'power:haone': 'waits for an operator: cannot fence haone',
      'node:haone': 'fails over in N s',
      'silent:bmc-haone+hang:haone': 'waits for an operator: cannot fence haone',
    },
  },
  {
    why: 'without wait_for_all, the nodes take turns fencing each other',
    quorum: 'two_node: 1\nwait_for_all: 0',
    crm: WEB + PDU,
    rows: { 'link:0': 'waits for an operator: fencing loop' },
  },
  {
    why: 'ignoring quorum defeats wait_for_all',
    crm: `${WEB}${PDU}property no-quorum-policy=ignore`,
    rows: { 'link:0': 'waits for an operator: fencing loop' },
  },
  {
    why: 'without two_node, the survivor has no quorum',
    quorum: '',
    crm: WEB + PDU,
    rows: { 'power:hatwo': 'stops safely: no quorum' },
  },
  {
    why: 'two supplies without a topology form one level',
    crm: WEB + TWO_PDUS,
    rows: { 'hang:haone': 'fails over in N s: haone fenced' },
  },
  {
    why: 'two supplies on separate fencing levels leave the node running',
    crm: `${WEB}${TWO_PDUS}fencing_topology haone: pdu-a pdu-b hatwo: pdu-a pdu-b`,
    rows: { 'hang:haone': UNSAFE },
  },
  {
    why: 'crossed plugs make a node switch itself off',
    crm: WEB + PDU,
    wiring: 'node haone power=pdu:2\nnode hatwo power=pdu:1\npdu pdu',
    rows: { 'hang:haone': 'waits for an operator: wrong node fenced' },
  },
  {
    why: 'a watchdog alone cannot fence in a pair',
    crm: WEB + WATCHDOG,
    rows: { 'power:haone': 'waits for an operator: cannot fence haone' },
  },
  {
    why: 'an arbitrator on a node fails with that node',
    quorum: arbitratorAt('10.0.0.2'),
    crm: WEB + PDU,
    rows: {
      'power:hatwo': 'waits for an operator: waits for all nodes',
      'hang:hatwo': 'waits for an operator: waits for all nodes',
      'power:haone': 'fails over in N s',
    },
  },
  {
    why: 'one switch carries the link and the path to the arbitrator',
    quorum: arbitratorAt('10.0.0.9'),
    crm: WEB + WATCHDOG,
    rows: { 'switch:switch0': 'waits for an operator: waits for all nodes' },
  },
  {
    why: 'a BMC that shares the network port of its node is lost with the cable',
    crm: WEB + BMCS,
    wiring:
      'switch lan\nlink 0 via=lan\nbmc bmc-haone node=haone network=haone\nbmc bmc-hatwo node=hatwo network=hatwo',
    rows: { 'cable:haone/lan': 'continues: cannot fence haone and hatwo' },
  },
  {
    why: 'requires=quorum does not wait for fencing',
    crm: `${WEB}${PDU}rsc_defaults requires=quorum`,
    rows: { 'hang:haone': UNSAFE },
  },
  {
    why: 'an ignored stop failure starts a second copy',
    crm: PDU + WEB.replace('op monitor', 'op stop on-fail=ignore op monitor'),
    rows: { 'stop:web': UNSAFE },
  },
  {
    why: 'a standby node takes nothing over',
    crm: `node 2: hatwo attributes standby=on\n${WEB}${PDU}`,
    rows: { 'power:haone': 'stops safely: no node for web' },
  },
  {
    why: 'a resource without stickiness is interrupted twice',
    crm: PDU + WEB.replace(/rsc_defaults.*/, ''),
    rows: { 'hang:haone': 'fails over in N s: haone fenced, moves after reboot' },
  },
  {
    why: 'a move after the idle node has rebooted is not a failover',
    crm: `${PDU}primitive web ocf:holdfast:dummy`,
    rows: { 'hang:haone': 'continues: haone fenced, moves after reboot' },
  },
  {
    why: 'a shared disk fences a pair, unless it shares a switch with the link',
    crm: WEB + SBD,
    wiring: 'switch lan\nlink 0 via=lan\ndisk lun network=lan',
    rows: {
      'power:haone': 'fails over in N s',
      'disk:lun': 'continues',
      'switch:lan': 'waits for an operator: no node is running',
    },
  },
  {
    why: 'the instances of a globally unique clone have one owner each',
    crm: 'primitive address ocf:heartbeat:IPaddr2 op monitor interval=5s\nclone addresses address meta globally-unique=true clone-node-max=2\nproperty stonith-enabled=false',
    rows: { 'link:0': UNSAFE, 'stop:address': 'continues' },
  },
  {
    why: 'a stop that is slower than its timeout blocks the resource',
    crm: `${WEB}property stonith-enabled=false`,
    wiring: 'times stop=30s',
    rows: { 'stop:web': 'waits for an operator: operation times out' },
  },
  {
    why: 'three nodes need only their watchdogs',
    nodes: 3,
    crm: WEB + WATCHDOG,
    rows: {
      'cable:haone/link0': 'fails over in N s: haone reset',
      'power:hatwo+power:hathree': 'stops safely: no quorum',
    },
  },
];

for (const { why, rows, ...texts } of CASES)
  void t.test(why, (t) => {
    const plan = planOf(texts);
    t.same(Object.fromEntries(Object.keys(rows).map((id) => [id, resultOf(plan, id)])), rows);
    t.end();
  });

void t.test('two fencing levels, a delay and an arbitrator survive every single failure', (t) => {
  const topology = 'fencing_topology haone: bmc-haone pdu-a,pdu-b hatwo: bmc-hatwo pdu-a,pdu-b';
  const analysis = analysisOf(
    planOf({ quorum: arbitratorAt(), crm: REPLICATED_DISK + BMCS + TWO_PDUS + topology }),
  );
  t.match(analysis, { isUnsafe: false, rows: { length: 26 } });
  t.same([analysis.weakPoints, analysis.findings, analysis.limitations], [[], [], []]);
  const text = formatAnalysis(analysis);
  t.match(text, /^Nothing unsafe was found/m);
  t.same(
    text.split('\n').filter(({ length }) => length > 80),
    [],
  );
  t.end();
});

void t.test('random delays cannot be equal, because the cluster lengthens one', (t) => {
  const { weakPoints, findings } = analysisOf(
    planOf({ crm: WEB + PDU.replace(/pcmk_delay_base.*/, 'pcmk_delay_max=60s') }),
  );
  t.notMatch(weakPoints.map(({ problem }) => problem).join(), /each other/);
  t.same(findings, []);
  t.end();
});
