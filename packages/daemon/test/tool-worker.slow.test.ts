/** Tests running tools in a worker thread. */
import { readCib } from '@holdfast/cib';
import { CRM_EXIT, planToolCall, type ToolCall } from '@holdfast/pacemaker-tools';
import t from 'tap';
import { ToolWorker } from '#src/tools/worker.js';

const read = readCib(`<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
<configuration><crm_config><cluster_property_set id="c">
<nvpair id="c-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes/><resources/><constraints/></configuration><status/></cib>`);
if (!read.ok) throw new Error('the test writes no XML');
const reading = read.value;

const CALL: ToolCall = {
  program: 'crm_verify',
  words: ['--live-check'],
  environment: {},
  user: 'root',
  node: { name: 'haone', id: 1 },
  host: 'haone',
  nowMs: 0,
  version: '0.1.0',
};

async function verify(worker: ToolWorker): Promise<number> {
  const run = worker.run(CALL);
  const first = await run.begin();
  if (first.done) throw new Error('it has read nothing');
  t.equal(first.value.name, 'cib.read');
  const second = await run.answerCib(reading, { kind: 'full' });
  t.match(second, { done: false, value: { name: 'cluster.status' } });
  const end = await run.answer({ ok: true, value: { quorum: { device: null } } });
  run.close();
  if (!end.done) throw new Error(`it asks for ${end.value.name} too`);
  return end.value.code;
}

void t.test('calls work concurrently, and again after the thread was idle', async (t) => {
  const worker = new ToolWorker(10);
  t.teardown(() => worker.close());
  t.same(await Promise.all([verify(worker), verify(worker), verify(worker)]), [0, 0, 0]);
  await new Promise((resolve) => setTimeout(resolve, 100));
  t.equal(await verify(worker), 0, 'the document is sent to the new thread');
});

void t.test('a call that exceeds the time limit is aborted', async (t) => {
  const worker = new ToolWorker(10, 1);
  t.teardown(() => worker.close());
  // The worker's own handles do not keep the process alive.
  const alive = setInterval(() => undefined, 1000);
  const step = await worker.run(CALL).begin();
  clearInterval(alive);
  t.match(step, { done: true, value: { code: CRM_EXIT.timeout, stderr: /^aborted/ } });
});

void t.test('calls with an expression, a long patch or a CIB file run in the thread', (t) => {
  const isLong = (line: string, environment = {}): boolean => {
    const [program = '', ...words] = line.split(' ');
    return planToolCall({ ...CALL, program, words, environment }).isLong;
  };
  for (const line of [
    'cibadmin -Q -A //a',
    'cibadmin -Q --no-children -A //a[//b]',
    'cibadmin --delete --no-children -A //a',
    'cibadmin --patch -p',
    'cibadmin --patch -X -',
    'cibadmin --patch -X <diff/> -x large.xml',
    `cibadmin --patch -X <diff>${'<change/>'.repeat(500)}</diff>`,
    'crm_diff',
    'crm_attribute -P a',
  ])
    t.ok(isLong(line), line);
  t.ok(isLong('crm_mon -1', { CIB_file: 'cib.xml' }));
  for (const line of [
    'cibadmin -Ql',
    'cibadmin -Q --no-children -A //node_state',
    'cibadmin -Q --no-children -A /cib',
    'cibadmin --patch -X <diff/>',
    'crm_attribute -n a',
    'crm_mon -1',
  ])
    t.notOk(isLong(line), line);
  t.end();
});
