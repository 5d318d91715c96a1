/** Stops and starts a whole cluster from one node. The nodes have watchdogs and reach each other over SSH. */
import { hostsFor, missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const options = { skip: missingSystemdHosts() };

void t.test('--all stops a cluster without a loss of quorum, and starts it', options, async (t) => {
  const { one, two, three, all } = await hostsFor(t, { count: 3 });
  const running = /Online: \[ haone hathree hatwo \][^]*shop.*Started/;
  await two.authorizeOn(one);
  await three.authorizeOn(one, two);
  await one.must('crm cluster init --fence watchdog --watchdog stand-in');
  for (const host of [two, three]) await host.must('crm cluster join haone --watchdog stand-in');
  await one.must('crm configure primitive shop ocf:holdfast:dummy params delay=8');
  await one.until('crm status', running);

  await one.must('crm -w node standby --all');
  t.match(await one.must('crm status'), /(standby[^]*){3}shop.*Stopped/);
  await one.must('crm node online haone hatwo hathree');
  await one.until('crm status', running);

  t.match(await one.must('crm cluster stop --all 2>&1'), /hatwo: .*\n.*hathree: /);
  for (const host of all) t.match(await host.crm('cluster status'), { code: 102 }, host.name);
  t.match(await one.must('crm cluster stop --all 2>&1'), /hathree: holdfastd is not running/);
  await one.must('crm corosync set quorum.wait_for_all 1 && crm corosync push');
  t.notMatch(await one.must('crm cluster start --all 2>&1'), /will fence/);
  await one.until('crm status', running);
  await one.must('crm cluster restart --all');
  await one.until('crm status', running);
  for (const host of all) t.notOk(await host.hasWatchdogFired(), `${host.name} is not reset`);
  t.notMatch(await one.must('crm fence history'), /haone|hatwo|hathree/);
});
