/** Tests `crm history`: merging the histories of several nodes, and replaying a decision without one of its causes. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, ok } from '@holdfast/base';
import type { DecisionRecord } from '@holdfast/ipc';
import { logFieldsInText } from '@holdfast/migration/log-fields';
import type { DaemonLogLine } from '#src/host/daemon-log.js';
import { tellDecision } from '#src/commands/history/causes.js';
import { findDecision, findDecisionAt } from '#src/commands/history/find-decision.js';
import { mergeNodeHistories } from '#src/commands/history/merge.js';
import type { NodeHistory } from '#src/commands/history/node-history.js';
import { decisionText, eventLine } from '#src/commands/history/text.js';
import { makeTimeline } from '#src/commands/history/timeline/lanes.js';
import t, { type Test } from 'tap';
import { type InProcess, shellFor } from '../../support/crm.js';
import { fakeDaemon, type FakeDaemon } from '../../support/fake-daemon.js';
import { fence } from '../../support/troubled-pair.js';

/** The current time used by `shellFor`. */
const NOW = Date.UTC(2026, 10, 25);
/** Fifteen minutes before `NOW`. */
const START = NOW - 900_000;

const line = (node: string, atMs: number, event: string, text: string): DaemonLogLine => ({
  ...{ node, atMs, event, text, fields: logFieldsInText(event, text) ?? {} },
  severity: event === 'op-done' || event === 'transition' ? 'info' : 'notice',
});

const decision = (number: number, atMs: number, more: Partial<DecisionRecord>): DecisionRecord => ({
  ...{ number, atMs, node: 'haone', why: 'the membership changed', version: '0.4.0' },
  ...{ summary: ['start web (haone)'], subjects: ['web'], transition: number },
  ...more,
});

/** haone is the DC. The clock of hatwo is 40 s ahead, and hatwo is lost at the end. */
const ONE: NodeHistory = {
  node: 'haone',
  missing: [],
  decisions: [
    decision(1, START, { why: 'the configuration changed', summary: ['start web (hatwo)'] }),
    decision(2, START + 60_000, {}),
  ],
  events: [
    line('haone', START + 50, 'op-done', 'web start on hatwo: exit code 0'),
    line('haone', START + 90, 'op-done', 'web monitor every 2000 ms on hatwo: exit code 0'),
    line('haone', START + 90, 'transition', 'transition 1 is complete'),
    line('haone', START + 58_000, 'link-down', 'link 0 to node 2 is down: it does not answer'),
    line('haone', START + 59_990, 'membership', 'membership changed; members: haone'),
    line('haone', START + 60_020, 'op-done', 'web start on haone: exit code 0'),
    line('haone', START + 60_030, 'transition', 'transition 2 is complete'),
  ],
};
const TWO: NodeHistory = {
  node: 'hatwo',
  missing: [],
  decisions: [decision(1, START - 500_000 + 40_000, { node: 'hatwo' })],
  events: [
    line('hatwo', START + 40_052, 'op-done', 'web start on hatwo: exit code 0'),
    line('hatwo', START + 40_093, 'op-done', 'web monitor every 2000 ms on hatwo: exit code 0'),
    line('hatwo', START + 70_000, 'disk', 'the disk is full'),
  ],
};

void t.test('events are ordered correctly despite clock skew, and duplicates are merged', (t) => {
  const { events, decisions } = mergeNodeHistories([ONE, TWO]);
  t.same(
    events.map(({ event, nodes, atMs }) => [event, nodes.join(), atMs - START]),
    [
      ['op-done', 'haone,hatwo', 50],
      ['op-done', 'haone,hatwo', 90],
      ['disk', 'hatwo', 29_997],
      ['link-down', 'haone', 58_000],
      ['membership', 'haone', 59_990],
      ['op-done', 'haone', 60_020],
    ],
  );
  t.same(
    decisions.map(({ name, end }) => [name, end?.outcome]),
    [
      ['1@hatwo', undefined],
      ['1@haone', 'complete'],
      ['2', 'complete'],
    ],
  );
  t.end();
});

void t.test('a decision is shown with its causes and effects', (t) => {
  const history = mergeNodeHistories([ONE, TWO]);
  const found = findDecision(history.decisions, undefined);
  if (!found.ok) throw new Error(found.fault);
  const actions = ['web start on haone', 'web monitor every 2000 ms on haone'];
  const story = tellDecision(history, found.value, actions);
  t.same(
    story.before.map(({ event }) => event),
    ['disk', 'link-down', 'membership'],
  );
  const text = decisionText(found.value, story);
  t.match(text, /^Decision 2, made by haone on .*: the membership changed\n/);
  t.match(text, /Results:\n.*web start on haone: exit code 0\n/);
  t.match(text, 'web monitor every 2000 ms on haone: no result recorded');
  t.match(text, 'The transition was complete after 30ms.');
  const failed = line('haone', START, 'fence-failed', 'fencing hatwo failed: no answer');
  t.match(eventLine({ ...failed, severity: 'error', nodes: ['haone'] }), /ERROR: fencing hatwo/);
  t.end();
});

void t.test('a decision is found by name or by time', (t) => {
  const { decisions } = mergeNodeHistories([ONE, TWO]);
  t.match(findDecision(decisions, '2'), { ok: true, value: { name: '2' } });
  t.match(findDecision(decisions, '1@hatwo'), { ok: true, value: { node: 'hatwo' } });
  t.match(findDecision(decisions, '1'), {
    fault: '"1" is ambiguous: it matches 1@hatwo and 1@haone; specify one of them',
  });
  t.match(findDecision(decisions, '9'), { fault: /the newest are 1@hatwo, 1@haone, 2$/ });
  t.match(findDecision([], undefined), { fault: 'no decisions have been recorded' });
  const at = (ago: string) => findDecisionAt(decisions, { at: ago, subject: 'web' }, NOW);
  t.match(at('5m'), { value: { name: '2' } }, 'the last decision before that time');
  t.match(at('15m'), { value: { name: '1@haone' } }, 'the decision made in that minute');
  t.match(at('1h'), { fault: /^no decision was recorded before .*; the oldest is from / });
  t.match(at('soon'), { fault: /"soon" is not a valid time/ });
  t.end();
});

void t.test('the decision about a subject is found by its field, whatever the wording', (t) => {
  const made = { node: 'haone', why: '', version: '0.1.0', transition: null, summary: ['any'] };
  const {
    decisions: [template],
  } = mergeNodeHistories([ONE]);
  const decisions = ['web', 'db'].flatMap((name, number) =>
    template === undefined
      ? []
      : [{ ...template, ...made, name, number, atMs: NOW - 300_000 + number, subjects: [name] }],
  );
  t.match(findDecisionAt(decisions, { at: '5m', subject: 'web' }, NOW), { value: { name: 'web' } });
  t.end();
});

const CIB = `<cib have-quorum="1" validate-with="pacemaker-3.7"><configuration><crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"><instance_attributes id="n2"><nvpair id="n2-s" name="standby" value="on"/></instance_attributes></node></nodes><resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m"><nvpair id="m1" name="migration-threshold" value="3"/></meta_attributes></primitive></resources><constraints><rsc_location id="web-likes-hatwo" rsc="web" node="hatwo" score="10"/></constraints></configuration><status><node_state id="1" uname="haone" in_ccm="true" crmd="online" join="member" expected="member"><transient_attributes id="1"><instance_attributes id="s1"><nvpair id="s1-f" name="fail-count-web#start_0" value="3"/><nvpair id="s1-l" name="last-failure-web#start_0" value="1790000000"/></instance_attributes></transient_attributes></node_state><node_state id="2" uname="hatwo" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`;

type Given = { readonly daemon: FakeDaemon; readonly shell: InProcess };

/** Sets up a node with a log, and a decision that could not place web. */
async function given(t: Test): Promise<Given> {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-history-'));
  mkdirSync(join(root, 'var/log/holdfast'), { recursive: true });
  const log = ONE.events.map(({ atMs, text, ...rest }) =>
    JSON.stringify({ level: 30, ...rest, time: atMs, msg: text }),
  );
  writeFileSync(join(root, 'var/log/holdfast/holdfast.log'), `${log.join('\n')}\n{"half`);
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  const daemon = await fakeDaemon(t);
  const heldUp = { summary: [], transition: null, why: 'quorum was gained' };
  daemon.decisions = [
    { decision: decision(2, START + 60_000, heldUp), actions: [], xml: CIB },
    { decision: decision(1, START, {}), actions: ['web start on hatwo'], xml: CIB },
  ];
  const shell = await shellFor(daemon, false, root);
  t.teardown(() => shell.place.shell.client?.close());
  return { daemon, shell };
}

void t.test('the history commands produce the expected output', async (t) => {
  const { shell } = await given(t);
  const shown = async (...words: readonly string[]): Promise<string> => {
    shell.said.out = '';
    shell.said.err = '';
    t.equal(
      await shell.runCommand('history', ...words),
      0,
      `${words.join(' ')}: ${shell.said.err}`,
    );
    return shell.said.out;
  };
  const listed = await shown('list');
  t.match(listed, /^\w+ \w+ \d+ 2026:\n1 {2}\d\d:\d\d:\d\d {2}haone: the membership changed\n/);
  t.match(listed, 'start web (haone)\n');
  t.match(listed, '2  ');
  t.match(listed, 'haone: quorum was gained; no action could be taken');
  t.match(
    shell.said.err,
    'WARNING: could not query the other nodes: ',
    'nodes that were not queried cause a warning',
  );
  t.equal(await shown('--local'), listed, 'an option without a command applies to list');
  t.equal(shell.said.err, '');
  t.match(
    await shown('transitions', '1', '--local'),
    '1 older not shown; to list all: crm history list 2',
  );
  t.match(await shown('show', '1', '--local'), 'web start on hatwo: exit code 0');
  t.match(JSON.parse(await shown('show', '1', '--raw')), { decision: { number: 1 }, xml: CIB });
  t.match(JSON.parse(await shown('list', '--raw')), { node: 'haone', decisions: { length: 2 } });
  t.match(await shown('events', '--local'), 'haone: link 0 to node 2 is down');
  t.notMatch(await shown('resource', 'web', '--local'), 'link 0');
  t.match(await shown('node', 'hatwo', '--local'), 'web start on hatwo');
  t.match(await shown('info', '--local'), 'Decisions: 2, the oldest from 2026-11-2');
  t.match(await shown('timeline', '--local', '--from', '20m'), /\nweb +.*b+.*a+/);
  const replayed = await shown('replay', '2', '--unless', 'fail-count of web on haone');
  t.match(replayed, 'Unless fail-count of web on haone:\n  start web (haone)\n');
  t.equal(await shell.runCommand('history', 'show', '7', '--local'), 1);
  t.match(shell.said.err, 'decision "7" does not exist');
  t.equal(await shell.runCommand('history', 'list', '--from', 'soon'), 64);
});

void t.test('invalid arguments produce a one-line error', async (t) => {
  const { shell } = await given(t);
  const rows = [
    ['list 0', /^ERROR: list: .*1.*"0"/],
    ['node hatow --local', /^ERROR: there is no node hatow.*hatwo.*\n$/],
    ['resource wob --local', /^ERROR: .*wob.*\n$/],
    ['show x --raw', /^ERROR: show --raw: expected the number .*"x"\n$/],
    ['show 1 --local --save-input /no/x', /^ERROR: cannot write \/no\/x: .*\n$/],
  ] as const;
  for (const [line, wanted] of rows) {
    shell.said.err = '';
    t.not(await shell.run(`history ${line}`), 0, line);
    t.match(shell.said.err, wanted);
  }
  t.equal(await shell.run('history list --from 2d --local'), 0, 'days are accepted as a unit');
});

void t.test('explain --at explains a past decision', async (t) => {
  const { shell } = await given(t);
  t.equal(await shell.runCommand('explain', '--at', '5m', 'web'), 0, shell.said.err);
  t.match(
    shell.said.out,
    /^Decision 2, 2026-11-\d\d \S+ on haone: quorum was gained\nweb is stopped/,
  );
  t.match(shell.said.out, 'fail-count 3 of web on haone, migration-threshold 3');
  t.equal(await shell.runCommand('explain', '--at', '5m', 'wob'), 105);
});

void t.test('other nodes are queried over SSH, and those that fail are reported', async (t) => {
  const { daemon, shell } = await given(t);
  daemon.status = {
    ...daemon.status,
    ring: { ...daemon.status.ring, members: ['haone', 'hatwo'] },
  };
  const { io, options } = shell.place.shell;
  const conf = `totem {\n  version: 2\n}\nnodelist {\n${[1, 2]
    .map(
      (id) =>
        `  node {\n    ring0_addr: 10.0.0.${id}\n    name: ha${id === 1 ? 'one' : 'two'}\n    nodeid: ${id}\n  }\n`,
    )
    .join('')}}\n`;
  mkdirSync(join(options.root, 'etc/corosync'), { recursive: true });
  writeFileSync(join(options.root, 'etc/corosync/corosync.conf'), conf);
  shell.files.set(join(options.root, 'etc/corosync/corosync.conf'), conf);
  const asked: string[] = [];
  let answer = { code: 0, stdout: Buffer.from(JSON.stringify(TWO)), stderr: '' };
  const connect = () =>
    Promise.resolve(
      ok({
        target: { user: 'root', host: 'hatwo', port: 22 },
        run: (words: readonly string[]) => {
          asked.push(words.slice(4).join(' '));
          return Promise.resolve(ok(answer));
        },
        readFile: () => Promise.resolve(fail('no')),
        writeFile: () => Promise.resolve(fail('no')),
        end: () => undefined,
      }),
    );
  const host = () =>
    Promise.resolve({ hostname: 'haone', addresses: ['10.0.0.1'], resolved: new Map() });
  const other = await shellFor(daemon, false, options.root, { ...io, connect, host });
  t.teardown(() => other.place.shell.client?.close());
  t.equal(await other.runCommand('history', 'list'), 0);
  t.match(asked[0], /^--root \S+ history list --raw --from 2026-\S+ --to 2026-\S+$/);
  t.match(shell.said.out, '1@hatwo  ');
  answer = { code: 1, stdout: Buffer.from(''), stderr: 'ERROR: "history" of crmsh is not here: …' };
  await other.runCommand('history', 'list');
  t.match(shell.said.err, /from hatwo is unavailable: .* no valid result/);
});

void t.test(
  'a node is shown as present before its first event, unless that event is its join',
  (t) => {
    const joined = line(
      'haone',
      START + 5000,
      'membership',
      'membership changed; members: haone, hatwo',
    );
    const linked = line(
      'haone',
      START + 4000,
      'link-up',
      'link 0 to node 2 is up (1 ms round trip)',
    );
    const nodes = ['haone', 'hatwo'].map((name, at) => ({
      name,
      id: String(at + 1),
      isOnline: true,
    }));
    const subjects = { nodes, resources: [], fences: [], devices: [], links: [] };
    const history = mergeNodeHistories([{ ...ONE, decisions: [], events: [linked, joined] }]);
    const { lanes } = makeTimeline(history, subjects, { fromMs: START, toMs: START + 10_000 });
    const begins = lanes.slice(0, 2).map(({ spans }) => (spans[0]?.fromMs ?? 0) - START);
    t.same(begins, [0, 5000]);
    t.end();
  },
);

void t.test('a failed fencing operation is shown in the lane of its device', (t) => {
  const failed = { state: 'failed', devices: [], startedAtMs: NOW, endedAtMs: NOW + 1 } as const;
  const fences = [
    fence({ ...failed, detail: 'any wording', lastDevice: 'ipmi' }),
    fence({ ...failed, detail: 'sbd is not the device', lastDevice: null }),
  ];
  const subjects = { nodes: [], resources: [], fences, devices: ['ipmi', 'pdu', 'sbd'], links: [] };
  const { lanes } = makeTimeline(mergeNodeHistories([]), subjects, { fromMs: NOW, toMs: NOW + 2 });
  t.same(
    lanes.map(({ name, marks }) => `${name} ${marks.length}`),
    ['ipmi 1'],
  );
  t.end();
});
