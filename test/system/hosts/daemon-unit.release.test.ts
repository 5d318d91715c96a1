/** Tests what an administrator sees of the daemon through systemd, and what a purge leaves behind. */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { niceValues } from './nice-values.ts';

const CONF = '/etc/holdfast/corosync.conf';

void t.test('the daemon under systemd', { skip: missingSystemdHosts() }, async (t) => {
  const { one, two } = await pairFor(t);

  await t.test('events are in the journal, with their priority', async (t) => {
    await one.must(`crm configure <<END
primitive app ocf:holdfast:service params command="/bin/sleep 9871" op monitor interval=1s
location here app inf: haone
commit
END`);
    await one.until('crm_mon -1', /app.*Started haone/);
    await two.until('journalctl -u holdfast', /app start on haone/);
    const pid = (await one.until('pgrep -xf "/bin/sleep 9871"')).trim();
    t.notMatch(await one.read(`/proc/${pid}/environ`), 'NOTIFY_SOCKET');
    await one.must(`kill -KILL ${pid}`);
    const warnings = await one.until('journalctl -u holdfast -p warning -o cat', /app monitor/);
    t.notMatch(warnings, 'of cluster pair');
    t.match(
      await one.must('journalctl -u holdfast -p notice -o cat'),
      /^holdfastd .* of cluster pair/m,
    );
  });

  await t.test("a service and its agent do not inherit the daemon's CPU priority", async (t) => {
    t.same(await niceValues(one, 'systemctl show -P MainPID holdfast'), [-10]);
    t.same(await niceValues(one, 'pgrep -f "js ocf:holdfast:service$"'), [0]);
    t.same(await niceValues(one, 'pgrep -xf "/bin/sleep 9871"'), [0]);
  });

  await t.test(
    'a start with an invalid configuration fails, and the status says why',
    async (t) => {
      await two.must(`systemctl stop holdfast; cp -p ${CONF} good; echo 'totem {' >>${CONF}`);
      t.not((await two.run('systemctl start holdfast')).code, 0);
      const { err } = await two.crm('status');
      t.match(err, /holdfastd failed to start at .*corosync.conf:\d+/);
      t.notMatch(err, 'crm cluster start');
      t.match((await two.run('runuser -u anna -- crm status')).err, 'as root to see why');

      await two.must(`cp -p good ${CONF}; echo HOLDFASTD_OPTIONS=--fast >/etc/default/holdfast`);
      t.match(await two.crm('cluster start'), { code: 1, err: /failed to start .*--fast/ });
    },
  );

  await t.test('a daemon that waits for its address does not hold up the boot', async (t) => {
    await two.write('/etc/default/holdfast', 'HOLDFASTD_OPTIONS="--node hatwo --bind 192.0.2.7"\n');
    await two.must('systemctl start holdfast');
    t.match((await two.crm('status')).err, /waiting for its network.*192\.0\.2\.7/s);
    await two.must('systemctl stop holdfast');
    t.match((await two.crm('status')).err, 'Start it with crm cluster start');
  });

  await t.test("a purge removes only the peer's key", async (t) => {
    t.match(await two.read('.ssh/authorized_keys'), 'holdfast-node:haone');
    await two.must('echo "ssh-ed25519 AAAA anna" >>.ssh/authorized_keys; dpkg --purge holdfast');
    t.equal(await two.read('.ssh/authorized_keys'), 'ssh-ed25519 AAAA anna\n');
  });
});
