/** Checks which files the baseline lets a copy replace. */
import { missing } from '@holdfast/base/test/needs.js';
import { mayBeReplaced, OVERWRITTEN, type Selection } from '#src/host/files/selection.js';
import t from 'tap';
import { createFilePair, listEntry } from '../support/file-pair.js';

const skip = missing({ root: true, packages: ['openssl'] });

const issue = (name: string, key = 'tls.key', certificate = 'tls.crt'): string =>
  `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${key} -out ${certificate} 2>/dev/null`;

function summary({ copies, held }: Selection): string {
  return [...copies.map(({ path }) => path), ...held.map(({ path, reason }) => `${path}:${reason}`)]
    .map((text) => text.replace(/^\/mnt\/(app\/)?/, ''))
    .sort()
    .join(' ');
}

/** The name, the common state, the change here, the change there, and the result. */
const CASES: readonly (readonly [string, string, string, string, string])[] = [
  ['an edit with an old date', 'echo 1 >a', 'echo 2 >a; touch -d 2001-01-01 a', '', 'a'],
  ['a new file', '', 'touch a', '', 'a'],
  ['an edit there', 'echo 1 >a', 'touch a', 'echo 2 >a', 'a:changed-there'],
  ['a mode there', 'echo 1 >a', '', 'chmod 600 a', 'a:changed-there'],
  ['a deletion there', 'touch a', '', 'rm a', 'a:changed-there'],
  ['a new file there', '', '', 'touch a', 'a:changed-there'],
  ['a deletion', 'touch a', 'rm a', '', 'a:deleted'],
  ['edits on both', 'touch a', 'echo 1 >a; touch b', 'echo 2 >a', 'a:changed-on-both b'],
  ['an edit and a deletion', 'touch a', 'rm a', 'echo 2 >a', 'a:changed-on-both'],
  ['a leftover', '', 'touch a~ a.dpkg-old', '', ''],
  ['a name that is not UTF-8', '', String.raw`touch a "$(printf '\351')"`, '', 'a'],
  ['a directory in place of a file', '', 'touch a', 'mkdir a', 'a:type-conflict'],
  ["the node's address", 'touch a', 'echo listen 198.51.100.1 >a', '', 'a:names-source'],
  ['a link to such a file', '', 'echo haone >a; ln -s a b', '', 'a:names-source b:names-source'],
  ["the node's name in a file name", '', 'touch haone.key', '', 'haone.key:names-source'],
  ['a name that was there before', 'echo haone >a', 'echo 2 >>a', '', 'a'],
  ['a name in a comment', 'touch a', 'printf "# haone\\n1" >a', '', 'a'],
  ['a floating address', 'touch a', 'echo listen 192.0.2.100 >a', '', 'a'],
  ['a list of both nodes', 'touch a', 'echo haone 192.0.2.2 >a', '', 'a'],
  ['a certificate', '', issue('shop'), '', 'tls.crt tls.key'],
  ["a node's certificate", '', issue('haone.example', 'k', 'c'), '', 'c:names-source k:partner'],
  ['a key that conflicts', '', issue('shop', 'k', 'c'), 'touch k', 'c:partner k:changed-on-both'],
  [
    'a compiled table',
    'touch map map.db',
    'echo 1 | tee map >map.db',
    'echo 2 >map',
    'map.db:partner map:changed-on-both',
  ],
];

void t.test('the changes that are copied unasked', { skip }, async (t) => {
  for (const [name, common, here, there, expected] of CASES) {
    const { one, two, begin, plan } = createFilePair(t);
    await begin(common);
    one.sh(here);
    two.sh(there);
    t.equal(summary(await plan()), expected, name);
  }
});

void t.test('a file that has never been equal is left alone', { skip }, async (t) => {
  const { one, two, begin, plan, copy, back } = createFilePair(t);
  one.sh('echo LICENSE=1 >env; touch own');
  two.sh('echo LICENSE=2 >env');
  await begin('echo 1 >main');
  t.equal(summary(await plan()), 'env:as-found own:as-found');
  one.sh('echo WORKERS=4 | tee -a env >main');
  t.equal(summary(await plan(['deleted'])), 'env:never-equal main own:as-found');
  t.equal(summary(await back.plan()), 'env:never-equal main:changed-there own:as-found');
  t.match(await copy(await plan(OVERWRITTEN)), { ok: true });
  t.equal(summary(await plan()), '');
  two.sh('echo WORKERS=8 >>env');
  t.equal(summary(await back.plan()), 'env');
});

void t.test('a copy is recorded on both nodes without a comparison', { skip }, async (t) => {
  const { one, two, begin, plan, copy, back } = createFilePair(t);
  await begin('echo 1 | tee a b >gone');
  one.sh('echo 2 | tee a >b; rm gone');
  t.match(await copy(await plan(['deleted'])), { ok: true });
  one.sh('echo 3 >a; touch gone');
  two.sh('echo 3 >b');
  t.equal(summary(await plan()), 'a b:changed-there gone');
  t.equal(summary(await back.plan()), 'a:changed-there b gone:changed-there');
});

void t.test('a baseline that one node has lost permits no copy', { skip }, async (t) => {
  for (const loss of ['rm -r baselines', 'echo "{" >baselines/haone.json']) {
    const { two, begin, plan, back } = createFilePair(t);
    await begin('echo tuned >a');
    t.equal(two.sh('stat -c %a ../var/lib/holdfast/baselines/haone.json'), '600\n');
    two.sh(`echo default >a; touch b; cd ../var/lib/holdfast; ${loss}`);
    t.equal(summary(await back.plan()), 'a:forgotten b:never-equal');
    t.equal(summary(await plan()), 'a:forgotten b:as-found');
  }
});

void t.test('a path that joins the list is new if one node lacks it', { skip }, async (t) => {
  const { one, two, files, begin, plan } = createFilePair(t);
  await begin('true');
  one.sh('echo 1 | tee ../new >../both');
  two.sh('echo 2 >../both');
  files.push(listEntry('/mnt/new'), listEntry('/mnt/both'));
  t.equal(summary(await plan()), 'both:never-equal new');
});

void t.test('a renamed file is noticed', { skip }, async (t) => {
  const { one, begin, plan } = createFilePair(t);
  await begin('touch default');
  one.sh('mv default shop');
  const { held, copies } = await plan();
  t.ok(held.some((file) => mayBeReplaced(file, copies)));
});

void t.test("certbot's renewal needs no earlier comparison", { skip }, async (t) => {
  const { one, two, plan, back } = createFilePair(t);
  const renew = (number: number): string => `mkdir -p letsencrypt/live/a letsencrypt/archive/a
    cd letsencrypt/archive/a; ${issue('haone.example', `key${number}.pem`, `cert${number}.pem`)}
    for name in key cert; do ln -sf ../../archive/a/\${name}${number}.pem ../../live/a/$name.pem; done`;
  one.sh(renew(1));
  two.sh(`cp -a ${one.root}/app/letsencrypt .`);
  one.sh(`touch letsencrypt/hook; ${renew(2)}`);
  t.match(await plan(), { copies: { length: 5 }, held: [] });
  t.match(await back.plan(), { copies: [] });
});
