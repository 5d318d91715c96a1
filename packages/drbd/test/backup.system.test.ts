/** Backs up a file that stands in for the disk, with a dd that misbehaves. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import t from 'tap';
import { drbdBackupCommands } from '#src/index.js';

const DATA = Buffer.concat([Buffer.alloc(4096, 'x'), Buffer.alloc(2 ** 21)]);

for (const [name, dd, isSaved] of [
  ['lacks direct I/O', 'case $* in *flag=*direct*) exit 1 ;; esac; exec /bin/dd "$@"', true],
  ['damages the data', '/bin/dd "$@"; sed -i s/x/y/ "${0%/bin/dd}"/out/*', false],
] as const)
  void t.test(`an image is ${isSaved ? 'saved' : 'refused'} if dd ${name}`, (t) => {
    const root = t.testdir({ disk: DATA, bin: {}, out: {} });
    writeFileSync(`${root}/bin/dd`, `#!/bin/sh\n${dd}\n`, { mode: 0o755 });
    const file = { disk: `${root}/disk`, path: `${root}/out/image`, bytes: DATA.length };
    const plan = { directory: root, bytes: 0, freeBytes: 0, hasSpace: true, files: [file] };
    const [program = '', ...words] = drbdBackupCommands(plan)[0]?.command ?? [];
    const { status } = spawnSync(program, words, { env: { PATH: `${root}/bin:/usr/bin:/bin` } });
    t.same([status === 0, readdirSync(`${root}/out`)], [isSaved, isSaved ? ['image'] : []]);
    if (isSaved) t.ok(readFileSync(file.path).equals(DATA));
    t.end();
  });
