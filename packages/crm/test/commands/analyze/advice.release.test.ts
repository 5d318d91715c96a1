/** Applies the commands that `crm analyze` recommends to a copy of the design, and analyzes the result. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import {
  arbitratorAt,
  BMCS,
  cibOf,
  confText,
  type DesignTexts,
  PDU,
  SBD,
  TWO_PDUS,
  WEB,
} from '@holdfast/analysis/test/support/designs.js';
import { missing } from '@holdfast/base/test/needs.js';
import { formatXml } from '@holdfast/cib';
import { crm } from '../../support/crm.js';

type Report = {
  readonly rows: readonly { readonly row: string; readonly id: string }[];
  readonly singlePointsOfFailure: readonly {
    readonly rows: readonly string[];
    readonly fix: { readonly commands: readonly string[] };
  }[];
};

/** `id` is the row that the advice must repair. */
type Case = DesignTexts & { readonly why: string; readonly id: string };

const CROSSED = 'pdu pdu\nnode haone power=pdu:2\nnode hatwo power=pdu:1';

const CASES: readonly Case[] = [
  { why: 'no fencing', id: 'link:0', crm: `${WEB}property stonith-enabled=false` },
  {
    why: 'no fencing and no quorum',
    id: 'link:0',
    crm: `${WEB}property stonith-enabled=false no-quorum-policy=ignore`,
  },
  { why: 'only BMCs', id: 'power:haone', crm: WEB + BMCS },
  { why: 'crossed plugs', id: 'hang:haone', crm: WEB + PDU, wiring: CROSSED },
  {
    why: 'two supplies on separate levels',
    id: 'hang:haone',
    crm: `${WEB}${TWO_PDUS}fencing_topology haone: pdu-a pdu-b hatwo: pdu-a pdu-b`,
  },
  { why: 'no wait_for_all', id: 'link:0', crm: WEB + PDU, quorum: 'two_node: 1\nwait_for_all: 0' },
  {
    why: 'quorum is ignored',
    id: 'link:0',
    crm: `${WEB}${PDU}property no-quorum-policy=ignore`,
    quorum: '',
  },
  { why: 'no two_node', id: 'power:haone', crm: WEB + PDU, quorum: '' },
  {
    why: 'one switch for the link and the PDU',
    id: 'switch:lan',
    crm: WEB + PDU,
    wiring: 'switch lan\npdu pdu network=lan\nlink 0 via=lan',
  },
  {
    why: 'one switch for the link and the shared disk',
    id: 'switch:lan',
    crm: WEB + SBD,
    wiring: 'switch lan\ndisk lun network=lan\nlink 0 via=lan',
  },
  { why: 'no monitor', id: 'crash:web', crm: PDU + WEB.replace('interval=10s', 'interval=0') },
  {
    why: 'an ignored stop failure',
    id: 'stop:web',
    crm: PDU + WEB.replace('op monitor', 'op stop interval=0 on-fail=ignore op monitor'),
  },
  { why: 'requires=quorum', id: 'hang:haone', crm: `${WEB}${PDU}rsc_defaults requires=quorum` },
  {
    why: 'a node in standby',
    id: 'power:haone',
    crm: `node 2: hatwo attributes standby=on\n${WEB}${PDU}`,
  },
  {
    why: 'a forgotten ban',
    id: 'power:haone',
    crm: `${WEB}${PDU}location cli-ban-web-on-hatwo web -inf: hatwo`,
  },
];

async function checkAdvice(t: Test, texts: Case): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-analyze-'));
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  const [conf, cib, wiring] = [
    join(root, 'etc/corosync/corosync.conf'),
    join(root, 'cib.xml'),
    join(root, 'wiring'),
  ];
  mkdirSync(join(root, 'etc/corosync'), { recursive: true });
  writeFileSync(conf, confText(texts));
  writeFileSync(cib, formatXml(cibOf(texts.crm)));
  writeFileSync(wiring, texts.wiring ?? 'link 0');
  process.env['CIB_file'] = cib;
  const run = (...words: readonly string[]): ReturnType<typeof crm> =>
    crm({ path: join(root, 'no-daemon') }, ['--root', root, ...words]);
  const analyze = async (...words: readonly string[]): Promise<unknown> =>
    JSON.parse(
      (await run('analyze', '--json', '--corosync-conf', conf, '--wiring', wiring, ...words)).out,
    );
  const before = (await analyze()) as Report;
  const label = before.rows.find(({ id }) => id === texts.id)?.row ?? '';
  const commands =
    before.singlePointsOfFailure.find(({ rows }) => rows.includes(label))?.fix.commands ?? [];
  t.not(commands.length, 0, 'the row is a single point of failure with a fix');
  for (const command of commands) {
    // These commands need the other node or the arbitrator.
    if (/^crm corosync (push|reload)/.test(command)) continue;
    if (command.startsWith('crm cluster init qdevice')) {
      writeFileSync(conf, confText({ quorum: `wait_for_all: 1\n${arbitratorAt()}` }));
      continue;
    }
    const filled = command
      .replace('ADDRESS', '203.0.113.3')
      .replace('ADDRESS', '203.0.113.4')
      .replace('OUTLET', '1')
      .replace('OUTLET', '2');
    const { code, err } = await run(...filled.replaceAll('"', '').split(' ').slice(1));
    t.equal(code, 0, command, { err });
  }
  t.match(await analyze('--show', texts.id), {
    verdict: /^(continues|fails-over)$/,
    cause: null,
    unconfirmed: { length: 0 },
  });
}

/** Without a daemon, only root can check a new resource against its agent. */
const skip = missing({ root: true });

for (const texts of CASES) void t.test(texts.why, { skip }, (t) => checkAdvice(t, texts));
