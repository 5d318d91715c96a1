/** A machine that has been replaced is switched on again, with a record that says that it ran last. */
import { hostsFor, missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const RUNNING = /shop.*Started/;
const REPORT = /a daemon at [\d.]+ is running as haone/;
const DISMISSED = /does not list this machine's address/;

void t.test('the old machine does not resume', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await hostsFor(t, { count: 3 });
  const { one: old, two, three: spare } = hosts;
  await two.authorizeOn(old);
  await old.must(`crm cluster init ${old.pduOptions}
    crm corosync set totem.token 8000; crm corosync reload`);
  await two.must(`crm cluster join haone ${two.pduOptions}`);
  await old.must(`crm configure property resume-delay=10s
    crm configure primitive shop ocf:holdfast:dummy op monitor interval=10s`);
  await two.shutDown();
  await old.until('crm status', RUNNING);
  await old.shutDown();
  old.holdBoot();
  await two.powerOn();
  await two.until('crm --force quorum unblock');
  await two.until('crm status', RUNNING);
  await spare.authorizeOn(two);
  await two.must('crm resource param fence-haone set pcmk_host_map haone:3');
  t.match(await spare.must('crm cluster join hatwo --replace haone'), /erase its disk/);
  await two.until('crm_mon -1', /Online: \[ haone hatwo \]/);
  const fencings = await hosts.fencings();

  await old.powerOn();
  await old.until('crm status', DISMISSED);
  await spare.until('crm status', REPORT);

  await two.must('crm cluster stop');
  await old.reboot();
  await old.until('crm status', DISMISSED);
  t.notMatch(
    await old.must('sleep 20; crm status'),
    RUNNING,
    'even while its former peer is silent',
  );

  await two.must('crm cluster start');
  await spare.until('crm status', REPORT);
  await old.must('crm cluster stop; crm cluster disable');
  await spare.until("! crm status | grep 'a daemon at'");
  t.same(await hosts.fencings(), fencings);
});
