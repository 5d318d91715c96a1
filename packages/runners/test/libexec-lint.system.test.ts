/** Lints the Perl and Python programs in `libexec`, which ESLint does not cover. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { PROJECT } from './support.ts';

const LIBEXEC = join(PROJECT, 'libexec');

function programsFor(interpreter: string): readonly string[] {
  return readdirSync(LIBEXEC).filter((name) =>
    readFileSync(join(LIBEXEC, name), 'utf8').startsWith(`#!${interpreter}`),
  );
}

function lint(program: string, args: readonly string[]): readonly [number | null, string] {
  const options = { cwd: LIBEXEC, encoding: 'utf8', env: { PATH: '/usr/bin' } } as const;
  const { status, stdout, stderr } = spawnSync(program, args, options);
  return [status, stdout + stderr];
}

void t.test(
  'the Python programs pass pyflakes and pycodestyle',
  { skip: missing({ packages: ['pyflakes3', 'pycodestyle'] }) },
  (t) => {
    const files = programsFor('/usr/bin/python3');
    t.ok(files.includes('agent-launcher.py'));
    t.same(lint('pyflakes3', files), [0, '']);
    t.same(lint('pycodestyle', ['--max-line-length=120', ...files]), [0, '']);
    t.end();
  },
);

// The programs do not load `strict` and `warnings` themselves, because every module adds to their startup time.
void t.test('the Perl programs compile with strict and warnings', (t) => {
  const files = programsFor('/usr/bin/perl');
  t.ok(files.includes('tool-client'));
  for (const file of files)
    t.same(lint('perl', ['-Mstrict', '-wc', file]), [0, `${file} syntax OK\n`], file);
  t.end();
});
