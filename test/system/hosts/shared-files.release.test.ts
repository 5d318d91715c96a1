/** Finds, shows and copies differing files, and notices a node that would not return from a reboot. */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const UNIT = '/etc/systemd/system/till.service';

void t.test('a pair with a unit and shared files', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  const verdict = async (): Promise<string> =>
    (await one.run('crm resource preflight >/dev/null; crm status | grep Failover')).out;
  await hosts.each((host) =>
    host.must(`printf '[Service]\\nExecStart=/bin/sleep infinity\\n' >${UNIT}; systemctl daemon-reload
      mkdir /etc/till; echo tax=7 >/etc/till/main.conf`),
  );
  await one.must(`crm --wait configure primitive till systemd:till meta shared-files=/etc/till op monitor interval=10s
    crm --wait configure location home till inf: haone`);
  t.match(await verdict(), 'ready but not proven');
  t.match(await one.must('crm resource diff'), /Compared for till: .*\/etc\/till \(1 file\)/);

  await t.test('changes on the active node are copied', async (t) => {
    await one.must(`echo tax=9 >/etc/till/main.conf; echo Nice=1 >>${UNIT}; systemctl daemon-reload
      install -d -m 700 -o nobody /etc/till/keys; echo secret >"/etc/till/keys/it's a key"
      ln -s ../main.conf /etc/till/keys/link`);
    t.match(await verdict(), /NOT ready: files of till differ.*\/etc\/till/);
    t.match(await one.crm('resource diff till'), {
      code: 1,
      out: /-Nice=1.*a key is missing on hatwo.*-tax=9\n\+tax=7/s,
    });
    t.match(await two.crm('--force resource sync-files till'), {
      code: 1,
      err: 'main.conf was changed on haone',
    });
    await two.must('chmod 750 /etc/till');
    await one.must('crm --force resource sync-files till; crm resource diff');
    t.equal(await two.must('stat -c "%a %U" /etc/till /etc/till/keys'), '750 root\n700 nobody\n');
    t.equal(await two.must('cat /var/backups/holdfast/*/etc/till/main.conf'), 'tax=7\n');
    t.equal(await two.must('readlink /etc/till/keys/link'), '../main.conf\n');
    t.equal(await two.must('systemctl show -P Nice till'), '1\n');
    t.match(await verdict(), 'ready but not proven');
  });

  await t.test('a file is removed only on request', async (t) => {
    await one.must(
      'echo old >/etc/till/old.conf; crm --force resource sync-files; rm /etc/till/old.conf',
    );
    t.equal((await one.crm('--force resource sync-files')).code, 1);
    await one.must('crm resource sync-files --yes --delete');
    await two.must('test ! -e /etc/till/old.conf; echo new >/etc/till/new.conf');
    t.equal((await one.crm('--force resource sync-files')).code, 1);
    await one.must('crm resource sync-files --yes --overwrite');
    t.equal(await two.must('ls /etc/till'), 'keys\nmain.conf\n');
  });

  for (const [command, expected] of [
    ['systemctl disable holdfast', 'NOT ready: Holdfast does not start at boot on hatwo'],
    ['head -c 256 /dev/urandom >authkey', /NOT ready: hatwo .*not the key in use/],
    ['echo } >>corosync.conf', /NOT ready: hatwo could not rejoin/],
    ['sed -i "s/cluster_name:.*/cluster_name: x/" corosync.conf', /NOT ready: .*cluster_name/],
    ['echo "# a comment" >>corosync.conf', 'ready but not proven'],
  ] as const) {
    await two.must(`cd /etc/holdfast; cp -p authkey corosync.conf /root; ${command}`);
    t.match(await verdict(), expected, command);
    await two.must('cp -p /root/authkey /root/corosync.conf /etc/holdfast; crm cluster enable');
  }
});
