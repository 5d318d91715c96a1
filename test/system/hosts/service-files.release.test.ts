/** Copies, saves and restores the files of a service, and checks who may reach them through the daemons. */
import {
  missingSystemdHosts,
  pairFor,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const UNIT = '[Service]\nEnvironmentFile=/etc/till.env\nExecStart=/bin/sleep infinity\n';
const MARK = 'pw-4711-unique';
const STATE = `cat /etc/till.env /etc/till/key; stat -c '%N %a %U %y' /etc/till.env /etc/till/key /srv/keys/*`;

/** Sends one request to every socket that the user can open, and prints the answers. */
const CALL = `import json, os, socket, sys
for name in ["", "-read", f"-{os.getuid()}"]:
    with socket.socket(socket.AF_UNIX) as daemon:
        if daemon.connect_ex(f"/run/holdfast/holdfast{name}.sock") == 0:
            request = {"jsonrpc": "2.0", "id": 1, "method": sys.argv[1], "params": json.loads(sys.argv[2])}
            daemon.sendall(json.dumps(request).encode() + b"\\n")
            print(daemon.makefile().readline())`;

const command = (words: string): string =>
  `node.command '${JSON.stringify({ node: 'hatwo', id: 'a', words: words.split(' ') })}'`;

async function copiesWithoutSsh(t: Test, hosts: SystemdHosts) {
  const { one, two } = hosts;
  await hosts.each((host) => host.must('systemctl stop ssh; hostname >/etc/till/own'));
  await one.must(`echo A=${MARK} >/etc/till.env; chmod 600 /etc/till.env
    echo '-----BEGIN PRIVATE KEY----- secret' | install -D -m 400 -o nobody /dev/stdin /srv/keys/2
    ln -s /srv/keys/2 /etc/till/key; head -c 20M /dev/urandom >/etc/till/large`);
  t.match(await one.crm('resource sync-files --yes --json'), { code: 0, out: '"changed": true' });
  t.equal(await two.must(STATE), await one.must(STATE));
  t.equal(await two.read('/etc/till/own'), 'hatwo\n');
  t.match(await one.crm('resource diff'), { code: 0 });
  t.match(await one.must('crm status'), 'Failover: ready');
  await hosts.each(async (host) => {
    const traces = `cibadmin -Q; journalctl; find /var/log/holdfast /var/lib/holdfast -type f -exec cat {} +`;
    t.notMatch(await host.must(traces), new RegExp(`${MARK}|[\\w+/]{2000}`));
    await host.must('rm /etc/till/large');
  });
  await two.must('echo A=later >/etc/till.env');
  t.match(await one.crm('resource sync-files --yes'), {
    code: 1,
    err: 'till.env was changed on hatwo',
  });
  await two.must('echo more >>/srv/keys/2');
  t.notMatch((await one.crm('resource diff')).out, /secret|more/);
  await two.must('crm resource sync-files --yes');
  t.match(await one.crm('resource sync-files --only /etc/shadow'), { code: 1, err: 'no resource' });
  t.same(await hosts.fencings(), []);
}

async function refusesOthers(t: Test, { one, two }: SystemdHosts) {
  await one.write('/opt/call.py', CALL);
  const expectRefusal = async (user: string) => {
    for (const call of [command('cluster files'), "resource.files '{}'"]) {
      const answers = await one.must(`runuser -u ${user} -- python3 /opt/call.py ${call}`);
      t.match(answers, 'forbidden', `${user}: ${call}`);
      t.notMatch(answers, '"result"');
    }
  };
  await one.must('for name in reader writer; do useradd -G haclient $name; done');
  for (const user of ['reader', 'hacluster']) await expectRefusal(user);
  await one.must(
    'crm configure',
    'role r read cib\nrole w write cib\nacl_target reader r\nacl_target writer w\nproperty enable-acl=true\ncommit\n',
  );
  await one.until('test -S /run/holdfast/holdfast-$(id -u writer).sock');
  for (const user of ['reader', 'writer']) await expectRefusal(user);
  t.match(
    await one.must(`python3 /opt/call.py ${command('cluster run true')}`),
    'do not run this command',
  );
  for (const path of ['/etc/shadow', '/etc/till/../shadow'])
    for (const operation of ['read', 'pack', 'install']) {
      const request = {
        operation,
        paths: [path],
        changes: [{ path }],
        backup: '/var/backups/holdfast/1',
        archiveBytes: 0,
      };
      t.match(await two.crm('cluster files', `${JSON.stringify(request)}\n`), {
        code: 1,
        err: 'is not among the files',
      });
    }
}

async function replacesNode(t: Test, { one, two }: SystemdHosts) {
  await two.must('crm web enable');
  await one.must(`crm --wait resource stop till; crm --wait node standby hatwo
    crm cluster backup /srv/share/backup.tar.gz; crm resource start till; systemctl start ssh`);
  await two.must('crm cluster stop');
  await two.wipe();
  await two.authorizeOn(one);
  await two.must('echo default >/etc/till.env; crm cluster restore /srv/share/backup.tar.gz');
  t.equal(await two.must(STATE), await one.must(STATE));
  t.equal(await two.must('cat /etc/till/own; systemctl is-active holdfast-web'), 'hatwo\nactive\n');
  await two.until('crm cluster trust');
  await two.must('rm -r /srv/keys /etc/till/key; echo default >/etc/till.env');
  await two.until('crm setup node hatwo --dry-run');
  await two.must('crm setup node hatwo --yes');
  t.equal(await two.must(STATE), await one.must(STATE));
}

async function usesSshIfUnencrypted(t: Test, hosts: SystemdHosts) {
  const { one, two } = hosts;
  await one.must('crm node online hatwo; crm --force cluster stop --all');
  await hosts.each((host) =>
    host.must(
      `sed -i -E '/secauth|crypto_/d; s/^totem \\{/&\\n  secauth: off/' /etc/holdfast/corosync.conf; systemctl start holdfast`,
    ),
  );
  await one.until('crm_mon -1', /Online: \[ haone hatwo[^]*till.*Started/);
  await one.must('echo A=3 >/etc/till.env; crm resource sync-files till --yes');
  await one.must(
    'echo 3 >/srv/keys/3; ln -sf /srv/keys/3 /etc/till/key; crm cluster copy /etc/till/key',
  );
  t.equal(await two.must(STATE), await one.must(STATE));
  await one.must(
    'mkdir /opt/tree; ln -s /etc/hostname /opt/tree/; crm --force cluster copy /opt/tree',
  );
  t.equal(await two.must('cat /opt/tree/hostname'), 'hatwo\n');
  await two.must('systemctl stop ssh');
  t.match(await one.crm('resource sync-files till --yes'), { code: 1, err: 'not encrypted' });
}

void t.test('the files of a service', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await pairFor(t);
  await hosts.each((host) =>
    host.must(
      'cat >/etc/systemd/system/till.service; mkdir /etc/till; echo A=1 >/etc/till.env',
      UNIT,
    ),
  );
  await hosts.one.must(
    'crm --wait configure primitive till systemd:till meta shared-files=/etc/till local-files=/etc/till/own op monitor interval=10s',
  );
  await hosts.each((host) => host.until('grep till.env /var/lib/holdfast/baselines/*.json'));
  await t.test('they are copied without SSH', (t) => copiesWithoutSsh(t, hosts));
  await t.test('only root reaches them, and nothing else', (t) => refusesOthers(t, hosts));
  await t.test('a backup and crm setup node bring them to a new node', (t) =>
    replacesNode(t, hosts),
  );
  await t.test('they never cross an unencrypted ring', (t) => usesSshIfUnencrypted(t, hosts));
});
