/** Tests which decisions the DC keeps on disk, and that each can be replayed from its stored input. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { epochMs } from '@holdfast/base';
import { type Cib, formatXml, readCib, statusToXml } from '@holdfast/cib';
import type { DecisionRecord } from '@holdfast/ipc';
import { schedule } from '@holdfast/scheduler';
import t, { type Test } from 'tap';
import { decisionInputText } from '#src/api/configuration/cib-document.js';
import { DecisionFiles } from '#src/storage/decision-files.js';
import { DecisionRecorder } from '#src/storage/decision-recorder.js';
import { surplusDecisions } from '#src/storage/decision-retention.js';

const MADE: Omit<DecisionRecord, 'number'> = {
  ...{ node: 'haone', atMs: 1_790_000_000_123, why: 'the configuration changed' },
  ...{ summary: ['start web (haone)'], transition: 7, version: '0.3.0' },
};

function stateFolder(t: Test): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-decisions-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true, force: true });
  });
  return directory;
}

void t.test('stored decisions survive a daemon restart', async (t) => {
  const directory = stateFolder(t);
  const told: string[] = [];
  const files = new DecisionFiles(directory, ({ text }) => told.push(text));
  t.same(await files.list(), []);
  await files.keep(MADE, ['web start on haone'], '<cib/>');
  await files.keep({ ...MADE, transition: 8 }, [], '<cib epoch="4"/>');
  const next = new DecisionFiles(directory, ({ text }) => told.push(text));
  t.same(await next.list(), [
    { number: 2, ...MADE, transition: 8 },
    { number: 1, ...MADE },
  ]);
  t.same(await next.find(1), {
    decision: { number: 1, ...MADE },
    ...{ actions: ['web start on haone'], xml: '<cib/>' },
  });
  t.equal(await next.find(3), undefined);
  await next.makeRoom();
  t.same(await next.list(), []);
  await next.keep(MADE, [], '<cib/>');
  t.same((await next.list())[0]?.number, 3, 'numbers are not reused');
  t.same(told, ['deleted the stored decisions because the disk is full']);
});

void t.test('listing the decisions during the first write loses none of them', async (t) => {
  const files = new DecisionFiles(stateFolder(t), () => undefined);
  const written = files.keep(MADE, [], '<cib/>');
  await Promise.resolve();
  await Promise.all([written, files.list(), files.list()]);
  await files.keep(MADE, [], '<cib/>');
  t.same(
    (await files.list()).map(({ number }) => number),
    [2, 1],
  );
});

void t.test('a failure to store decisions is logged once and is not fatal', async (t) => {
  const directory = stateFolder(t);
  writeFileSync(join(directory, 'decisions'), 'not a directory');
  const told: string[] = [];
  const files = new DecisionFiles(directory, ({ text }) => told.push(text));
  await files.keep(MADE, [], '<cib/>');
  await files.keep(MADE, [], '<cib/>');
  t.equal(told.length, 1);
  t.match(told[0], /^could not store scheduler decisions: /);
  t.same(readdirSync(directory), ['decisions']);
});

void t.test('the oldest decisions are deleted to meet the count and size limits', (t) => {
  const kept = (count: number, bytes: number) =>
    Array.from({ length: count }, (_, index) => ({ number: index + 1, bytes, topic: `${index}` }));
  t.equal(surplusDecisions([]).length, 0);
  t.equal(surplusDecisions(kept(500, 1000)).length, 0);
  t.equal(surplusDecisions(kept(503, 1000)).length, 3);
  t.equal(surplusDecisions(kept(20, 2 ** 21)).length, 4, '32 MiB');
  t.equal(surplusDecisions(kept(1, 2 ** 30)).length, 0, 'the newest decision is always kept');
  t.end();
});

void t.test('a crash loop displaces only its own decisions', async (t) => {
  const directory = stateFolder(t);
  const keep = async (line: string, count: number) => {
    const files = new DecisionFiles(directory, () => undefined);
    for (let index = 0; index < count; index += 1)
      await files.keep({ ...MADE, summary: [line] }, [], '<cib/>');
    return files;
  };
  await keep('fence hatwo (reboot)', 2);
  await keep('recover web (haone)', 490);
  const numbers = (await (await keep('recover web (haone)', 20)).list()).map(
    ({ number }) => number,
  );
  t.same([numbers.length, numbers[0], numbers.slice(-4)], [500, 512, [16, 3, 2, 1]]);
});

const STATE = (id: number, name: string, inside: string): string =>
  `<node_state id="${id}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">${inside}</node_state>`;
const FAILED = `<transient_attributes id="1"><instance_attributes id="s"><nvpair id="f" name="fail-count-web#monitor_10000" value="1"/></instance_attributes></transient_attributes><lrm id="1"><lrm_resources><lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1789999000" transition-key="1:1:0:a" transition-magic="0:0;1:1:0:a"/><lrm_rsc_op id="web_last_failure_0" operation_key="web_monitor_10000" operation="monitor" call-id="6" rc-code="7" op-status="0" interval="10000" last-rc-change="1789999900" transition-key="2:1:0:a" transition-magic="0:7;2:1:0:a"/></lrm_resource></lrm_resources></lrm>`;
const DOCUMENT = `<cib admin_epoch="0" epoch="3" num_updates="0" have-quorum="0" validate-with="pacemaker-3.7"><configuration><crm_config/><nodes><node id="1" uname="haone"/></nodes><resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="m" name="monitor" interval="10s"/></operations></primitive></resources><constraints/></configuration><status/></cib>`;

/** Returns scheduler input as the controller provides it, with a member and a watchdog that are not in the document. */
function asked(): { readonly cib: Cib; readonly root: ReturnType<typeof rootOf> } {
  const root = rootOf(DOCUMENT);
  const live = readCib(
    DOCUMENT.replace('have-quorum="0"', 'have-quorum="1"')
      .replace('</nodes>', '<node id="2" uname="hatwo"/></nodes>')
      .replace(
        '<crm_config/>',
        '<crm_config><cluster_property_set id="watchdogs-seen"><nvpair id="w" name="have-watchdog" value="true"/></cluster_property_set></crm_config>',
      )
      .replace(
        '<status/>',
        `<status>${STATE(1, 'haone', FAILED)}${STATE(2, 'hatwo', '')}</status>`,
      ),
  );
  if (!live.ok) throw new Error('no CIB');
  return { root, cib: live.value.cib };
}

function rootOf(text: string) {
  const read = readCib(text);
  if (!read.ok) throw new Error('no CIB');
  return read.value.root;
}

void t.test('replaying the stored input gives the same decision', (t) => {
  const { cib, root } = asked();
  const now = epochMs(MADE.atMs);
  const text = decisionInputText({ cib, root }, formatXml(statusToXml(cib.status), 1), now);
  const again = readCib(text);
  if (!again.ok) throw new Error(text);
  const [first, second] = [cib, again.value.cib].map((each) => schedule({ cib: each, now }));
  t.ok((first?.graph.actions.length ?? 0) > 2);
  t.same(second, first);
  t.equal(
    again.value.cib.attributes['execution-date'],
    '1790000000',
    'the date is in the format that crm_simulate expects',
  );
  t.end();
});

void t.test(
  'decisions with actions are kept, and a repeated blocked decision only once',
  async (t) => {
    const kept: DecisionRecord[] = [];
    const recorder = new DecisionRecorder('haone', {
      keep: (made) => {
        kept.push({ number: kept.length + 1, ...made });
        return Promise.resolve();
      },
    });
    const scheduler = { statusText: () => Promise.resolve('<status/>\n') };
    const answer = async (
      seq: number,
      transition: number | null,
      ...summary: readonly string[]
    ) => {
      recorder.onQuestion({ seq, why: `reason ${seq}`, ...asked() });
      const decision = { atMs: seq, summary, subjects: [], actions: [] };
      await recorder.onAnswer({ seq, decision }, transition, scheduler);
    };
    await answer(1, 1, 'start web (haone)');
    await answer(2, null);
    await answer(3, null, 'start web (haone), due to no quorum (blocked)');
    await answer(4, null, 'start web (haone), due to no quorum (blocked)');
    await answer(5, null);
    await answer(6, null, 'start web (haone), due to no quorum (blocked)');
    recorder.onQuestion({ seq: 8, why: '', ...asked() });
    await recorder.onAnswer(
      { seq: 7, decision: { atMs: 7, summary: ['x'], subjects: [], actions: [] } },
      null,
      scheduler,
    );
    t.same(
      kept.map(({ why, transition, version }) => [why, transition, version]),
      [
        ['reason 1', 1, '0.3.0'],
        ['reason 3', null, '0.3.0'],
        ['reason 6', null, '0.3.0'],
      ],
    );
  },
);
