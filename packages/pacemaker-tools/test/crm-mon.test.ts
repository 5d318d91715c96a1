import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ok } from '@holdfast/base';
import { GOLDEN, missing } from '@holdfast/base/test/needs.js';
import { casesPath } from '@holdfast/base/test/third-party.js';
import { firstChild, readCib } from '@holdfast/cib';
import type { ToolCib } from '#src/index.js';
import t from 'tap';
import { type Answers, callTool, type Ended } from './call.js';
import { recordedCib } from './recorded.js';

function live(cib: string): Answers {
  return {
    'cib.read': () => ok(read(cib)),
    'fence.history': () => ok({ entries: [FENCED, FAILED] }),
  };
}

function read(text: string): ToolCib {
  const document = readCib(text);
  if (!document.ok) throw new Error(JSON.stringify(document.fault));
  const { cib, root } = document.value;
  const read = { cib, root, configuration: firstChild(root, 'configuration') };
  return read;
}

const FENCED = {
  id: '1',
  target: 'node2',
  action: 'reboot',
  state: 'done',
  origin: 'node1',
  tried: [],
  detail: '',
  progress: null,
  devices: ['pdu'],
  startedAtMs: Date.UTC(2026, 10, 23, 20, 0, 0),
  endedAtMs: Date.UTC(2026, 10, 23, 20, 0, 9),
} as const;

const FAILED = { ...FENCED, id: '2', action: 'off', state: 'failed', detail: 'no answer' } as const;

function fromFile(line: string, cib: string): Ended {
  const answers: Answers = { 'file.read': () => ok(new TextEncoder().encode(cib)) };
  return callTool(line, answers, { CIB_file: '/dev/fd/63' });
}

void t.test("the XML output matches Pacemaker's for the same cluster", (t) => {
  const said = readFileSync(join(GOLDEN, 'runtime/tools-attributes.out'), 'utf8').split('\n');
  const first = said.indexOf('  <nodes>');
  const last = said.findIndex((line) => line.includes('<clone id="sc"'));
  t.ok(first > 0 && last > first, 'the recording has nodes and resources');
  const { code, stdout } = callTool('crm_mon -1X', live(recordedCib()));
  t.equal(code, 0);
  t.match(stdout, said.slice(first, last + 1).join('\n'));
  t.match(stdout, '<crm_mon version="2.1.5">\n  <pacemakerd sys_from="pacemakerd" state="running"');
  t.end();
});

void t.test('the simple status for monitoring is one line', (t) => {
  const { stdout } = callTool('crm_mon -s', live(recordedCib()));
  t.equal(stdout, 'CLUSTER OK: 2 nodes online, 3 resource instances configured\n');
  t.end();
});

const SMALL = `<cib validate-with="none" have-quorum="1" dc-uuid="1"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/></nodes><resources/>
<constraints><rsc_ticket id="t" rsc="x" ticket="siteA"/></constraints></configuration>
<status><node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`;

void t.test('a CIB can be read from a pipe and need not follow a schema', (t) => {
  const { code, stdout, asked } = fromFile('crm_mon -1c', SMALL);
  t.equal(code, 0);
  t.same(asked, [{ name: 'file.read', params: { path: '/dev/fd/63' } }]);
  t.match(stdout, 'Node List:\n  * Online: [ node1 ]\n');
  t.match(stdout, 'Active Resources:\n  * No active resources\n\nTickets:\n  * siteA: revoked\n');
  t.end();
});

void t.test('sections are included and excluded in the order given', (t) => {
  t.equal(
    fromFile('crm_mon -1 --exclude=all --include=nodes', SMALL).stdout,
    'Node List:\n  * Online: [ node1 ]\n',
  );
  t.equal(fromFile('crm_mon -1 --include=nodes --exclude=all', SMALL).stdout, '');
  const { code, stderr } = fromFile('crm_mon -1 --include=nods', SMALL);
  t.equal(code, 64);
  t.match(stderr, /^crm_mon: --include options: all, attributes, bans, /);
  t.end();
});

void t.test('the fencing history is shown at the requested level', (t) => {
  const lines = (line: string): readonly string[] =>
    callTool(line, live(SMALL))
      .stdout.split('\n')
      .filter((each) => each.includes(' of node2 '));
  const failed =
    "  * turning off of node2 failed (no answer): delegate=node1, client=holdfastd, origin=node1, last-failed='";
  t.match(lines('crm_mon -1'), [failed]);
  t.equal(lines('crm_mon -1m').length, 2);
  t.same(lines('crm_mon -1 -m0'), []);
  t.end();
});

void t.test('in daemon mode, the page is rewritten periodically', (t) => {
  let page = '';
  const answers: Answers = {
    ...live(SMALL),
    'file.write': ({ content }) => {
      page = String(content);
      return ok(undefined);
    },
  };
  const line = 'crm_mon -p /run/mon.pid -d -i 15 --output-as=html --output-to=/var/www/status.html';
  const { code, stdout, repeat } = callTool(line, answers);
  t.equal(code, 0);
  t.equal(stdout, '');
  t.same(repeat, { everyMs: 15_000, isDaemon: true, pidFile: '/run/mon.pid' });
  t.match(page, '<meta http-equiv="refresh" content="15">');
  t.match(page, '<h2>Node List</h2>\n<ul>\n<li>\n<span class="online">Online: [ node1 ]</span>');
  t.end();
});

void t.test('an unsupported option is reported', (t) => {
  const { code, stderr } = fromFile('crm_mon -1W', SMALL);
  t.equal(code, 3);
  t.match(stderr, /^crm_mon: --watch-fencing is not supported: .*alert/);
  t.end();
});

/**
 * One case for each kind of resource and failure, excluding output that is worded differently in other Pacemaker
 * versions.
 */
const ALIKE = ['bundle-interleave-promote', 'bug-cl-5212', 'cloned-group', 'ticket-clone-22'];

const TOOL = '/usr/sbin/crm_mon';
const needs = { packages: ['pacemaker-cli-utils'], cases: ['pacemaker'] } as const;

void t.test(
  'the output for recorded clusters matches the installed crm_mon',
  { skip: missing(needs) },
  (t) => {
    for (const name of ALIKE) {
      const path = join(casesPath('pacemaker'), 'xml', `${name}.xml`);
      // Use the property name that the installed version supports.
      const cib = readFileSync(path, 'utf8').replaceAll('"fencing-enabled"', '"stonith-enabled"');
      const CIB_file = join(t.testdir({ 'cib.xml': cib }), 'cib.xml');
      for (const words of [
        ['-1'],
        ['-1nA'],
        ['-1rAcL'],
        ['-1rRA'],
        ['-1b'],
        ['-1nbr'],
        ['--output-as=xml'],
      ]) {
        const theirs = spawnSync(TOOL, words, { env: { CIB_file }, encoding: 'utf8' }).stdout;
        const ours = fromFile(['crm_mon', ...words].join(' '), cib).stdout;
        t.equal(withoutTime(ours), withoutTime(theirs), `${name} ${words.join(' ')}`);
      }
    }
    t.end();
  },
);

function withoutTime(text: string): string {
  return text.replace(/Last updated:.*|<last_update .*|<pacemaker-result .*/g, '');
}
