/** Runs the watch of one in-memory node against a real kernel and a real server, in a network namespace. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { fileURLToPath } from 'node:url';
import { epochMs } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { cibSnapshot, type OperatorAnswer } from '@holdfast/controller';
import type { NodeInput } from '@holdfast/node';
import { ask } from '@holdfast/node/test/support/cluster.js';
import { startDesign } from '@holdfast/node/test/support/failing-resources.js';
import { isCurrentPass } from '@holdfast/recovery';
import { readClusterStatus } from '@holdfast/status';
import t, { type Test } from 'tap';
import { planServiceChecks, runServiceTarget } from '#src/rehearsal/service-checks.js';
import { readMemberEntries } from '#src/members/reports.js';
import { ServiceWatch } from '#src/services/watch.js';
import { designOf } from './support/served-pair.ts';

/** The guest keeps the bridge's carrier up. */
const NETWORK = `link add br0 up type bridge
link add eth1 up master br0 type veth peer name switch
link add veth1 up master br0 type veth peer name guest
link set switch up
link set guest up
link set lo up
address add 192.0.2.1/24 dev br0
address add 192.0.2.10/32 dev br0`;

function ip(input: string): void {
  execFileSync('ip', ['-batch', '-'], { input });
}

async function watchesNode(t: Test): Promise<void> {
  ip(NETWORK);
  let status = 200;
  const server = createServer((_, response) => response.writeHead(status).end());
  await once(server.listen(80), 'listening');
  const { c, a } = startDesign(designOf({ meta: { 'service-check': 'http://localhost/' } }));
  const inputs: NodeInput[] = [];
  const watch = new ServiceWatch({
    parts: { root: '/', node: a.machine, log: { write: () => undefined } },
    nodeInput: (input) => inputs.push(input),
    request: (request) => Promise.resolve(ask(c, a, request)() as OperatorAnswer),
  });
  t.teardown(() => {
    watch.close();
    server.close();
  });
  const read = () => readClusterStatus(cibSnapshot(a.machine.controller), epochMs(0));
  const untilLink = (state: string) =>
    eventually(`the link is ${state}`, () => read().nodes[0]?.attributes.get('#link-ip') === state);
  await untilLink('up');
  await eventually('the check passes', () =>
    readMemberEntries(a.machine, 'checks', ['a']).some(
      (each) => each.passId !== undefined && isCurrentPass(each, watch.checked()),
    ),
  );

  const plan = () =>
    planServiceChecks(
      { check: (_, target, ms) => runServiceTarget(watch.checked(), target, ms) },
      read(),
      {
        ...{ node: 'a', peer: 'b' },
        moves: [{ resource: 'site', task: 'start', to: 'b' }],
      },
    );
  t.match(await plan(), [{ target: 'service://active/web' }, { target: 'service://client/web' }]);
  status = 500;
  await t.rejects(plan(), /already fails: HTTP status 500/);
  status = 403;
  await t.rejects(plan(), /already fails: HTTP status 403/);
  status = 200;

  ip('address delete 192.0.2.10/32 dev br0');
  await eventually('the monitor is due', () => inputs.length > 0);
  t.same(inputs[0], { kind: 'monitor-due', resource: 'ip' });
  const monitor = [...a.machine.executor.lanes.values()].flatMap(({ recurring }) => recurring);
  t.same(
    monitor
      .filter(({ op }) => watch.prepare(op).parameters['CRM_meta_restore'] === 'true')
      .map(({ op }) => op.resource),
    ['ip'],
  );
  const pulledAt = performance.now();
  ip('link set switch down');
  await untilLink('down');
  t.comment(`published after ${Math.round(performance.now() - pulledAt)} ms`);
  ip('link set switch up');
  await untilLink('unsettled');
}

if (process.argv.includes('--in-namespace'))
  void t.test('links, addresses and checks are watched', watchesNode);
else {
  const args = ['--net', process.execPath, fileURLToPath(import.meta.url), '--in-namespace'];
  void t.spawn(
    'unshare',
    args,
    { skip: missing({ root: true, packages: ['iproute2', 'nftables'] }) },
    'in a namespace',
  );
}
