/** Tests that the job of a timer, for which the timer's stop waits, prolongs no outage. */
import t from 'tap';
import {
  decide,
  type Done,
  meta,
  type NodeShape,
  primitive,
  RUNS,
  say,
  type Shape,
  STOPPED,
} from './support/cluster.js';

const TIMER = '<primitive id="job" class="systemd" type="job.timer"/>';
const FILES = '<primitive id="files" class="ocf" provider="heartbeat" type="Filesystem"/>';
const CRASHED: Done = ['start 0', '!monitor/10000 7'];
const BAN = '<rsc_location id="ban" rsc="app" node="haone" score="-INFINITY"/>';

type Site = { readonly app: Done; readonly moves?: true; readonly hasFiles?: true };

/** The group has a program before the timer, and one after it. */
function shapeOf({ app, moves, hasFiles }: Site): Shape {
  const node = (done: Done, own: Done): NodeShape => ({
    is: 'online',
    has: {
      ...(hasFiles && { 'files Filesystem': done }),
      ...{ app: own, 'job job.timer - systemd': done, web: done },
    },
  });
  const members = `${hasFiles ? FILES : ''}${primitive('app')}${TIMER}${primitive('web')}`;
  return {
    resources: `<group id="shop">${meta('shop', { 'resource-stickiness': '100' })}${members}</group>`,
    constraints: moves ? BAN : '',
    nodes: { haone: node(RUNS, app), hatwo: node(STOPPED, STOPPED) },
  };
}

function jobTreatment(shape: Shape): string {
  const stop = decide(shape).graph.actions.find(
    (each) => each.kind === 'resource' && each.resource === 'job' && each.task === 'stop',
  );
  if (stop?.kind !== 'resource') return 'keeps running';
  return stop.parameters['CRM_meta_stop_grace'] === undefined ? 'may finish' : 'is stopped';
}

void t.test('only an unmount or a planned move waits for a job', (t) => {
  const rows: readonly [Site, string][] = [
    [{ app: CRASHED }, 'keeps running'],
    [{ app: CRASHED, hasFiles: true }, 'keeps running'],
    [{ app: CRASHED, moves: true }, 'is stopped'],
    [{ app: CRASHED, moves: true, hasFiles: true }, 'may finish'],
    [{ app: RUNS, moves: true }, 'may finish'],
  ];
  for (const [site, expected] of rows)
    t.equal(jobTreatment(shapeOf(site)), expected, JSON.stringify(site));
  t.end();
});

void t.test('the programs on both sides of a timer still restart in their order', (t) => {
  const lines = say(shapeOf({ app: CRASHED })).map((line) => line.replace(/ after .*/, ''));
  t.same(
    lines.filter((line) => !/^cancel|is implied$/.test(line)),
    ['stop web', 'stop app', 'start app', 'start web'].map((each) => `${each} on haone`),
  );
  t.end();
});

void t.test('in a planned move, the address of a service waits for the job', (t) => {
  const history = (done: Done) => ({ app: done, address: done, 'job job.timer - systemd': done });
  const follows = (id: string): string =>
    `<rsc_colocation id="${id}-with" rsc="${id}" with-rsc="app" score="INFINITY"/><rsc_order id="${id}-after" first="app" then="${id}"/>`;
  const lines = say({
    resources: primitive('app') + primitive('address') + TIMER,
    constraints: BAN + follows('address') + follows('job'),
    nodes: {
      haone: { is: 'online', has: history(RUNS) },
      hatwo: { is: 'online', has: history(STOPPED) },
    },
  });
  t.ok(lines.includes('stop address on haone after stop job on haone'), lines.join('\n'));
  t.end();
});
