/** Tests joins with invitation codes, and joins that are interrupted. */
import {
  hostsFor,
  missingSystemdHosts,
  type SystemdHost,
} from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { invite, JOIN_BY_CODE, succeeds } from './setup-support.ts';

const INIT = 'cluster init --fence manual';
const REPLACE = `${JOIN_BY_CODE} --replace hatwo`;
const RECORD = '/var/lib/holdfast/bootstrap.json';
const JOINED = { code: 0, out: /hatwo has joined the cluster: haone and hatwo/ };
const options = { skip: missingSystemdHosts() };

/** Runs `crm`, and kills it when it has reached the start of the daemon. */
async function interrupt(host: SystemdHost, words: string, code: string): Promise<void> {
  const script = `crm ${words} <&0 &
    until grep -qs '"kind": "start"' ${RECORD}; do kill -0 $!; sleep 0.01; done
    kill -KILL $!; wait`;
  await host.must(script, code);
}

void t.test('hosts join with one invitation code from each member', options, async (t) => {
  const { one, two, three } = await hostsFor(t, { count: 3 });
  succeeds(t, await one.crm(INIT));
  const code = await invite(one);
  const mistyped = code.replace(/.\n/, code.endsWith('0\n') ? '1\n' : '0\n');
  t.match(await two.crm(JOIN_BY_CODE, mistyped), { code: 1, err: /invalid join code/ });
  t.match(await two.crm(JOIN_BY_CODE, code), JOINED);

  const first = await invite(one);
  t.match(await three.crm(JOIN_BY_CODE, first), {
    code: 1,
    err: /hatwo, which also needs the new corosync\.conf: also run crm cluster inv/,
  });
  t.notOk(await three.exists('/etc/holdfast'), 'nothing was written');
  const joined = await three.crm(JOIN_BY_CODE, first + (await invite(two)));
  t.match(joined, { code: 0, out: /haone and hatwo and hathree/ }, joined.err);
  t.match(await two.crm('cluster status'), { out: /Members: +haone hatwo hathree/ });
  succeeds(t, await three.crm('--force cluster stop'));
});

void t.test('an interrupted replacement resumes with the same address', options, async (t) => {
  const { one, two } = await hostsFor(t);
  succeeds(t, await one.crm(INIT));
  succeeds(t, await two.crm(JOIN_BY_CODE, await invite(one)));
  succeeds(t, await two.crm('--force cluster stop'));
  await two.wipe();
  await interrupt(two, REPLACE, await invite(one));
  t.match(await two.read(RECORD), '"isComplete": false', 'the replacement was interrupted');
  const replaced = await two.crm(REPLACE, await invite(one));
  t.match(replaced, JOINED, replaced.err);
  t.match(await two.read(RECORD), '"isComplete": true');
});

void t.test('an interrupted join resumes with a different address', options, async (t) => {
  const { one, two } = await hostsFor(t);
  const addAddresses = 'for n in 5 6; do ip address add 10.78.0.$n/24 dev eth0; done';
  succeeds(t, await one.crm(INIT));
  await two.must(addAddresses);
  await interrupt(two, `${JOIN_BY_CODE} --address ${two.address}`, await invite(one));
  const joined = await two.crm(`${JOIN_BY_CODE} --address 10.78.0.5`, await invite(one));
  t.match(joined, JOINED, joined.err);
  const status = await two.must('crm cluster status --json');
  t.match(JSON.parse(status), { ring: { addresses: ['10.78.0.5', one.address] } });

  succeeds(t, await two.crm('--force cluster stop'));
  await two.wipe();
  await two.must(addAddresses);
  // With the old node's address, the replacement joins the ring immediately.
  await interrupt(two, `${REPLACE} --address 10.78.0.5`, await invite(one));
  const replaced = await two.crm(`${REPLACE} --address 10.78.0.6`, await invite(one));
  t.match(replaced, JOINED, replaced.err);
});

void t.test('a node under --root joins and restarts without systemd', options, async (t) => {
  const { one, two } = await hostsFor(t);
  succeeds(t, await one.crm(INIT));
  await two.must('mkdir /srv/node');
  t.match(await two.crm(`--root /srv/node ${JOIN_BY_CODE}`, await invite(one)), JOINED);
  succeeds(t, await two.crm('--root /srv/node --force cluster restart'));
  t.equal((await two.run('systemctl is-active holdfast')).out, 'inactive\n');
  t.notOk(await two.exists('/etc/holdfast'));
});
