/** Compares and copies files with the real scripts. Each node is a mount namespace with its own /mnt. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { missing } from '@holdfast/base/test/needs.js';
import type { ServiceFile } from '@holdfast/ipc';
import { THIS_HOST } from '#src/host/cluster-hosts.js';
import { copyFiles, directFileNode } from '#src/host/files/operations.js';
import { compareServiceFiles, selectCopies } from '#src/host/files/service-files.js';
import t, { type Test } from 'tap';
import { valueOf } from '../support/recipe-facts.js';

const skip = missing({ root: true, packages: ['openssl'] });
const BACKUP = '/mnt/backups/1';
const TREE = String.raw`find . -mindepth 1 -printf '%p %y %m %u %l\n' | sort; grep -r '' . | sort`;
const AGE = 'find . -exec touch -h -d 2020-01-01 {} +';

const issue = (name: string): string =>
  `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout tls.key -out tls.crt 2>/dev/null`;

function createNode(t: Test, name: string, address: string) {
  const root = mkdtempSync('/tmp/holdfast-files-');
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  const enter = [
    '-m',
    'sh',
    '-c',
    `mount --bind ${root} /mnt && mkdir -p /mnt/app && cd /mnt/app && exec "$@"`,
    'sh',
  ];
  const run: typeof THIS_HOST.run = (words, options) =>
    THIS_HOST.run(['unshare', ...enter, ...words], options);
  return {
    ...directFileNode({ name, address }, { ...THIS_HOST, run }),
    sh: (script: string) =>
      execFileSync('unshare', [...enter, 'sh', '-ec', script], { encoding: 'utf8' }),
  };
}

function createPair(t: Test, kind: ServiceFile['kind'] = 'setting', path = '/mnt/app') {
  const nodes = [createNode(t, 'haone', '192.0.2.1'), createNode(t, 'hatwo', '192.0.2.2')] as const;
  const list = [{ node: 'haone', resource: 'app', path, source: path, kind, isIndirect: false }];
  const compare = (only: readonly string[] = []) => compareServiceFiles(nodes, list, only);
  const plan = async (overwrite = false, only: readonly string[] = []) =>
    selectCopies(valueOf(await compare(only)), overwrite);
  return { nodes, one: nodes[0], two: nodes[1], compare, plan };
}

void t.test('a tree arrives with its links, owners and modes', { skip }, async (t) => {
  const { nodes, one, two, plan, compare } = createPair(t, 'shared');
  two.sh(`echo old >main; echo old >link; echo same >rights; touch stale; mkdir keys; ${AGE}`);
  one.sh(`echo new >main; echo same >rights; chown nobody rights; chmod 600 rights
    install -d -m 700 -o nobody keys empty; echo a >"keys/it's \\$(a) -key"; echo b >'-n
ü'; ln -s main link; ln main hard`);
  t.match(await copyFiles(nodes, await plan(true), BACKUP), { ok: true });
  t.equal(two.sh(TREE), one.sh(TREE));
  t.equal(two.sh('stat -c %y main link'), one.sh('stat -c %y main link'));
  t.equal(
    two.sh(`cd ${BACKUP}/mnt/app; cat main; ls; ls -A ${BACKUP}/..`),
    'old\nlink\nmain\nrights\nstale\n1\n',
  );
  t.same(valueOf(await compare()), []);
});

const SELECTIONS: readonly (readonly [string, string, string, string])[] = [
  ['an edit', 'echo A=2 >env', 'echo A=1 >env', 'env'],
  ['a newer file', 'echo 1 >a; echo 1 >b; touch -d 2019-01-01 a', 'echo 2 >a', 'b'],
  ['a file that only the peer has', 'true', 'touch a', ''],
  ['a leftover', 'touch a~ a.dpkg-old', 'true', ''],
  ["a node's address", 'echo listen 192.0.2.1 >a', 'echo listen 192.0.2.2 >a', ''],
  ["a new file with this node's address", 'echo listen 192.0.2.1 >a; ln -s a b', 'true', ''],
  [
    'an edit that names this node',
    'echo server_name shop haone >a',
    'echo server_name shop >a',
    'a',
  ],
  ['a name that is not UTF-8', String.raw`touch a "$(printf '\351')"`, 'true', 'a'],
  ['a floating address', 'echo listen 192.0.2.100 >a', 'echo listen 192.0.2.200 >a', 'a'],
  ["a node's ID", 'echo server-id=1 >a', 'echo server-id=2 >a', ''],
  ['a list of both nodes', 'echo haone hatwo 80 >a', 'echo haone hatwo 81 >a', 'a'],
  ["a node's certificate", issue('haone.example'), issue('hatwo.example'), ''],
  ['a renewed certificate', issue('shop'), issue('shop'), 'tls.crt tls.key'],
  [
    'a certificate without its key',
    `${issue('shop')}; touch -d 2019-01-01 tls.key`,
    issue('shop'),
    '',
  ],
  ['a directory in place of a file', 'touch a', 'mkdir a', ''],
];

void t.test('the settings that are copied unasked', { skip }, async (t) => {
  for (const [name, here, there, expected] of SELECTIONS) {
    const { one, two, plan } = createPair(t);
    two.sh(`${there}; ${AGE}`);
    one.sh(here);
    t.equal(
      (await plan()).map(({ path }) => path.replace('/mnt/app/', '')).join(' '),
      expected,
      name,
    );
  }
});

void t.test('--only selects a path and the targets of its links', { skip }, async (t) => {
  const { nodes, one, two, plan } = createPair(t);
  one.sh('mkdir -m 700 live archive; touch broken.conf archive/2; ln -s ../archive/2 live/cert');
  t.match(await copyFiles(nodes, await plan(false, ['/mnt/app/live']), BACKUP), { ok: true });
  t.equal(two.sh('stat -c "%n %a" *; cat live/cert'), 'archive 700\nlive 700\n');
});

void t.test('nothing is copied after a change or a broken transfer', { skip }, async (t) => {
  const { nodes, one, two, plan } = createPair(t);
  one.sh('echo 1 >a; echo 1 >b');
  const changes = await plan();
  const archive = valueOf(
    await one.request({ operation: 'pack', paths: changes.map(({ path }) => path) }),
  );
  const request = { operation: 'install', changes, backup: BACKUP } as const;
  t.match(await two.request(request, archive.subarray(0, 5120)), { ok: false });
  const foreign = changes.map((each) => ({
    ...each,
    here: each.here && { ...each.here, owner: 'absent:root' },
  }));
  t.match(await copyFiles(nodes, foreign, BACKUP), { fault: 'belongs to absent:root' });
  two.sh('echo 2 >b');
  t.match(await copyFiles(nodes, changes, BACKUP), { fault: '/mnt/app/b has changed since' });
  t.equal(two.sh('grep -r . .'), './b:2\n');
});

void t.test(
  "a link to a directory is followed only if it is not another user's",
  { skip },
  async (t) => {
    const { nodes, one, two, plan, compare } = createPair(t);
    one.sh('mkdir conf; echo 1 >conf/a');
    two.sh('mkdir ../elsewhere; ln -s ../elsewhere conf');
    const changes = await plan();
    two.sh('chown -h nobody conf');
    t.match(await compare(), { fault: '/mnt/app/conf is a link' });
    t.match(await copyFiles(nodes, changes, BACKUP), { fault: '/mnt/app/conf is a link' });
    t.equal(two.sh('ls ../elsewhere; chown -h root conf'), '');
    t.match(await copyFiles(nodes, changes, BACKUP), { ok: true });
    t.equal(two.sh('cat ../elsewhere/a'), '1\n');
  },
);

void t.test(
  'a file in a directory that was deleted here does not count as newer',
  { skip },
  async (t) => {
    const { two, compare } = createPair(t, 'shared');
    two.sh(`mkdir gone; touch gone/a; ${AGE}`);
    t.match(valueOf(await compare()), [{ path: '/mnt/app/gone/a', isNewerThere: false }]);
  },
);
