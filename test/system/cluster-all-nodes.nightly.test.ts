/** Stops and starts a whole cluster from one node. The nodes have watchdogs and reach each other over SSH. */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { makeThreeHosts } from '@holdfast/harness/three-hosts.js';
import { firedAt } from '@holdfast/harness/watchdog.js';
import t from 'tap';

const options = { skip: missing({ packages: ['iproute2'], root: true }), timeout: 600_000 };
const NODES = ['haone', 'hatwo', 'third'] as const;

void t.test('--all stops a cluster without a loss of quorum, and starts it', options, async (t) => {
  const { addressOf, must, run, cluster, serveSsh, close } = await makeThreeHosts();
  t.teardown(close);
  const untilStatus = (pattern: RegExp) =>
    eventuallyValue(
      `the status matches ${String(pattern)}`,
      () => run('haone', 'crm status'),
      ({ out }) => pattern.test(out),
    );
  const running = /Online: \[ haone hatwo third \][^]*shop.*Started/;
  await serveSsh(...NODES);
  await must('haone', 'crm cluster init --node haone --fence watchdog');
  for (const node of NODES.slice(1))
    await must(node, `crm cluster join ${addressOf('haone')} --node ${node}`);
  await must('haone', 'crm configure primitive shop ocf:holdfast:dummy params delay=8');
  await untilStatus(running);

  await must('haone', 'crm -w node standby --all');
  t.match(await must('haone', 'crm status'), /(standby[^]*){3}shop.*Stopped/);
  await must('haone', 'crm node online haone hatwo third');
  await untilStatus(running);

  t.match(await must('haone', 'crm cluster stop --all 2>&1'), /hatwo: .*\n.*third: /);
  for (const node of NODES) t.match(await run(node, 'crm cluster status'), { code: 102 }, node);
  t.match(await must('haone', 'crm cluster stop --all 2>&1'), /third: holdfastd is not running/);
  await must('haone', 'crm corosync set quorum.wait_for_all 1 && crm corosync push');
  t.notMatch(await must('haone', 'crm cluster start --all 2>&1'), /will fence/);
  await untilStatus(running);
  await must('haone', 'crm cluster restart --all');
  await untilStatus(running);
  for (const node of NODES) t.equal(firedAt(cluster.node(node)), undefined, `${node} is not reset`);
  t.notMatch(await must('haone', 'crm fence history'), /haone|hatwo|third/);
});
