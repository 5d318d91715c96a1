/** Tests how real configurations are analyzed, and that the report states what it could not model. */
import t from 'tap';
import { changeChild, parseXml } from '@holdfast/cib';
import { planAnalysis } from '#src/analyze.js';
import { formatAnalysis, formatStory } from '#src/report/text.js';
import {
  analysisOf,
  cibOf,
  designOf,
  PDU,
  planOf,
  REPLICATED_DISK,
  resultOf,
  rowOf,
  tryDesign,
  WEB,
} from './support/designs.js';

void t.test('a link cut is unsafe for a replicated disk without fencing and quorum', (t) => {
  const quorum = 'two_node: 1\nwait_for_all: 1\nlast_man_standing: 1';
  const plan = planOf({
    quorum,
    crm: `${REPLICATED_DISK}property stonith-enabled=false no-quorum-policy=ignore`,
  });
  const row = rowOf(plan, 'link:0');
  t.equal(row.outcome.verdict, 'unsafe');
  t.match(
    formatStory(plan, row).replace(/\s+/g, ' '),
    /link 0 is cut .* mirror is promoted on ha\w+ Result: UNSAFE \(mirror is promoted on/,
  );
  t.end();
});

void t.test('a cluster in maintenance mode is analyzed without it, and is not called safe', (t) => {
  const plan = planOf({ crm: `${WEB}${PDU}property maintenance-mode=true` });
  t.equal(resultOf(plan, 'power:haone'), 'fails over in N s');
  const text = formatAnalysis({
    ...plan,
    rows: [],
    restarts: [],
    restartProblems: [],
    pairs: undefined,
    weakPoints: [],
    findings: [],
    isUnsafe: false,
  });
  t.match(text, /sets maintenance-mode=true[^]*The analysis is incomplete/);
  t.notMatch(text, /Nothing unsafe/);
  t.end();
});

void t.test('everything that is not modeled is listed', (t) => {
  const cases: readonly (readonly [string, RegExp])[] = [
    [
      'primitive far ocf:pacemaker:remote\ncolocation c inf: web far',
      /remote nodes .* not analyzed: far/,
    ],
    ['primitive vm ocf:heartbeat:VirtualDomain meta remote-node=guest', /not analyzed: vm/],
    ['order first Mandatory: absent web', /has an error.*absent/],
    ['clone webs web meta promotable=true globally-unique=true', /promoted instances/],
    ['rsc_ticket t site: web', /Tickets/],
    ['node 7: old', /corosync.conf does not list.*: old/],
    ['location night web rule -inf: date spec hours=1-5', /date or time/],
    ['primitive odd stonith:fence_homemade', /fence_homemade\) is unknown/],
    ['primitive keys stonith:fence_scsi meta provides=unfencing', /simulated as a power switch/],
    ['primitive idle ocf:heartbeat:Dummy meta is-managed=false', /is-managed=false/],
  ];
  t.same(designOf({ crm: WEB + PDU }).limitations, []);
  for (const [crm, limitation] of cases)
    t.match(designOf({ crm: WEB + PDU + crm }).limitations, [limitation], crm);
  t.end();
});

void t.test(
  'a resource that depends on connectivity starts, and one that cannot start is listed',
  (t) => {
    const crm = `${WEB}${PDU}primitive ping ocf:pacemaker:ping params host_list="a b" multiplier=1000
clone pings ping
location connected web rule -inf: not_defined pingd or pingd lt 2000
primitive extra ocf:heartbeat:Dummy
location licensed extra rule -inf: not_defined license`;
    const { placement, limitations } = planOf({ crm });
    t.same(Object.fromEntries(placement), { web: ['haone'], ping: ['haone', 'hatwo'] });
    t.match(limitations, [/pingd.*2000 on haone/, /license.*unset/, /do not start .*: extra/]);
    t.end();
  },
);

void t.test('a cluster that starts nothing is an error', (t) => {
  t.match(planAnalysis(designOf({ crm: `${WEB}${PDU}property stop-all-resources=true` })), {
    fault: /starts none of its resources[^]*stop-all-resources/,
  });
  t.end();
});

void t.test('a start that takes longer than its timeout is an error', (t) => {
  t.match(planAnalysis(designOf({ crm: WEB + PDU, wiring: 'times start=30s' })), {
    fault: /start of web exceeds its timeout of 20 s/,
  });
  t.end();
});

void t.test('a sticky resource starts on the node on which it runs in the given status', (t) => {
  const history =
    '<lrm><lrm_resources><lrm_resource id="web" class="ocf" provider="holdfast" type="dummy"><lrm_rsc_op id="web_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x"/></lrm_resource></lrm_resources></lrm>';
  const status = parseXml(
    `<status><node_state id="2" uname="hatwo" in_ccm="true" crmd="online" join="member" expected="member">${history}</node_state></status>`,
  );
  const crm = `node 1: haone\nnode 2: hatwo\n${WEB.replace(/location.*/, '')}`;
  const cib = changeChild(cibOf(`${crm}property stonith-enabled=false`), 'status', (old) =>
    status.ok ? status.value : old,
  );
  t.same(planOf({ crm }, cib).placement.get('web'), ['hatwo']);
  t.end();
});

void t.test('input past a limit is refused without a simulation', (t) => {
  const many = Array.from(
    { length: 201 },
    (_, index) => `<primitive id="r${index}" class="systemd" type="r"/>`,
  );
  const cib = parseXml(
    `<cib><configuration><resources>${many.join('')}</resources></configuration></cib>`,
  );
  t.match(cib.ok && tryDesign({ crm: '' }, cib.value), {
    fault: [/201 primitive resources, but at most 200/],
  });
  t.match(tryDesign({ crm: WEB, nodes: 9 }), { fault: [/9 nodes, but at most 8/] });
  t.end();
});

void t.test('a device with a plug_separator switches every outlet of a node', (t) => {
  const plan = planOf({
    crm: `${WEB}primitive pdu stonith:fence_apc_snmp params ip=203.0.113.3 plug_separator=+ pcmk_host_map="haone:1+3;hatwo:2+4" pcmk_delay_base=haone:15s`,
  });
  t.equal(resultOf(plan, 'power:haone'), 'fails over in N s');
  t.end();
});

void t.test('a hypervisor that hosts only one node loses power with it', (t) => {
  const afterPowerLoss = (second: string): string => {
    const crm = `${WEB}primitive one stonith:fence_virsh params ip=kvm1 pcmk_host_list=haone pcmk_delay_base=20s
primitive two stonith:fence_virsh params ip=${second} pcmk_host_list=hatwo`;
    return resultOf(planOf({ crm }), 'power:haone');
  };
  t.equal(afterPowerLoss('kvm1'), 'fails over in N s');
  t.match(afterPowerLoss('kvm2'), /operator/);
  t.end();
});

void t.test("no advice deletes DRBD's fence constraint", (t) => {
  const fence =
    'location drbd-fence-by-handler-data-mirrors mirrors rule $role=Promoted -inf: #uname ne haone\n';
  const fixFor = (more: string) => {
    const plan = planOf({ crm: `${REPLICATED_DISK}${PDU}${fence}${more}` });
    const rows = plan.rows.filter(({ failures }) => failures[0]?.id === 'power:haone');
    return analysisOf({ ...plan, rows, restarts: [] }).weakPoints[0]?.fix;
  };
  t.match(fixFor(''), { text: /loses the writes.*restore the replication link/, commands: [] });
  t.same(fixFor('location never files -inf: hatwo')?.commands, ['crm configure delete never']);
  t.end();
});
