/** Tests what non-root users can see and do, through the shell and through the Pacemaker-compatible commands. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { type Client, connect } from '@holdfast/ipc';
import t, { type Test } from 'tap';
import { ocfScript } from './support/pair.ts';

const CRM = programPath('crm');
const CRM_RESOURCE = join(CHECKOUT, 'libexec/crm_resource');
const NOBODY = 65534;

function run(
  root: string,
  words: readonly string[],
  who: { readonly uid?: number; readonly gid?: number },
): Promise<EndedProgram> {
  const env = { ...process.env, HOLDFAST_ROOT: root, HOME: '/nonexistent' };
  return runProgram(words, { env, ...who });
}

/** Returns the numeric ID of `name` in `/etc/group` or `/etc/passwd`. */
function idIn(file: 'group' | 'passwd', name: string): number {
  const lines = readFileSync(`/etc/${file}`, 'utf8').split('\n');
  return Number(lines.find((each) => each.startsWith(`${name}:`))?.split(':')[2]);
}

const SECRET = 'open-sesame';

const DEVICE = `configure primitive power stonith:fence-pdu params ip=127.0.0.1 community=${SECRET} plug=1 meta target-role=Stopped`;

const skip = missing({ root: true, packages: ['pacemaker-cli-utils'] });

type Who = { readonly uid?: number; readonly gid?: number };

type Node = {
  readonly root: string;
  readonly client: Client;
  /** Runs a `crm` command line. */
  readonly crm: (line: string, who?: Who) => Promise<EndedProgram>;
  readonly tool: (who: Who, name: string, ...words: readonly string[]) => Promise<EndedProgram>;
};

/** Starts a one-node cluster. */
async function startNode(t: Test, path?: string): Promise<Node> {
  const cluster = clusterFor(t, { names: ['haone'] });
  const node = cluster.node('haone');
  cluster.writeConf();
  node.start(path === undefined ? {} : { env: { PATH: path } });
  await waitForMembers(node, cluster.names, { ignore: 'idle' });
  const { root } = node;
  const client = await node.client();
  return {
    root,
    client,
    crm: (line, who = {}) => run(root, [process.execPath, CRM, ...line.split(' ')], who),
    tool: (who, name, ...words) => run(root, [join(CHECKOUT, 'libexec', name), ...words], who),
  };
}

void t.test('members of haclient can view the cluster but not change it', { skip }, async (t) => {
  const { client, crm, tool } = await startNode(t);
  t.match(await crm(DEVICE), { code: 0 });
  t.match(await client.call('cib.query', {}), { value: { xml: SECRET } }, 'root sees everything');

  const reader = { uid: NOBODY, gid: idIn('group', 'haclient') };
  for (const line of [
    'status',
    'configure show',
    'configure show xml',
    'configure save -',
    'explain power',
    'fence status',
    'fence history',
    'ra info stonith:fence-pdu',
  ]) {
    const { code, out, err } = await crm(line, reader);
    t.equal(code, 0, `${line}: ${err}`);
    t.notMatch(`${out}${err}`, SECRET, line);
  }
  t.match(await crm('verify', reader), { code: 78, err: /all fence devices are disabled/ });
  for (const line of ['resource start power', '-F fence confirm haone', 'cluster stop']) {
    const { code, err } = await crm(line, reader);
    t.equal(code, 77, line);
    t.match(err, /Permission denied: you have read-only access to this cluster/, line);
  }
  const query = await tool(reader, 'cibadmin', '-Q');
  t.match(query, { code: 0, out: /community/ });
  t.notMatch(query.out, SECRET);
  const change = await tool(reader, 'crm_attribute', '-n', 'a', '-v', '1');
  t.match(change, { code: 4, err: /read-only access/ });

  const stranger = await crm('status', { uid: NOBODY, gid: NOBODY });
  t.equal(stranger.code, 77);
  t.match(stranger.err, /Permission denied for .*a member of the haclient group/);
});

/** Returns a PATH with stubs that make ann and bob members of haclient, and ann also a member of staff. */
function accountsOf(t: Test): string {
  const directory = mkdtempSync(join(tmpdir(), 'hfd-accounts-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  const scripts = {
    getent: `case "$1 $3" in
"passwd ann") echo ann:x:${ANN}:${ANN}::/:/bin/sh;; "passwd bob") echo bob:x:${BOB}:${BOB}::/:/bin/sh;;
"group haclient") /usr/bin/getent "$@" | sed 's/:[^:]*$/:ann,bob/';; *) exec /usr/bin/getent "$@";; esac`,
    id: `case "$3" in ann) printf 'ann\\0haclient\\0staff\\0';; bob) printf 'bob\\0haclient\\0';; *) exec /usr/bin/id "$@";; esac`,
  };
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(directory, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  return `${directory}:${process.env['PATH'] ?? ''}`;
}

const ANN = 64001;
const BOB = 64002;

void t.test('ACLs are enforced for each user', { skip }, async (t) => {
  const { client, root, crm, tool } = await startNode(t, accountsOf(t));
  const gid = idIn('group', 'haclient');
  const [ann, bob] = [ANN, BOB].map((uid) => ({ uid, gid })) as [Who, Who];
  for (const line of [
    DEVICE,
    'configure primitive web ocf:holdfast:dummy meta target-role=Stopped',
    'configure primitive db ocf:holdfast:dummy meta target-role=Stopped',
    'configure role operator read cib write meta:web:target-role',
    'configure acl_target ann operator',
  ])
    t.match(await crm(line), { code: 0 }, line);
  t.match(await crm('configure show db', bob), { code: 0 }, 'ACLs are not enabled yet');
  t.match(await crm('configure property enable-acl=true'), { code: 0 });
  const socket = join(root, `run/holdfast/holdfast-${ANN}.sock`);
  // The socket is created shortly before its owner is set.
  await eventually('ann has a socket', () => existsSync(socket) && statSync(socket).uid === ANN);
  t.match(statSync(socket), { uid: ANN, mode: 0o140600 });

  t.match(await crm('resource start web', ann), { code: 0 });
  t.match(await client.call('cib.query', {}), { value: { xml: 'update-user="ann"' } });
  const hers = await connect(socket, 5000);
  const old = { base: '0.0.0', xml: '<configuration/>', user: 'root' };
  t.match(await hers.call('cib.replace', old), { fault: { code: 'stale' } }, 'not forbidden');
  hers.close();
  t.match(await crm('resource start db', ann), { code: 77, err: /change <nvpair id="db/ });
  t.match(await crm('configure delete db', ann), { code: 77, err: /remove <primitive id="db"/ });
  t.match(await crm('-F fence confirm haone', ann), { code: 77, err: /write access to \/cib/ });
  t.match(await crm('node standby', ann), { code: 77, err: /no ACL rule/ });
  await eventuallyValue(
    'it is on record',
    async () => (await crm('explain commit', ann)).out,
    (seen) => seen.includes('standby'),
  );
  t.match(await crm('explain commit', ann), {
    code: 0,
    out: /by ann on haone was refused[^]*no ACL rule/,
  });
  t.match(await crm('explain wait', ann), { code: 0, out: /^the DC \(haone\) is (not )?waiting/ });
  for (const topic of ['fence', 'quorum', 'stop', 'commit', 'failover', 'wait'])
    t.match(
      await crm(`explain ${topic}`, bob),
      { code: 77, out: /^$/ },
      `bob cannot explain ${topic}`,
    );
  const query = await tool(ann, 'cibadmin', '-Q');
  t.match(query, { code: 0, out: /community/ });
  t.notMatch(query.out, SECRET);
  t.match(
    await client.call('cib.query', {}),
    { value: { xml: SECRET } },
    'the secret is still stored',
  );
  t.match((await crm('status', ann)).out, /web/);

  t.match(await crm('status', bob), { code: 77, err: /no rule grants you read access/ });
  t.match(await tool(bob, 'cibadmin', '-Q'), { code: 4, err: /no rule grants you read access/ });
  const resourceAs = (who: Who, user: string, id: string): Promise<EndedProgram> => {
    const words = `-r ${id} --meta -p target-role -v Started`.split(' ');
    return run(root, ['env', `CIB_user=${user}`, CRM_RESOURCE, ...words], who);
  };
  t.match(await crm('resource stop web'), { code: 0 });
  t.match(await resourceAs({}, 'ann', 'web'), { code: 0 });
  t.match(await resourceAs({}, 'ann', 'db'), { code: 4 }, 'CIB_user restricts root');
  t.match(await resourceAs(bob, 'ann', 'web'), { code: 4 }, 'CIB_user grants nothing');
  const cluster = { uid: idIn('passwd', 'hacluster'), gid };
  t.match(
    await tool(cluster, 'cibadmin', '-Q'),
    { code: 0, out: SECRET },
    'hacluster is exempt from ACLs',
  );

  t.match(await crm('configure role blind deny ref:db read xpath:/cib'), { code: 0 });
  t.match(await crm('configure delete ann'), { code: 0 });
  t.match(await crm('configure acl_target ann blind'), { code: 0 });
  t.match(await crm('configure colocation c inf: db gone'), { code: 1 });
  t.match((await crm('explain commit')).out, 'db gone');
  const hidden = await crm('explain commit --all', ann);
  t.match(hidden, { code: 0, out: 'your ACLs hide the reason' });
  t.notMatch(
    hidden.out,
    /\bdb\b/,
    'the explanation of a rejected change does not reveal hidden objects',
  );

  t.match(await crm('configure delete ann'), { code: 0 });
  t.match(
    await crm('status', ann),
    { code: 77, err: /no rule grants you read access/ },
    'access is revoked immediately',
  );
  t.match(await crm('configure property enable-acl=false'), { code: 0 });
  await eventually('her socket is gone', () => !existsSync(socket));
  t.match(await crm('status', ann), { code: 0 }, 'read access returns when ACLs are disabled');
});

void t.test('logs and warnings need read access to the whole resource', { skip }, async (t) => {
  const { root, crm } = await startNode(t, accountsOf(t));
  const ann = { uid: ANN, gid: idIn('group', 'haclient') };
  const monitor = 'echo holdfast-warning:slow:slow-$OCF_RESOURCE_INSTANCE >&2';
  const agent = ocfScript({
    start: 'echo "pin $OCF_RESKEY_pin"; echo "more=$OCF_RESKEY_more"',
    monitor,
  });
  mkdirSync(join(root, 'usr/lib/ocf/resource.d/t'), { recursive: true });
  writeFileSync(join(root, 'usr/lib/ocf/resource.d/t/app'), `#!/bin/sh\n${agent}\n`, {
    mode: 0o755,
  });
  for (const line of [
    'configure property stonith-enabled=false',
    `configure primitive web ocf:t:app params pin=${SECRET} op monitor interval=1s`,
    `configure primitive db ocf:t:app params pin=${SECRET} op monitor interval=1s`,
    'configure alert events alert_file to /dev/null',
    'configure role operator read cib deny ref:db-instance_attributes',
    'configure acl_target ann operator',
    'configure property enable-acl=true',
  ])
    t.match(await crm(line), { code: 0 }, line);
  await eventuallyValue(
    'both have a warning, and ann has a socket',
    async () => (await crm('status')).out,
    (out) =>
      /slow-web/.test(out) &&
      /slow-db/.test(out) &&
      existsSync(join(root, `run/holdfast/holdfast-${ANN}.sock`)),
  );
  t.match(await crm('resource log web', ann), { code: 0, out: /pin \*+\n/ });
  t.match(await crm('resource log db', ann), { code: 77, out: /^$/, err: /requires read access/ });
  const forced = ['env', 'OCF_RESKEY_more=1', CRM_RESOURCE, '-r', 'web', '--force-start'];
  t.match(await run(root, forced, {}), { code: 0, err: /more=1/ }, 'root can add a parameter');
  t.match(await crm('alert test', ann), { code: 77 });
  t.same((await crm('status', ann)).out.match(/slow-\w+/g), ['slow-web']);
});
