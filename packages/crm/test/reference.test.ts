import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { crmManualPage } from '#src/reference/crm-manual.js';
import {
  crmCompletionScripts,
  programCompletionScripts,
} from '#src/reference/completion-scripts.js';
import { formatManualPage, programManualPage } from '#src/reference/manual-page.js';

const ROOT = join(import.meta.dirname, '../../..');

const PROGRAM = {
  name: 'trap',
  summary: "it's a \\trap",
  uses: ['trap spring [--fast]'],
  rows: [
    ['spring', "'Tis sprung.\n.SH is no heading"],
    ['-f, --fast', 'at once'],
  ],
} as const;

/** Returns the page as rendered at 80 columns, and the formatter's warnings. */
function render(page: string): { readonly text: string; readonly complaints: string } {
  const env = { ...process.env, MANWIDTH: '80', LC_ALL: 'C.UTF-8', MAN_KEEP_FORMATTING: '' };
  const options = { input: page, encoding: 'utf8', env } as const;
  const done = spawnSync('man', ['--warnings', '-P', 'cat', '-l', '-'], options);
  return { text: done.stdout.replace(/.\x08/g, ''), complaints: done.stderr };
}

void t.test('the manual page lists every documented exit code and option', async (t) => {
  const page = formatManualPage(await crmManualPage());
  const promised = readFileSync(join(ROOT, 'docs/reference/compatibility.md'), 'utf8');
  for (const code of [0, 1, 3, 64, 66, 75, 76, 77, 78, 102, 103, 105, 106, 107, 124])
    t.match(
      page,
      `
.TP
${code}
`,
      `exit code ${code}`,
    );
  const [, options = ''] = /^\| `crm` +\| (.*)$/m.exec(promised) ?? [];
  for (const [, option = ''] of options.matchAll(/`(--[\w-]+)`/g))
    t.match(page, option.replaceAll('-', '\\-'), option);
});

void t.test(
  'manual pages render correctly',
  { skip: missing({ packages: ['man-db'] }) },
  async (t) => {
    const crm = render(formatManualPage(await crmManualPage()));
    t.equal(crm.complaints, '');
    t.match(crm.text, /\n {7}resource|\n {3}resource, rsc, res\n/);
    const trap = render(formatManualPage(programManualPage(PROGRAM, '1.0')));
    t.equal(trap.complaints, '');
    t.match(trap.text, "trap - it's a \\trap\n");
    t.match(trap.text, "'Tis sprung.\n");
    t.match(trap.text, '.SH is no heading\n');
    for (const { text } of [crm, trap])
      t.same(
        text.split('\n').filter((line) => line.length > 80),
        [],
      );
  },
);

void t.test('bash completion scripts have valid syntax', (t) => {
  for (const { path, text } of [...crmCompletionScripts(), ...programCompletionScripts(PROGRAM)]) {
    if (!path.startsWith('bash')) continue;
    const read = spawnSync('bash', ['-n'], { input: text, encoding: 'utf8' });
    t.equal(read.stderr, '', path);
  }
  t.end();
});
