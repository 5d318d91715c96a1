/** Tests storing secrets in files on all nodes. The other node is simulated by a directory. */
import { mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fail, md5, ok } from '@holdfast/base';
import { everyElement, formatXml } from '@holdfast/cib';
import { runProgram } from '@holdfast/base/test/run-program.js';
import type { ShellIo } from '#src/core/shell.js';
import t, { type Test } from 'tap';
import { type InProcess, shellFor } from '../../support/crm.js';
import { type FakeDaemon, fakeDaemon, withStatus } from '../../support/fake-daemon.js';

const CONF = `totem {
  version: 2
}
nodelist {
  node {
    ring0_addr: 192.0.2.1
    name: haone
    nodeid: 1
  }
  node {
    ring0_addr: 192.0.2.2
    name: hatwo
    nodeid: 2
  }
}
`;
const FILE = 'var/lib/pacemaker/lrm/secrets/pdu/community';

type Pair = {
  readonly daemon: FakeDaemon;
  readonly shell: InProcess;
  /** Returns the root directory of a node. */
  readonly on: (node: string) => string;
  /** Whether hatwo can be reached. */
  readonly other: { isUp: boolean };
  readonly parameter: () => string | undefined;
};

async function pair(t: Test, isForced = false, confirm?: ShellIo['confirm']): Promise<Pair> {
  const directory = t.testdir();
  const on = (node: string): string => join(directory, node);
  const there = (path: string): string => path.replace(on('haone'), on('hatwo'));
  const other = { isUp: true };
  const connect: ShellIo['connect'] = (host) =>
    Promise.resolve(
      other.isUp
        ? ok({
            target: { host, port: 22, user: 'root' },
            run: async (words) => {
              const end = await runProgram(words.map(there));
              return ok({ code: end.code ?? -1, stdout: Buffer.from(end.out), stderr: end.err });
            },
            readFile: (path) => {
              const found = statSync(there(path), { throwIfNoEntry: false });
              return Promise.resolve(ok(found && readFileSync(there(path))));
            },
            writeFile: (path, content, mode) => {
              writeFileSync(there(path), content, { mode });
              return Promise.resolve(ok(undefined));
            },
            end: () => undefined,
          })
        : fail('no route to host'),
    );
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon, isForced, on('haone'), {
    connect,
    confirm,
    resolves: () => Promise.resolve(false),
    host: () => Promise.resolve({ hostname: 'haone', addresses: [], resolved: new Map() }),
  });
  t.teardown(() => shell.place.shell.client?.close());
  shell.files.set(join(on('haone'), 'etc/corosync/corosync.conf'), CONF);
  await shell.run(
    'configure primitive pdu stonith:fence_apc_snmp params ip=192.0.2.9 community=hush',
  );
  const parameter = (): string | undefined =>
    [...everyElement(daemon.cib)].find(({ attributes }) => attributes['name'] === 'community')
      ?.attributes['value'];
  return { daemon, shell, on, other, parameter };
}

void t.test('stash moves a secret to files on all nodes, and unstash moves it back', async (t) => {
  const { shell, on, parameter } = await pair(t);
  const run = async (line: string): Promise<void> => {
    t.equal(await shell.run(`resource secret pdu ${line}`), 0, `${line}: ${shell.said.err}`);
  };
  await run('stash community');
  t.equal(parameter(), 'lrm://');
  for (const node of ['haone', 'hatwo']) {
    const path = join(on(node), FILE);
    t.equal(readFileSync(path, 'utf8'), 'hush');
    t.equal(readFileSync(`${path}.sign`, 'utf8'), '588d39bce7c5fcae6a8529c3997387ea');
    t.equal(statSync(path).mode & 0o777, 0o600);
    t.equal(statSync(dirname(path)).mode & 0o777, 0o700);
  }
  await run('check community');
  await run('show community');
  t.notMatch(shell.said.out + shell.said.err, 'hush', 'the secret is never printed');
  writeFileSync(join(on('hatwo'), FILE), 'another');
  t.equal(await shell.run('resource secret pdu check community'), 1);
  t.match(shell.said.out, 'haone: ok\n');
  t.match(shell.said.err, 'hatwo: ');
  writeFileSync(`${join(on('hatwo'), FILE)}.sign`, 'b32d73e56ec99bc5ec8f83871cde708a');
  t.equal(await shell.run('resource secret pdu check community'), 1);
  t.match(shell.said.err, 'hatwo: differs from the other nodes');
  await run('sync community');
  await run('check community');
  await run('set community other');
  t.equal(readFileSync(join(on('hatwo'), FILE), 'utf8'), 'other');
  await run('unstash community');
  t.equal(parameter(), 'other');
  t.equal(statSync(join(on('hatwo'), FILE), { throwIfNoEntry: false }), undefined);
  await run('stash community');
  await run('delete community');
  t.equal(parameter(), undefined);
  t.equal(await shell.run('resource secret pdu set ../x y'), 1);
});

void t.test('the configuration is unchanged if a node cannot receive the secret', async (t) => {
  const { shell, on, other, parameter } = await pair(t);
  other.isUp = false;
  t.equal(await shell.run('resource secret pdu stash community'), 107);
  t.match(
    shell.said.err,
    /over the ring: nothing is sealed; over ssh, as root: hatwo: no route to host\. /,
  );
  t.equal(parameter(), 'hush');
  t.equal(statSync(join(on('haone'), FILE), { throwIfNoEntry: false }), undefined);
  const forced = await pair(t, true);
  forced.other.isUp = false;
  t.equal(await forced.shell.run('resource secret pdu stash community'), 0);
  t.match(
    forced.shell.said.err,
    'pdu cannot run on that node until you run "crm resource secret pdu sync',
  );
  t.equal(forced.parameter(), 'lrm://');
});

void t.test("secret commands in a shadow copy do not touch the cluster's files", async (t) => {
  const { daemon, shell, on } = await pair(t);
  t.equal(await shell.run('resource secret pdu stash community'), 0, shell.said.err);
  const copy = join(on('haone'), 'var/lib/pacemaker/cib/shadow.trial');
  t.equal(await shell.run('cib new trial'), 0, shell.said.err);
  shell.files.set(copy, formatXml(daemon.cib));
  for (const line of [
    'delete community',
    'unstash community',
    'set community other',
    'sync community',
  ])
    t.equal(await shell.run(`resource secret pdu ${line}`), 107, line);
  t.match(shell.said.err, 'switch to the live cluster with "cib use live"');
  for (const node of ['haone', 'hatwo'])
    t.equal(readFileSync(join(on(node), FILE), 'utf8'), 'hush');
  t.equal(shell.files.get(copy), formatXml(daemon.cib));
});

void t.test(
  'the configuration history does not reveal a secret, regardless of its name',
  async (t) => {
    const { daemon, shell } = await pair(t);
    t.equal(await shell.run('resource secret pdu set ip 192.0.2.77'), 0, shell.said.err);
    t.match(daemon.asked.at(-1)?.params, { words: 'resource secret pdu set ip ******' });
    const changes = daemon.asked.filter(({ method }) => method.startsWith('cib.'));
    t.notMatch(JSON.stringify(changes), '192.0.2.77');
  },
);

void t.test('trailing whitespace in a secret is tolerated', async (t) => {
  const { shell, parameter } = await pair(t);
  t.equal(await shell.run('resource secret pdu set community "hush "'), 0, shell.said.err);
  t.equal(await shell.run('resource secret pdu check community'), 0, shell.said.err);
  await shell.run('resource param pdu set community ""');
  t.equal(
    await shell.run('resource secret pdu stash community'),
    105,
    'an empty secret is rejected',
  );
  t.equal(parameter(), '');
});

/** Configures a sticky resource, so that only a parameter change restarts it. */
async function configureDatabase(shell: InProcess): Promise<void> {
  await shell.run('configure property no-quorum-policy=ignore');
  await shell.run(
    'configure primitive db ocf:pacemaker:Dummy params passwd=hush meta resource-stickiness=1',
  );
}

/** Returns a status section in which `db` runs on haone and was started with this password. */
function runningWith(passwd: string): string {
  const digest = md5(` <parameters passwd="${passwd}"/>\n`);
  return `<status>
  <node_state id="1" uname="haone" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
    <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" interval="0" call-id="5" rc-code="0" op-status="0" transition-key="1:1:0:a" op-digest="${digest}"/></lrm_resource>
  </lrm_resources></lrm></node_state>
  <node_state id="2" uname="hatwo" in_ccm="true" crmd="online" join="member" expected="member"/>
</status>`;
}

void t.test('a restart is announced and confirmed before anything changes', async (t) => {
  const person = { agrees: false, asked: 0 };
  const { daemon, shell, on } = await pair(t, false, () => {
    person.asked += 1;
    return Promise.resolve(person.agrees);
  });
  const file = join(on('hatwo'), 'var/lib/pacemaker/lrm/secrets/db/passwd');
  const isThere = (): boolean => statSync(file, { throwIfNoEntry: false }) !== undefined;
  await configureDatabase(shell);
  for (const isDialogue of [false, true]) {
    shell.place.shell.isDialogue = isDialogue;
    for (const [action, started] of [
      ['stash', 'hush'],
      ['unstash', 'lrm://'],
    ] as const) {
      daemon.cib = withStatus(daemon.cib, runningWith(started));
      const { cib } = daemon;
      Object.assign(person, { agrees: false, asked: 0 });
      shell.said.out = '';
      t.equal(await shell.run(`resource secret db ${action} passwd`), 107, action);
      t.match(shell.said.out, /The cluster will then:\n(.*\n)* {2}restart db \(haone\)/);
      t.equal(person.asked, 1);
      t.equal(daemon.cib, cib, 'the configuration is unchanged');
      t.equal(isThere(), action === 'unstash', 'the files are unchanged');
      person.agrees = true;
      t.equal(await shell.run(`resource secret db ${action} passwd`), 0, shell.said.err);
      t.equal(isThere(), action === 'stash');
    }
  }
});

void t.test('a script is notified of the restart and continues', async (t) => {
  const { daemon, shell } = await pair(t);
  await configureDatabase(shell);
  daemon.cib = withStatus(daemon.cib, runningWith('hush'));
  t.equal(await shell.run('resource secret db stash passwd'), 0, shell.said.err);
  t.match(shell.said.out, 'restart db (haone)');
});

void t.test('a secret file that cannot be deleted is reported', async (t) => {
  const { shell, on } = await pair(t);
  t.equal(await shell.run('resource secret pdu stash community'), 0, shell.said.err);
  rmSync(join(on('hatwo'), `${FILE}.sign`));
  mkdirSync(join(on('hatwo'), `${FILE}.sign`));
  t.equal(await shell.run('resource secret pdu delete community'), 1);
  t.match(shell.said.err, /no longer uses .* cibsecret -C delete \S+ community/);
  t.match(shell.said.err, /could not delete the secret file: hatwo: .*community\.sign/);
  t.equal(statSync(join(on('haone'), FILE), { throwIfNoEntry: false }), undefined);
});

void t.test('a secrets directory that cannot be created is reported', async (t) => {
  const { shell, on, parameter } = await pair(t);
  mkdirSync(join(on('hatwo'), dirname(dirname(FILE))), { recursive: true });
  symlinkSync('nowhere', join(on('hatwo'), dirname(FILE)));
  t.equal(await shell.run('resource secret pdu stash community'), 107);
  t.match(shell.said.err, /hatwo: .*secrets\/pdu/);
  t.equal(parameter(), 'hush');
});

void t.test('an encrypted ring distributes secrets without SSH', async (t) => {
  const { daemon, shell, other, parameter } = await pair(t, true);
  other.isUp = false;
  daemon.takesSecrets = true;
  t.equal(await shell.run('resource secret pdu stash community'), 0, shell.said.err);
  t.equal(parameter(), 'lrm://');
  const asked = daemon.asked.filter(({ method }) => method === 'resource.secret');
  const about = { resource: 'pdu', parameter: 'community', user: 'root' };
  t.match(asked, [{ params: { ...about, value: 'hush' } }]);
  t.equal(await shell.run('resource secret pdu delete community'), 0, shell.said.err);
  t.match(daemon.asked.at(-1), { method: 'resource.secret', params: { ...about, value: null } });
});
