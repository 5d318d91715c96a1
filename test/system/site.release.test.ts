/** Builds the manual as a site, and reads it in Chromium. The first build installs the generator from npm. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { chromium } from 'playwright-core';
import t, { type Test } from 'tap';

const INDEX = `# Manual

## Guide

### Basics

- [first](guide/a.md#crm-status--json-1)
`;

const PAGE = `# The <name> page

<!-- a scene -->

Type <name>, {{ x }}, {% if %} or <script>alert(1)</script>.

## \`crm status\` & JSON

## \`crm status\` & JSON

See the [changes](../../CHANGELOG.md), an [example](../../examples/r0.res) and the [code](../../packages/a.ts).
`;

function build(...words: readonly string[]): SpawnSyncReturns<string> {
  const program = join(CHECKOUT, 'packaging/site/build.mjs');
  return spawnSync(process.execPath, [program, ...words], { encoding: 'utf8' });
}

/** Returns a small checkout, and a function that builds it into its directory `out`. */
function smallManual(t: Test): { root: string; run: () => SpawnSyncReturns<string> } {
  const root = resolve(
    t.testdir({
      'package.json': '{ "version": "1.2.3" }',
      'CHANGELOG.md': '---\ntitle: no front matter\n---\n\n# Changes\n',
      docs: { 'README.md': INDEX, 'old.md': '# Old\n', guide: { 'a.md': PAGE } },
      examples: { 'r0.res': '```\n<disk>\n' },
      packages: { 'a.ts': '' },
      out: {},
    }),
  );
  return { root, run: () => build('--source', root, '--out', join(root, 'out')) };
}

void t.test('text stays text, and links leave the manual only for what the site has', (t) => {
  const { root, run } = smallManual(t);
  t.match(run(), { status: 0, stderr: /^$/ });
  const read = (name: string): string => readFileSync(join(root, 'out', name), 'utf8');
  const page = read('guide/a.html');
  t.match(page, '<title>The &lt;name&gt; page · Holdfast 1.2.3</title>');
  t.match(page, 'Type &lt;name&gt;, {{ x }}, {% if %} or &lt;script&gt;');
  t.notMatch(page, 'a scene');
  t.match(page, /<h2 id="crm-status--json">.*<h2 id="crm-status--json-1">/s);
  t.match(page, /<summary>Guide<.*<summary>Basics<.*"a.html" aria-current="page">The &lt;name/s);
  t.match(page, '<a href="../project/CHANGELOG.html">changes</a>');
  t.match(page, 'the code <span class="source">(source: <code>packages/a.ts</code>)');
  t.match(read('project/CHANGELOG.html'), 'title: no front matter');
  t.match(read('project/examples/r0.res.html'), '<pre><code>```\n&lt;disk&gt;\n</code></pre>');
  t.end();
});

void t.test('a broken link or a remote image fails the build', (t) => {
  const { root, run } = smallManual(t);
  const links = '[a](no.md) [b](README.md#no) [c](../packages/no.ts) ![d](https://a.invalid/d.png)';
  writeFileSync(join(root, 'docs/old.md'), `# Old\n\n${links}\n`);
  const { status, stderr } = run();
  t.equal(status, 1);
  t.same(stderr.trimEnd().split('\n  ').slice(1), [
    'old.html: no.md: no such file',
    'old.html: index.html#no: no such anchor',
    'old.html: ../packages/no.ts: no such file',
    'old.html: https://a.invalid/d.png: would be loaded from another host',
  ]);
  t.same(readdirSync(join(root, 'out')), []);
  t.end();
});

void t.test('a build deletes only the files of an earlier one', (t) => {
  const { root, run } = smallManual(t);
  const own = join(root, 'out/CNAME');
  writeFileSync(own, 'mine');
  t.match(run(), { status: 1, stderr: /is not empty and is not an earlier site/ });
  t.same(readdirSync(join(root, 'out')), ['CNAME']);

  rmSync(own);
  t.equal(run().status, 0);
  t.ok(existsSync(join(root, 'out/old.html')));
  writeFileSync(own, 'mine');
  rmSync(join(root, 'docs/old.md'));
  t.equal(run().status, 0);
  t.notOk(existsSync(join(root, 'out/old.html')));
  t.equal(readFileSync(own, 'utf8'), 'mine');
  t.end();
});

const needsBrowser = { skip: missing({ packages: ['chromium'] }) };

void t.test('the manual can be read and searched from its files', needsBrowser, async (t) => {
  const out = join(resolve(t.testdir()), 'a site #1');
  t.match(build('--out', out), { status: 0, stderr: /^$/ });
  t.notOk(existsSync(join(out, 'internals/spec')), 'the specifications are left out');
  const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
  t.teardown(() => browser.close());
  const base = `${pathToFileURL(out).href}/`;

  for (const width of [1280, 375]) {
    const page = await browser.newPage({ viewport: { width, height: 800 } });
    const problems: string[] = [];
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('request', (request) => {
      if (!request.url().startsWith(base)) problems.push(request.url());
    });
    await page.goto(`${base}index.html`);
    await page.locator('nav').getByText('Guide', { exact: true }).click();
    await page.locator('nav').getByText('Run containers').click();
    await page.waitForURL(`${base}guide/containers.html`);
    t.equal(await page.evaluate('document.documentElement.scrollWidth'), width, 'no overflow');

    await page.getByRole('searchbox').fill('discharge time');
    await page.keyboard.press('Enter');
    await page.locator('#results a').first().click();
    await page.waitForURL(`${base}operate/fencing.html#discharge-time`);
    t.equal(await page.locator(':target').textContent(), 'Discharge time');
    t.same(problems, []);
  }
});
