/** Tests the wiring file, the wiring that is derived without one, and the comparison with the CIB. */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { failuresOf } from '#src/failures.js';
import { wiringFindings } from '#src/findings.js';
import { formatLayout } from '#src/layout/print.js';
import { formatWiring } from '#src/report/text.js';
import {
  arbitratorAt,
  BMCS,
  designOf,
  type DesignTexts,
  PDU,
  tryDesign,
  TWO_PDUS,
  WEB,
} from './support/designs.js';

const WIRING = `feed grid
ups battery power=grid
pdu pdu power=battery network=lan
switch lan power=pdu:8
node haone power=pdu:1 network=lan watchdog=5s
node hatwo power=pdu:2,grid network=lan watchdog=none
link 0 via=lan
times boot=90s start=2s stop=0.5s
`;

function printed(texts: DesignTexts): string {
  return `${formatLayout(designOf(texts).layout).join('\n')}\n`;
}

void t.test('a wiring file means the same however it is typed', (t) => {
  const expected = WIRING.replace('network=lan', 'network=lan device=pdu');
  const spellings = {
    plain: WIRING,
    'Windows line ends and a byte order mark': `\ufeff${WIRING.replaceAll('\n', '\r\n')}`,
    'tabs and no-break spaces': WIRING.replaceAll(' power', '\tpower').replaceAll(
      ' network',
      '\u00a0network',
    ),
    'spaces around signs': WIRING.replaceAll('=', ' = ').replaceAll(',', ', '),
    semicolons: WIRING.replaceAll(',', '; '),
    'quotes and comments': WIRING.replace('pdu:2,grid', '“pdu:2,grid”').replace(
      'feed grid',
      '# rack 4\n\nfeed grid # utility',
    ),
    'continued lines': WIRING.replaceAll(' watchdog', ' \\\n  watchdog'),
    'other case, padded outlets, other units': WIRING.replace(
      'node haone power=pdu:1',
      'Node HAONE Power=pdu:01',
    ).replace('90s', '1.5min'),
  };
  for (const [why, wiring] of Object.entries(spellings))
    t.equal(printed({ crm: WEB + PDU, wiring }), expected, why);
  t.end();
});

void t.test('an error in the wiring names the line, the value and the fix', (t) => {
  const cases: readonly (readonly [string, string])[] = [
    ['\nswich lan', 'line 2: "swich" is not a kind of part; did you mean "switch"?'],
    ['pdu power=grid', 'line 1: pdu needs a name, as in "pdu pdu1"'],
    ['node haone pwoer=a', 'line 1: node has no setting "pwoer"; did you mean "power"?'],
    ['node haone power=a b', 'line 1: expected KEY=VALUE, found "b"'],
    ['node haone power= network=lan', 'line 1: a value is missing in "power=network=lan"'],
    ['node haone power=a power=b', 'line 1: power is set twice'],
    ['node haonee', 'line 1: corosync.conf has no node "haonee"; did you mean "haone"?'],
    ['node ha\u200bone', 'invisible character, U+200B'],
    ['node haone\nnode HAONE', 'line 2: "haone" is already defined on line 1'],
    [
      'node haone watchdog=1s',
      'line 1: watchdog="1s" is not a valid timeout; use 2s to 600s, or none',
    ],
    ['times boot=1,5min', 'line 1: boot="1,5min" is not a valid time'],
    [
      'pdu pdu\nnode haone power=pud:1',
      'line 2: there is no pdu or feed or ups named "pud"; did you mean "pdu"?',
    ],
    [
      'feed a\nnode haone power=a:1',
      'line 2: "a:1" names an outlet, but only a PDU has outlets; write power=a',
    ],
    [
      'pdu pdu\nnode haone power=pdu:1\nnode hatwo power=pdu:1',
      'line 3: the outlet "pdu:1" already supplies haone',
    ],
    ['ups a power=b\nups b power=a', 'line 1: "a" supplies itself'],
    ['pdu a device=pdu2', 'line 1: the CIB has no fence device "pdu2"; did you mean "pdu"?'],
    ['pdu a\npdu b\nnode haone power=a:1', 'no PDU has the fence device pdu; add device=pdu'],
    ['bmc b', 'line 1: the BMC "b" needs its node, as in node=haone'],
    ['# only a comment', 'the file describes nothing'],
    ['link 1', 'line 1: corosync.conf has no link 1; add ring1_addr'],
    ['arbitrator', 'line 1: corosync.conf has no quorum device'],
    ['disk d', 'line 1: the cluster has no shared disk for "d"'],
    ['switch a\nswitch b\nlink 0 via=a,b', 'line 3: link 0 has no path from haone to hatwo'],
    ['switch a\npdu pdu network=a', 'line 2: haone has no network path to pdu'],
    ['feed a\n'.repeat(201), 'the file is too large'],
  ];
  for (const [wiring, message] of cases)
    t.match(tryDesign({ crm: WEB + PDU, wiring }), { fault: [message] }, message);
  t.end();
});

void t.test('layers of redundant supplies are limited, and each part is visited once', (t) => {
  const layered = (layers: number, width: number): DesignTexts => {
    const feeds = (layer: number): string[] =>
      layer === 0 ? ['strip'] : Array.from({ length: width }, (_, index) => `f${layer}-${index}`);
    const lines = ['pdu pdu', 'feed strip power=pdu:1', 'node hatwo power=pdu:2'];
    for (let layer = 1; layer <= layers; layer += 1)
      lines.push(...feeds(layer).map((name) => `feed ${name} power=${feeds(layer - 1).join()}`));
    lines.push(`node haone power=${feeds(layers).join()}`);
    return { crm: WEB + PDU, wiring: lines.join('\n') };
  };
  t.same(wiringFindings(designOf(layered(14, 6))), [], 'there are 6^14 paths');
  t.match(tryDesign(layered(40, 2)), {
    fault: ['line 34: the power of "f16-0" passes through too many parts (the limit is 16)'],
  });
  t.end();
});

void t.test('a network with too many paths is refused', (t) => {
  const names = Array.from({ length: 30 }, (_, index) => `s${index}`);
  const mesh = names.map(
    (name, index) =>
      `switch ${name} ${index === 0 ? '' : `network=${names.slice(0, index).join(',')}`}`,
  );
  const wiring = [
    ...mesh,
    'node haone network=s0',
    'node hatwo network=s1',
    'pdu pdu network=s2',
  ].join('\n');
  t.match(tryDesign({ crm: WEB + PDU, wiring }), {
    fault: ['too many network paths from haone to pdu'],
  });
  t.end();
});

void t.test('the derived wiring groups devices by address, and can be read back', (t) => {
  const crm = `${WEB}${BMCS}primitive left stonith:fence_apc params ipaddr=10.0.0.7 pcmk_host_map=haone:1
primitive right stonith:fence_apc_snmp params ipaddr=10.0.0.7 pcmk_host_map=hatwo:2`;
  const texts = { crm, quorum: arbitratorAt('10.0.0.2'), links: 2 };
  const expected = `pdu left network=switch0 device=left,right
switch switch0
node haone power=left:1 network=switch0 watchdog=none
node hatwo power=left:2 network=switch0 watchdog=none
bmc bmc-haone node=haone device=bmc-haone
bmc bmc-hatwo node=hatwo device=bmc-hatwo
arbitrator node=hatwo
link 0 via=switch0
link 1
times boot=60s start=1s stop=1s
`;
  t.equal(printed(texts), expected);
  t.same(
    designOf({ ...texts, wiring: formatWiring(designOf(texts)) }).wiring.plugs,
    designOf(texts).wiring.plugs,
  );
  t.equal(printed({ ...texts, wiring: formatWiring(designOf(texts)) }), expected);
  t.end();
});

void t.test('every part of the wiring has a failure', (t) => {
  const ids = failuresOf(designOf({ crm: WEB + PDU, wiring: WIRING })).map(({ id }) => id);
  t.same(
    ids.join(' ').replace(/\S+:hatwo /g, ''),
    'power:haone hang:haone reset:haone daemon:haone feed:grid ups:battery pdu:pdu outlet:pdu:8 outlet:pdu:1 outlet:pdu:2 switch:lan cable:pdu/lan cable:haone/lan cable:hatwo/lan silent:pdu crash:web stop:web',
  );
  t.end();
});

void t.test('the plugs in the CIB are compared with the wiring', (t) => {
  const cases: readonly (DesignTexts & { readonly why: string; readonly found: string })[] = [
    {
      why: 'correct plugs',
      crm: PDU,
      wiring: 'pdu pdu\nnode haone power=pdu:1\nnode hatwo power=pdu:2',
      found: '',
    },
    {
      why: 'crossed plugs',
      crm: PDU,
      wiring: 'pdu pdu\nnode haone power=pdu:2\nnode hatwo power=pdu:1',
      found: 'crossed-plug haone,crossed-plug hatwo',
    },
    {
      why: 'an empty outlet',
      crm: PDU,
      wiring: 'pdu pdu\nnode haone power=pdu:1\nnode hatwo power=pdu:3',
      found: 'unused-plug hatwo',
    },
    {
      why: 'the outlet of a switch',
      crm: PDU,
      wiring: 'pdu pdu\nswitch s power=pdu:2\nnode hatwo power=pdu:3',
      found: 'crossed-plug hatwo',
    },
    {
      why: 'a second supply in the wall',
      crm: PDU,
      wiring: 'pdu pdu\nfeed wall\nnode haone power=pdu:1,wall',
      found: 'unswitched-supply haone',
    },
    {
      why: 'a UPS between outlet and node',
      crm: PDU,
      wiring: 'pdu pdu\nups u power=pdu:1\nnode haone power=u',
      found: 'unswitched-supply haone',
    },
    {
      why: 'two PDUs on separate levels',
      crm: `${TWO_PDUS}fencing_topology haone: pdu-a pdu-b hatwo: pdu-a pdu-b`,
      found:
        'unswitched-supply haone,unswitched-supply haone,unswitched-supply hatwo,unswitched-supply hatwo',
    },
    {
      why: 'two PDUs on one level',
      crm: `${TWO_PDUS}fencing_topology haone: pdu-a,pdu-b hatwo: pdu-a,pdu-b`,
      found: '',
    },
    { why: 'BMCs alone', crm: BMCS, found: 'bmc-only haone,bmc-only hatwo' },
    { why: 'BMCs and a PDU', crm: BMCS + PDU, found: '' },
    {
      why: 'swapped BMC addresses',
      crm: BMCS + PDU,
      wiring: 'bmc a node=hatwo device=bmc-haone\nbmc b node=haone device=bmc-hatwo',
      found: 'crossed-plug haone,crossed-plug hatwo',
    },
    {
      why: 'two Redfish systems at one address',
      crm: ['haone', 'hatwo']
        .map(
          (node) =>
            `primitive bmc-${node} stonith:fence-redfish params ip=203.0.113.1 systems_uri=/s/${node} pcmk_host_list=${node}\n`,
        )
        .join(''),
      found: 'bmc-only haone,bmc-only hatwo',
    },
    {
      why: 'one BMC for both nodes',
      crm: `${PDU}primitive ipmi stonith:fence_ipmilan params ip=203.0.113.1 pcmk_host_list="haone hatwo"`,
      found: 'crossed-plug hatwo',
    },
  ];
  for (const { why, found, ...texts } of cases)
    t.equal(
      wiringFindings(designOf(texts))
        .map(({ kind, node }) => `${kind} ${node}`)
        .join(),
      found,
      why,
    );
  t.end();
});

void t.test('the wiring files in the manual are valid', (t) => {
  const exampleOf = (page: string): string | undefined =>
    /```text\n((?:#.*\n)?feed [^`]*)```/.exec(
      readFileSync(new URL(`../../../docs/operate/${page}`, import.meta.url), 'utf8'),
    )?.[1];
  const racks = { links: 2, crm: WEB + BMCS + TWO_PDUS, wiring: exampleOf('analyze.md') };
  t.match(printed(racks), 'switch mgmt');
  const devices = ['haone', 'hatwo'].map(
    (node) => `primitive fence-${node} stonith:fence-pdu params pcmk_host_map=${node}:1\n`,
  );
  t.match(
    printed({
      quorum: arbitratorAt(),
      crm: devices.join(''),
      wiring: exampleOf('racks-and-sites.md'),
    }),
    'link 0 via=wan',
  );
  t.end();
});
