/**
 * Tests how `npm run release` refuses and fails, in a small checkout whose builders are replaced.
 * `npm run accept -- repository` tests a complete release.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t, { type Test } from 'tap';
import { generateKey, missingReleaseTools } from './signing-keys.ts';

const skip = missingReleaseTools();
const WRITE_PACKAGE = `import { writeFileSync } from 'node:fs';
writeFileSync(process.argv[process.argv.indexOf('--to') + 1] + '/holdfast.deb', '');
writeFileSync(process.env.TMPDIR + '/left-over', '');`;

function setUp(t: Test) {
  // The path of gpg-agent's socket must be short.
  const root = mkdtempSync(join(tmpdir(), 'holdfast-release-'));
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  const path = (name: string): string => join(root, name);
  const put = (name: string, text: string): void => {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), text);
  };
  for (const name of ['tools/build', 'packaging/runtime.json'])
    cpSync(join(CHECKOUT, name), path(`checkout/${name}`), { recursive: true });
  put('checkout/package.json', '{ "version": "1.2.3" }');
  put('checkout/CHANGELOG.md', '## 1.2.3 - unreleased\n');
  put('checkout/tools/build/setup.mjs', '');
  put('checkout/tools/build/package-deb.mjs', WRITE_PACKAGE);
  put('checkout/tools/build/package-rpm.mjs', 'console.error("no space"); process.exit(1);');
  put('key', generateKey().secretKey);
  for (const name of ['home', 'tmp']) mkdirSync(path(name));
  const env = { PATH: process.env['PATH'], HOME: path('home'), TMPDIR: path('tmp') };
  const script = path('checkout/tools/build/release.mjs');
  const argsOf = (words: string): string[] => [script, '--out', 'out', ...words.split(' ')];
  const assertNothingLeft = (): Promise<void> => {
    t.same([...readdirSync(path('home')), ...readdirSync(path('tmp'))], []);
    const isRunning = (): boolean => execFileSync('ps', ['-eww', '-o', 'args']).includes(root);
    return eventually('gpg-agent and the builders have exited', () => !isRunning());
  };
  const release = async (words: string, more = {}) => {
    const options = { cwd: root, env: { ...env, ...more } };
    const ended = await runProgram([process.execPath, ...argsOf(words)], options);
    await assertNothingLeft();
    return ended;
  };
  const refuses = async (words: string, message: RegExp, more = {}): Promise<void> => {
    const { code, err } = await release(words, more);
    t.match({ code, err }, { code: 1, err: message }, message.source);
    t.notMatch(err, '[1/', 'nothing is built');
  };
  const start = (words: string) =>
    spawn(process.execPath, argsOf(words), { cwd: root, env, stdio: 'ignore' });
  return { path, put, release, refuses, start, assertNothingLeft };
}

void t.test('a key that cannot sign is refused before the build', { skip }, async (t) => {
  const { path, put, refuses } = setUp(t);
  const locked = generateKey({ passphrase: 'tea at five' });
  put('locked', locked.secretKey);
  put('public', locked.publicKey);
  put('two', locked.secretKey + generateKey().secretKey);
  put('expired', generateKey({ isExpired: true }).secretKey);
  put('certifying', generateKey({ usage: 'cert' }).secretKey);
  put('wrong', 'coffee\n');
  await refuses('--uncompressed', /--key FILE is required/);
  await refuses('--key absent', /absent: cannot read the file \(ENOENT\)/);
  await refuses('--key wrong', /has no secret keys; export one with/);
  await refuses('--key public', /has no secret keys/);
  await refuses('--key two', /has 2 secret keys/);
  await refuses('--key expired', /the key has expired/);
  await refuses('--key certifying', /the key cannot sign/);
  await refuses('--key locked', /supply it with --passphrase-file/);
  await refuses('--key locked --passphrase-file wrong', /is not the passphrase/);
  t.notOk(existsSync(path('out')));
});

void t.test('missing programs and a used directory are refused', { skip }, async (t) => {
  const { path, put, release, refuses } = setUp(t);
  const none = { PATH: path('home') };
  await refuses('--key key', /apt-ftparchive, .*rpmbuild.* install apt-utils .*gnupg rpm/, none);
  t.match(await release('--help', none), { code: 0, out: '--passphrase-file FILE' });
  await refuses('--key key --out key', /is not a directory/);
  put('out/.notes', 'mine');
  await refuses('--key key', /already contains .notes/);
  t.equal(readFileSync(path('out/.notes'), 'utf8'), 'mine');
});

void t.test('a tag must match the version, the commit and the changelog', { skip }, async (t) => {
  const { path, put, release, refuses } = setUp(t);
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@holdfast.example'];
  const git = (words: string): unknown =>
    execFileSync('git', ['-C', path('checkout'), ...identity, ...words.split(' ')]);
  for (const words of ['init -q', 'add .', 'commit -qm first']) git(words);
  await refuses('--key key --tag v1.2.4', /has version 1.2.3; expected v1.2.3/);
  await refuses('--key key --tag v1.2.3', /does not have this tag/);
  git('tag v1.2.3');
  await refuses('--key key --tag v1.2.3', /lacks the heading "## 1.2.3 - YYYY-MM-DD"/);
  put('checkout/CHANGELOG.md', '## 1.2.3 - 2027-01-04\n');
  await refuses('--key key --tag v1.2.3', /has changes.*\n.*CHANGELOG.md/);
  git('commit -qam second');
  await refuses('--key key --tag v1.2.3', /does not have this tag/);
  git('tag -f v1.2.3');
  t.match((await release('--key key --tag v1.2.3')).err, '[1/9]');
});

void t.test('a failure leaves the output directory as it was', { skip }, async (t) => {
  const { path, release } = setUp(t);
  const failure = { code: 1, err: /no space\nrelease: building holdfast \(rpm\) failed/ };
  t.match(await release('--key key'), failure);
  t.notOk(existsSync(path('out')));
  mkdirSync(path('out'));
  t.match(await release('--key key'), failure);
  t.same(readdirSync(path('out')), []);
});

void t.test('an interruption ends the builder and removes the draft', { skip }, async (t) => {
  const { path, start, assertNothingLeft } = setUp(t);
  const wait = `writeFileSync('started', ''); setTimeout(() => {}, 600_000);`;
  appendFileSync(path('checkout/tools/build/package-deb.mjs'), wait);
  const child = start('--key key');
  await eventually('the builder has started', () => existsSync(path('checkout/started')));
  child.kill();
  t.same(await once(child, 'exit'), [1, null]);
  t.notOk(existsSync(path('out')));
  await assertNothingLeft();
});
