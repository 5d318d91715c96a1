import { mock } from 'node:test';
import { epochMs, nodeName } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import t from 'tap';
import {
  SCHEDULER_MEMORY,
  type ScheduleReply,
  startSchedulerWorker,
} from '#src/scheduler/worker.js';

function cibOf(count: number) {
  const resources = Array.from(
    { length: count },
    (_, index) => `<primitive id="r${index}" class="ocf" provider="pacemaker" type="Dummy"/>`,
  );
  const nodes = [1, 2, 3].map((id) => `<node id="${id}" uname="n${id}"/>`).join('');
  const states = [1, 2, 3].map(
    (id) =>
      `<node_state id="${id}" uname="n${id}" in_ccm="true" crmd="online" join="member" expected="member"/>`,
  );
  const read = readCib(
    `<cib have-quorum="1" validate-with="pacemaker-3.7"><configuration><crm_config/><nodes>${nodes}</nodes><resources>${resources.join('')}</resources><constraints/></configuration><status>${states.join('')}</status></cib>`,
  );
  if (!read.ok) throw new Error('no CIB');
  return read.value.cib;
}

type Asked = {
  readonly ask: (seq: number, count: number) => Promise<ScheduleReply | undefined>;
  readonly close: () => Promise<void>;
};

/** Starts a scheduler worker. `ask` schedules a cluster with `count` resources, one request at a time. */
function scheduler(memory = SCHEDULER_MEMORY, limitMs?: number): Asked {
  let answer: (reply: ScheduleReply) => void = () => undefined;
  const worker = startSchedulerWorker(
    (reply) => {
      answer(reply);
    },
    memory,
    limitMs,
  );
  return {
    ask: (seq, count) =>
      new Promise((resolve) => {
        answer = resolve;
        worker.schedule(seq, cibOf(count));
      }),
    close: worker.close,
  };
}

void t.test('a calculation that exceeds the memory limit does not affect later ones', async (t) => {
  const { ask, close } = scheduler({ maxOldGenerationSizeMb: 24, maxYoungGenerationSizeMb: 6 });
  const small = await ask(1, 2);
  t.equal(small?.graph.actions.length, 6, 'each resource is probed on each node');
  const large = await ask(2, 20_000);
  t.equal(large?.seq, 2);
  t.same(large?.graph.actions, []);
  t.match(large?.notes[0]?.text, /more than 24 MB/);
  const again = await ask(3, 2);
  t.equal(again?.graph.actions.length, 6, 'the next calculation succeeds');
  await close();
});

void t.test('a calculation that exceeds the time limit does not affect later ones', async (t) => {
  const { ask, close } = scheduler(SCHEDULER_MEMORY, 500);
  // The simulated clock passes the limit before the thread can reply, and then stops.
  mock.timers.enable({ apis: ['setTimeout'] });
  const late = ask(1, 2);
  for (let elapsedMs = 0; elapsedMs < 600; elapsedMs += 1) mock.timers.tick(1);
  const next = late.then(() => ask(2, 2));
  const [large, again] = await Promise.all([late, next]).finally(() => {
    mock.timers.reset();
  });
  t.match(large, { seq: 1, graph: { actions: [] }, recheckInMs: 60_000 });
  t.match(large?.notes[0]?.text, /did not finish within 500ms/);
  t.equal(again?.graph.actions.length, 6, 'the next calculation succeeds');
  await close();
});

void t.test('a finished move is reported with the CIB version in which it was found', async (t) => {
  const state = `<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources><lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" call-id="5" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:a" transition-magic="0:0;1:1:0:a" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource></lrm_resources></lrm></node_state>`;
  const read = readCib(
    `<cib admin_epoch="0" epoch="7" num_updates="3" have-quorum="1" validate-with="pacemaker-3.7"><configuration><crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><nodes><node id="1" uname="n1"/></nodes><resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints><rsc_location id="cli-prefer-web" rsc="web" node="n1" score="INFINITY"><!-- by root at 2026-11-24T23:00:00Z, until done --></rsc_location></constraints></configuration><status>${state}</status></cib>`,
  );
  if (!read.ok) throw new Error('no CIB');
  const { cib } = read.value;
  const reply = await new Promise<ScheduleReply>((resolve) => {
    const worker = startSchedulerWorker((found) => {
      void worker.close().then(() => {
        resolve(found);
      });
    });
    worker.schedule(1, cib);
  });
  t.same(reply.finishedMoves, { ids: ['cli-prefer-web'], failed: [], base: '0.7.3' });
});

void t.test('the thread serializes the status that it used as input', async (t) => {
  const worker = startSchedulerWorker(() => undefined);
  worker.schedule(1, cibOf(1));
  const text = await worker.statusText(1);
  t.match(text, /^ {2}<status>\n {4}<node_state id="1" uname="n1" [^]*\n {2}<\/status>\n$/);
  await worker.close();
});

void t.test('an exception fails one calculation, which is retried with a backoff', async (t) => {
  let answer: (reply: ScheduleReply) => void = () => undefined;
  const worker = startSchedulerWorker((reply) => {
    answer(reply);
  });
  t.teardown(worker.close);
  const good = cibOf(2);
  const ask = (seq: number, damage: object): Promise<ScheduleReply> =>
    new Promise((resolve) => {
      answer = resolve;
      worker.schedule(seq, { ...good, configuration: { ...good.configuration, ...damage } });
    });
  const failed = { failure: /internal error/, notes: [{ event: 'schedule-failed' }] };
  t.match(await ask(1, { nodes: null }), { ...failed, seq: 1, recheckInMs: 1000 }, 'in the thread');
  t.match(await ask(2, { nodes: Symbol() }), { ...failed, recheckInMs: 2000 }, 'in the transfer');
  const again = await ask(3, {});
  t.same([again.failure, again.graph.actions.length], [undefined, 6]);
});

void t.test('concurrent forecasts each get their own reply', async (t) => {
  const worker = startSchedulerWorker(() => undefined);
  t.teardown(worker.close);
  const facts = { configuredNodes: 1, members: [], proofs: [], arbitrator: undefined };
  const reports = { warnings: [], disks: [], missingFiles: [], failingQueries: [] };
  const input = { cib: cibOf(1), now: epochMs(0), facts, detectMs: 0, ...reports };
  const departure = { nodes: [nodeName('n1')], action: 'stop', isQuorate: true } as const;
  t.match(await Promise.all([worker.forecast({ input }), worker.forecast({ input, departure })]), [
    { forecast: { state: 'not-applicable' } },
    { cost: { lost: [] } },
  ]);
});
