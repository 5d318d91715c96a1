/** Tests the warnings of commands that take a node away or move a service, with the real shell, API and nodes. */
import { milliseconds } from '@holdfast/base';
import { shellFor } from '@holdfast/crm/test/support/crm.js';
import { serveNode } from '@holdfast/daemon/test/support/api.js';
import { agent } from '@holdfast/dummy';
import { ask, type Cluster, form, type Host } from '@holdfast/node/test/support/cluster.js';
import { three, two } from '@holdfast/node/test/support/fencing.js';
import t, { type Test } from 'tap';

/** Returns functions that run a command from a script, and on a terminal whose user declines every question. */
async function shellsOn(t: Test, c: Cluster, host: Host) {
  const path = await serveNode(t, {
    machine: host.machine,
    request: (request) => ask(c, host, request)(),
    metadata: agent.metadata(),
  });
  const runWith = (io: Parameters<typeof shellFor>[3]) => async (line: string) => {
    const shell = await shellFor({ path }, false, '/nonexistent', io);
    const code = await shell.runCommand(...line.split(' '));
    shell.place.shell.client?.close();
    return { code, err: shell.said.err };
  };
  const terminal = runWith({
    confirm: () => Promise.resolve(false),
    ask: () => Promise.resolve('n'),
  });
  return { script: runWith({}), terminal };
}

const DECLINED = { code: 107, err: 'ERROR: nothing was stopped\n' };

void t.test('a command that would cost the quorum says so, even for an idle node', async (t) => {
  const { c, a, b, d } = three();
  const { terminal } = await shellsOn(t, c, b);
  t.same(await terminal('cluster stop'), DECLINED);
  ask(c, d, { kind: 'stop' });
  form(c, [a, b]);
  const err = /will cost the cluster its quorum and stop web\n.*without b.*\n {2}c is offline/;
  for (const line of ['cluster stop', 'cluster restart', 'node fence b', 'fence drill b --really'])
    t.match(await terminal(line), { code: 107, err }, line);
  t.notMatch((await terminal('node fence c')).err, /WARNING/, 'an absent node costs nothing');
  t.same(await terminal('node standby b'), { code: 0, err: '' }, 'a node in standby still votes');
  const { quorum } = b.machine;
  quorum.config = { ...quorum.config, downscale: { floor: 1 } };
  quorum.expectedVotes = 2;
  t.same(await terminal('cluster stop'), DECLINED, 'allow_downscale applies to a clean stop');
  t.match(await terminal('fence off b'), { err });
  t.equal(quorum.expectedVotes, 2);
});

void t.test('a pair with an arbitrator can spare a node only while it has the vote', async (t) => {
  const { c, a, b } = two();
  const { terminal } = await shellsOn(t, c, b);
  const { quorum } = b.machine;
  const ms = milliseconds(10_000);
  const device = { votes: 1, timeoutMs: ms, syncTimeoutMs: ms, masterWins: false };
  quorum.config = { ...quorum.config, twoNode: false, device };
  quorum.expectedVotes = 3;
  t.match(await terminal('cluster stop'), { err: /its quorum and stop web/ });
  quorum.casts.set(a.id, 'yes');
  t.same(await terminal('cluster stop'), DECLINED);
});

void t.test(
  'if a service has nowhere to go, a terminal is asked and a script is warned',
  async (t) => {
    const { c, a } = two();
    const { script, terminal } = await shellsOn(t, c, a);
    t.match(await terminal('node standby --all'), {
      code: 107,
      err: /a, b in standby will stop web/,
    });
    await script('node standby b');
    const err =
      /will stop web, which no other node can take over\n {2}b is on standby; fix: crm node online b\n(ERROR|INFO: continuing|$)/;
    for (const line of [
      'node standby a',
      'node attribute a set standby yes',
      'cluster stop',
      'fence reboot a',
    ])
      t.match(await terminal(line), { code: 107, err }, line);
    t.match(await terminal('resource ban web a'), { code: 107, err: /will stop web/ });
    t.ok(a.runs.has('web'));
    t.match(await script('node standby a'), { code: 0, err });
    t.notOk(a.runs.has('web'));
  },
);

void t.test('a database without a disk moves only if its local data is accepted', async (t) => {
  const { c, a, b } = two();
  const { script } = await shellsOn(t, c, a);
  await script('resource param web set command redis-server');
  const err = /without its data; fix: .* web set harmless-warnings local-data\n.*crm --force/;
  for (const line of ['node standby a', 'resource move web b', 'resource ban web a'])
    t.match(await script(line), { code: 107, err }, line);
  t.same(await script('node standby b'), { code: 0, err: '' }, 'nothing moves');
  await script('node online b');
  t.ok(a.runs.has('web'));
  await script('resource meta web set harmless-warnings local-data');
  t.same(await script('node standby a'), { code: 0, err: '' });
  t.ok(b.runs.has('web'));
});

void t.test('an impossible move is announced, and so is a command that resumes it', async (t) => {
  const { c, a, b } = two();
  const { script, terminal } = await shellsOn(t, c, a);
  await script('node standby b');
  t.match(await script('resource move web b'), { code: 0, err: /web cannot move to b now/ });
  const resumed = { code: 107, err: /resume the move of web to b/ };
  t.match(await terminal('node online b'), resumed);
  await script('resource failcount web set b INFINITY');
  await script('node online b');
  t.match(await terminal('resource cleanup web b'), resumed);
  t.match(await terminal('resource refresh'), resumed);
  t.ok(a.runs.has('web'));
  await script('resource clear web');
  await script('node status-attr b delete fail-count-web#monitor_0');
  t.match(await terminal('resource move web b'), { code: 0, err: /^INFO/ });
  t.ok(b.runs.has('web'));
});

void t.test(
  'stopping one node of a pair explains what a reboot of its peer would do',
  async (t) => {
    const { c, a, b } = two({ properties: '<nvpair id="r" name="resume-policy" value="safe"/>' });
    const { script, terminal } = await shellsOn(t, c, b);
    t.match(await terminal('cluster stop'), {
      err: /if a reboots.*waits 5m \(resume-delay\) for b and then fences it.*crm node maintenance b/,
    });
    t.same(await terminal('cluster restart'), DECLINED);
    await script('node maintenance b');
    t.match(await terminal('cluster stop'), { err: /it waits for b, which is in maintenance/ });
    ask(c, a, { kind: 'stop' });
    form(c, [b]);
    t.notMatch((await terminal('cluster stop')).err, /reboots/, 'the peer is not running');
  },
);
