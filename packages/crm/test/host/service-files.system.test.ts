/** Copies real files between two mount namespaces. */
import { missing } from '@holdfast/base/test/needs.js';
import { findSizeError } from '#src/host/files/copy.js';
import { OVERWRITTEN } from '#src/host/files/selection.js';
import t from 'tap';
import { BACKUPS, createFilePair } from '../support/file-pair.js';
import { valueOf } from '../support/recipe-facts.js';

const skip = missing({ root: true });
const TREE = String.raw`find . -mindepth 1 -printf '%p %y %m %u %l\n' | sort; grep -r '' . | sort`;

const program = (name: string, text: string): string =>
  `printf '#!/bin/sh\\n%s\\n' '${text}' >/mnt/bin/${name}; chmod +x /mnt/bin/${name}`;

void t.test('a tree arrives with its links, owners and modes', { skip }, async (t) => {
  for (const setup of ['', 'mount --bind /mnt/var /mnt/var']) {
    const { one, two, plan, copy, compare } = createFilePair(t, { kind: 'shared' });
    two.sh(`echo old >main; echo old >link; echo same >rights; touch stale; mkdir keys
      echo '${setup}' >../setup`);
    one.sh(`echo new >main; echo same >rights; chown nobody rights; chmod 4600 rights
      install -d -m 700 -o nobody keys empty; echo a >"keys/it's \\$(a) -key"; echo b >'-n
ü'; ln -s main link; ln main hard`);
    t.match(await copy(await plan(OVERWRITTEN)), { ok: true }, setup);
    t.equal(two.sh(TREE), one.sh(TREE));
    t.equal(two.sh('stat -c %y main link'), one.sh('stat -c %y main link'));
    t.equal(
      two.sh(`cd ${BACKUPS}/1/mnt/app; cat main; ls; ls -A ${BACKUPS}`),
      'old\nlink\nmain\nrights\nstale\n1\n',
    );
    t.same(valueOf(await compare()).files, []);
  }
});

void t.test(
  'a new directory arrives whole, and only with the listed files',
  { skip },
  async (t) => {
    for (const setup of ['', 'mount --bind /mnt/var /mnt/var']) {
      const { one, two, begin, plan, copy } = createFilePair(t);
      two.sh(`echo '${setup}' >../setup`);
      await begin('mkdir old');
      one.sh(`install -d -m 750 -o nobody new/deep old/new other; echo 1 | tee new/deep/a old/new/b other/c >old/d
      ln -s c other/link; touch new/deep/unlisted`);
      const planned = await plan();
      const changes = planned.copies.filter(({ path }) => !path.endsWith('/unlisted'));
      t.match(await copy({ ...planned, copies: changes }), { ok: true }, setup);
      t.equal(two.sh(TREE), one.sh(`rm new/deep/unlisted; ${TREE}`));

      one.sh('mkdir more; touch more/listed more/stray');
      const { copies } = await plan();
      const paths = copies.map(({ path }) => path);
      const archive = valueOf(await one.request({ operation: 'pack', paths }));
      const listed = copies.filter(({ path }) => !path.endsWith('/stray'));
      const request = { operation: 'install', changes: listed, backup: `${BACKUPS}/0` } as const;
      t.match(await two.request(request, archive), { ok: true });
      t.equal(two.sh('ls -A more'), 'listed\n');
    }
  },
);

void t.test('texts of every length are read exactly', { skip }, async (t) => {
  const { one, compare } = createFilePair(t);
  const texts = [0, 1, 2, 3, 44, 45, 46, 200].map((length) =>
    '\xff~ ?'.repeat(50).slice(0, length),
  );
  one.sh(String.raw`for n in 000 001 002 003 044 045 046 200; do
    for i in $(seq 50); do printf '\377~ ?'; done | head -c $n >$n; done`);
  t.same(
    valueOf(await compare()).files.map((file) => file.texts?.[0]),
    texts,
  );
});

void t.test('--only selects a path and the targets of its links', { skip }, async (t) => {
  const { one, two, begin, plan, copy } = createFilePair(t);
  await begin('echo 1 >other');
  one.sh('mkdir -m 700 live archive; echo 2 >other; touch archive/2; ln -s ../archive/2 live/cert');
  t.match(await copy(await plan([], ['/mnt/app/live'])), { ok: true });
  t.equal(two.sh('stat -c "%n %a" */; cat live/cert other'), 'archive/ 700\nlive/ 700\n1\n');
  t.match((await plan()).copies, [{ path: '/mnt/app/other' }]);
});

void t.test('nothing is copied after a change or a broken transfer', { skip }, async (t) => {
  const { one, two, begin, plan, copy } = createFilePair(t);
  await begin('true');
  one.sh('echo 1 >a; echo 1 >b');
  const planned = await plan();
  const changes = planned.copies;
  const paths = changes.map(({ path }) => path);
  const archive = valueOf(await one.request({ operation: 'pack', paths }));
  const request = { operation: 'install', changes, backup: `${BACKUPS}/0` } as const;
  t.match(await two.request(request, archive.subarray(0, 5120)), { ok: false });
  const copies = changes.map((each) => ({
    ...each,
    here: each.here && { ...each.here, owner: 'absent:root' },
  }));
  t.match(await copy({ ...planned, copies }), { fault: 'belongs to absent:root' });
  two.sh('echo 2 >b');
  t.match(await copy(planned), { fault: '/mnt/app/b has changed since' });
  t.equal(two.sh('ls -A; cat b'), 'b\n2\n');
});

void t.test("another user's link to a directory is not followed", { skip }, async (t) => {
  const { one, two, begin, plan, copy, compare } = createFilePair(t);
  await begin('true');
  one.sh('mkdir conf; echo 1 >conf/a');
  two.sh('mkdir ../elsewhere; ln -s ../elsewhere conf');
  const planned = await plan();
  two.sh('chown -h nobody conf');
  t.match(await compare(), { fault: '/mnt/app/conf is a link' });
  t.match(await copy(planned), { fault: '/mnt/app/conf is a link' });
  t.equal(two.sh('ls -A ../elsewhere; chown -h root conf'), '');
  two.sh('ln -s /mnt/bin conf/.holdfast-new; chmod 700 /mnt/bin');
  t.match(await copy(planned), { fault: "is not root's own directory" });
  t.equal(two.sh('ls -A /mnt/bin; rm conf/.holdfast-new'), '');
  t.match(await copy(planned), { ok: true });
  t.equal(two.sh('cat ../elsewhere/a'), '1\n');
});

void t.test('a mount point is neither compared nor changed', { skip }, async (t) => {
  const pair = createFilePair(t, { kind: 'shared', mounts: ['/mnt/app/data', '/mnt/app/file'] });
  const { one, two, begin, plan, copy, compare } = pair;
  await begin('mkdir data scratch; echo 1 >banner; touch file');
  two.sh(`install -d -m 775 -o nobody ../volume; echo order >../volume/order
    echo 'mount --bind /mnt/volume data; mount --bind /mnt/volume/order file; mount -t tmpfs none scratch' >../setup`);
  one.sh('echo 2 >banner; touch data/stray scratch/own');
  t.match(await copy(await plan(OVERWRITTEN)), { ok: true });
  t.equal(
    two.sh('stat -c "%U %a" data; ls data; cat banner file'),
    'nobody 775\norder\n2\norder\n',
  );
  t.match(valueOf(await compare()), { files: [], mounts: { length: 3 } });
});

void t.test("a container's file keeps the number of its owner", { skip }, async (t) => {
  for (const [isContainer, expected] of [
    [true, '900\n'],
    [false, '901\n'],
  ] as const) {
    const { one, two, begin, plan, copy, compare } = createFilePair(t, { isContainer });
    for (const [index, node] of [one, two].entries())
      node.sh(`printf '%s:x:%s:0::/:\\n' root 0 monitoring ${900 + index} mailer ${901 - index} >../passwd
        echo 'mount --bind /mnt/passwd /etc/passwd' >../setup`);
    await begin(`echo 1 >key; chown ${isContainer ? '900' : 'monitoring'} key`);
    one.sh('echo 2 >key');
    t.match(await copy(await plan()), { ok: true });
    t.equal(two.sh('stat -c %u key; cat key'), `${expected}2\n`);
    const { warnings } = valueOf(await compare());
    t.match(warnings, isContainer ? [/monitoring:root \(900:0\) on haone.*mailer/] : []);
  }
});

void t.test('files that fail the syntax test are taken back', { skip }, async (t) => {
  const test = { program: 'nginx', configuration: '/mnt/app/main' };
  const { one, two, begin, plan, copy } = createFilePair(t, { test });
  two.sh(program('nginx', '[ "$1 $2" = "-t -c" ] && ! grep broken "$3"'));
  await begin('echo good >main; touch gone; mkdir keys');
  const before = two.sh(TREE);
  one.sh('echo broken >main; mkdir -p new/deep; touch new/deep/site; rm gone; chmod 700 keys');
  t.match(await copy(await plan(['deleted'])), { fault: /nginx -t .*were restored: broken/ });
  t.equal(two.sh(TREE), before);

  two.sh('mv /mnt/bin/nginx /mnt/nginx');
  two.sh(program('nginx', '/mnt/nginx "$@" || kill -9 $(ps -o ppid= -p $PPID)'));
  t.match(await copy(await plan(['deleted'])), { ok: false });
  t.equal(two.sh('cat main; mv /mnt/nginx /mnt/bin'), 'broken\n');
  await plan();
  t.equal(two.sh(TREE), before, 'the next comparison rolls back a copy that was killed');

  one.sh('echo better >main');
  t.match(await copy(await plan(['deleted'])), { value: [/has passed/] });
  two.sh('echo broken >main');
  one.sh('echo still broken >main');
  t.match(await copy(await plan(OVERWRITTEN)), { value: [/untested/] });
});

void t.test('only a server in the data directory is reloaded', { skip }, async (t) => {
  const { one, two, begin, plan, copy } = createFilePair(t, { database: '/mnt/data' });
  const start = (name: string): string => `mkdir -p ../data; cd ../data; cp /bin/sh ../${name}
    ../${name} -c 'trap "echo ${name} >>reloads" HUP; echo $$ >postmaster.pid
      for i in $(seq 600); do [ -e postmaster.pid ] || break; sleep 0.1; done; touch ended' >/dev/null 2>&1 &
    until [ -s postmaster.pid ]; do sleep 0.1; done`;
  for (const name of ['other', 'postgres']) {
    await begin('true');
    two.sh(start(name));
    one.sh(`echo ${name} >postgresql.auto.conf`);
    t.match(await copy(await plan()), { value: name === 'other' ? [] : [/was reloaded/] });
    two.sh('cd ../data; rm postmaster.pid; until rm ended 2>/dev/null; do sleep 0.1; done');
  }
  t.equal(two.sh('cat ../data/reloads'), 'postgres\n');
});

void t.test('a large file arrives in pieces, and a huge one is refused', { skip }, async (t) => {
  const { one, two, begin, plan, copy } = createFilePair(t);
  await begin('true');
  one.sh('seq 2500000 >large');
  t.match(await copy(await plan()), { ok: true });
  t.equal(two.sh(`cksum large; ls -A ${BACKUPS}`), one.sh('cksum large'));
  const here = { type: 'f', digest: '', mode: '644', owner: '0:0', sizeBytes: 7e8 } as const;
  t.match(findSizeError([{ path: '/a' }, { path: '/huge', here }]), 'is /huge with 668 MiB');
});

void t.test('the number of programs does not grow with the files', { skip }, async (t) => {
  const { one, two, begin, plan, copy } = createFilePair(t);
  await begin('for i in $(seq 50); do mkdir $i; echo 1 >$i/a; done');
  for (const name of ['cp', 'mv', 'chown', 'sha256sum', 'sync'])
    two.sh(program(name, `echo >>/mnt/calls; PATH=/usr/bin:/bin exec ${name} "$@"`));
  one.sh('for i in $(seq 50); do echo 2 >$i/a; touch $i/b; done');
  t.match(await copy(await plan()), { ok: true });
  t.ok(two.sh('cat /mnt/calls').length < 25);
  t.equal(two.sh(TREE), one.sh(TREE));
});
