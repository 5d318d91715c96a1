/**
 * Tests `crm explain` on two real daemons: rejected changes are visible from any node and contain no secrets, and
 * failovers are timed.
 */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';

const CRM = programPath('crm');
const SECRET = 'open-sesame';

void t.test('a two-node cluster explains rejected changes and a failover', async (t) => {
  const cluster = clusterFor(t);
  cluster.writeConf();
  cluster.node('haone').start();
  const two = cluster.node('hatwo').start();
  const crm = async (node: string, line: string, input = ''): Promise<string> => {
    const env = { ...process.env, HOLDFAST_ROOT: cluster.node(node).root };
    const { out, err } = await runProgram(
      [process.execPath, CRM, ...line.split(' ')],
      { env },
      input,
    );
    return `${out}${err}`;
  };
  const [first, second] = [
    await cluster.node('haone').connect(),
    await cluster.node('hatwo').connect(),
  ];
  const isOnRecord = async (text: string): Promise<boolean> =>
    JSON.stringify(await second.call('cib.refusals', {})).includes(text);
  await eventuallyValue(
    'both are members',
    async () => JSON.stringify(await first.call('cib.query', {})),
    (seen) => seen.includes('uname=\\"hatwo'),
  );
  const script =
    'property stonith-enabled=false\nprimitive web ocf:holdfast:dummy\nlocation l web 50: hatwo\n';
  await crm('haone', 'configure', script);

  const device = `primitive pdu stonith:fence-pdu params ip=127.0.0.1 plug=1 community=${SECRET} meta target-role=Stopped`;
  t.match(
    await crm('haone', 'configure', `${device}\ncolocation c inf: web gone\n`),
    'nothing was committed',
  );
  await eventually('the other node knows of the refusal', () => isOnRecord('gone'));
  const byShell = await crm('hatwo', 'explain commit --all');
  t.match(byShell, /^"configure primitive pdu .*" by \S+ on haone was refused at .*\n.*gone/);
  t.notMatch(`${byShell}${cluster.node('haone').log()}`, SECRET);

  const pairs = `<nvpair id="p" name="password" value="${SECRET}"/>`;
  const primitive = `<primitive id="x" class="ocf" provider="holdfast" type="dummy"><instance_attributes id="i">${pairs}</instance_attributes></primitive>`;
  const after = `<configuration><resources>${primitive}</resources><constraints><rsc_location id="k" rsc="${SECRET}" node="haone" score="1"/></constraints></configuration>`;
  const sent = await first.call('cib.change', {
    before: '<configuration><resources/><constraints/></configuration>',
    after,
    user: 'script',
  });
  t.match(
    sent,
    { fault: { code: 'invalid', message: SECRET } },
    'the sender receives the full error',
  );
  await eventually('a refusal of the daemon is known there too', () => isOnRecord('script'));
  t.notOk(await isOnRecord(SECRET), 'a secret from a rejected change is not recorded');
  t.notMatch(JSON.stringify(await second.call('attribute.query', {})), 'holdfast-report');

  const state = join(cluster.node('hatwo').root, 'var/lib/holdfast');
  renameSync(state, `${state}.away`);
  writeFileSync(state, 'not a directory');
  await crm('haone', 'resource stop web');
  await eventually('the node with the bad disk knows', () => isOnRecord('could not store'));
  t.match(
    await crm('hatwo', 'explain commit'),
    /^"resource stop web" .*\n {2}hatwo could not store .*\n {2}the change would be refused again: on hatwo, /,
  );
  t.match(
    await crm('haone', 'status'),
    /What Is Wrong:\n {2}\* hatwo cannot write to its disk.*var\/lib\/holdfast.*\(since /,
  );
  rmSync(state);

  await eventuallyValue(
    'web runs on hatwo',
    () => cluster.node('haone').log(),
    (log) => log.includes('web start on hatwo'),
  );
  await stopProcess(two, 'SIGKILL');
  await eventuallyValue(
    'web is recovered',
    () => cluster.node('haone').log(),
    (log) => log.includes('web start on haone'),
  );
  const { answer, steps } = JSON.parse(await crm('haone', 'explain failover --json')) as {
    answer: string[];
    steps: { name: string; ms: number }[];
  };
  t.match(answer[0], /^hatwo was lost at .*; web recovered on haone after /);
  t.same(
    steps.map(({ name }) => name),
    ['noticed', 'agreed', 'started'],
  );
  t.ok((steps[0]?.ms ?? 0) >= 1000, 'detection takes at least the token timeout');
});
