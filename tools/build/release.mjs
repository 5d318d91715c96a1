// `npm run release`: builds a signed release directory with the package builders. Imports only Node.js modules, so that
// it can refuse bad input before anything is installed.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { put } from './packages/files.mjs';
import { startProgress } from './progress.mjs';
import { checkOutput, checkPrograms, checkTag } from './release/checks.mjs';
import { listComponents } from './release/components.mjs';
import { signRelease } from './release/indexes.mjs';
import { readSigningKey, withSigner } from './release/signing-key.mjs';
import { readJson, ROOT } from './workspaces.mjs';

const USAGE = `Usage: npm run release -- --key FILE [OPTION …]

Build a directory with the Debian, RPM and npm packages, a list of the bundled components and
signed checksums. The directory is also a signed APT repository.

  --key FILE              the secret key, from: gpg --armor --export-secret-keys KEY_ID
  --passphrase-file FILE  a file or pipe whose first line is the key's passphrase
  --out DIR               a new or empty directory (default: dist/release)
  --tag TAG               require an unchanged checkout of this tag, the matching version,
                          and a date in the changelog
  --uncompressed          do not compress the Debian packages and RPMs, which is faster

The packages' maintainer is the key's user ID, unless DEBFULLNAME and DEBEMAIL are set.
`;

const OPTIONS = {
  key: { type: 'string' },
  'passphrase-file': { type: 'string' },
  out: { type: 'string', default: join(ROOT, 'dist/release') },
  tag: { type: 'string' },
  uncompressed: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
};

const { version } = readJson('package.json');
const ARCHITECTURES = Object.keys(readJson('packaging/runtime.json').packages);
const interruption = new AbortController();

/** npm changes the working directory, and keeps the user's in INIT_CWD. */
const userPath = (path) => path && resolve(process.env.INIT_CWD ?? '', path);
const log = (line) => process.stderr.write(`${line}\n`);

/** Returns each step as an activity, a script in this directory, and its arguments. */
function buildSteps(to, isUncompressed) {
  const common = ['--to', to, ...(isUncompressed ? ['--uncompressed'] : [])];
  const stepsOf = (format) =>
    [['holdfast'], ...ARCHITECTURES.map((each) => ['holdfast-runtime', each])].map(
      ([name, architecture]) => [
        `building ${name} (${format}${architecture ? `, ${architecture}` : ''})`,
        `package-${format}.mjs`,
        ['--only', name, ...(architecture ? ['--arch', architecture] : []), ...common],
      ],
    );
  return [
    ['installing the build tools and compiling', 'setup.mjs', ['--quiet']],
    ...stepsOf('deb'),
    ...stepsOf('rpm'),
    ['building the npm packages', 'package-npm.mjs', ['--to', to]],
  ];
}

/** The script has its own process group, so that an interruption also ends the programs that it has started. */
async function runStep([activity, script, args], env) {
  const { signal } = interruption;
  const child = spawn(process.execPath, [join(ROOT, 'tools/build', script), ...args], {
    cwd: ROOT,
    env,
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  child.stderr.pipe(process.stderr, { end: false });
  const end = () => process.kill(-child.pid);
  signal.addEventListener('abort', end);
  child.once('exit', () => signal.removeEventListener('abort', end));
  const [code] = await once(child, 'close');
  signal.throwIfAborted();
  if (code !== 0) throw new Error(`${activity} failed`);
}

/** Fills `files`. The builders keep their temporary files in `scratch`. */
async function build({ files, scratch }, options, key, maintainer) {
  const steps = buildSteps(files, options.uncompressed);
  const progress = startProgress('starting', 10_000);
  const begin = async (index, activity) => {
    // Signals are handled only between turns of the event loop.
    await nextTurn();
    interruption.signal.throwIfAborted();
    log(`[${index + 1}/${steps.length + 1}]  ${activity}`);
    progress.setActivity(activity);
    progress.noteOutput();
  };
  for (const [index, step] of steps.entries()) {
    await begin(index, step[0]);
    await runStep(step, { ...maintainer, ...process.env, TMPDIR: scratch });
  }
  await begin(steps.length, 'listing the components and signing');
  const components = JSON.stringify(listComponents(ARCHITECTURES), null, 2);
  put(join(files, `holdfast-${version}.cdx.json`), `${components}\n`);
  withSigner(key, (signer) => signRelease(files, ARCHITECTURES, signer));
}

/** Moves the files into `directory` only if `fill` succeeds. The draft is inside it, because it may be a mount point. */
async function withDraft(directory, fill) {
  const isNew = mkdirSync(directory, { recursive: true }) !== undefined;
  const draft = mkdtempSync(join(directory, 'incomplete-'));
  const [files, scratch] = [join(draft, 'files'), join(draft, 'scratch')];
  try {
    for (const path of [files, scratch]) mkdirSync(path);
    await fill({ files, scratch });
    for (const name of readdirSync(files)) renameSync(join(files, name), join(directory, name));
  } finally {
    rmSync(draft, { recursive: true, force: true });
    if (isNew && readdirSync(directory).length === 0) rmdirSync(directory);
  }
}

async function release(options) {
  if (!options.key) throw new Error('--key FILE is required; see --help');
  if (!options.out) throw new Error('--out is empty; name a directory');
  const directory = userPath(options.out);
  checkPrograms();
  checkOutput(directory);
  if (options.tag !== undefined) checkTag(options.tag, version);
  const key = readSigningKey(userPath(options.key), userPath(options['passphrase-file']));
  // From here on, an interruption must remove the keyring and the draft.
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'])
    process.on(signal, () => interruption.abort(new Error(`interrupted by ${signal}`)));
  const { fingerprint, userId, isRsa } = withSigner(key, (signer) => signer);
  log(`Holdfast ${version} will be signed by ${userId}, ${fingerprint}`);
  if (!isRsa) log('warning: this is not an RSA key, so rpm before 4.17 cannot verify the RPMs');
  const [, DEBFULLNAME, DEBEMAIL] = /^(.+) <(.+)>$/.exec(userId) ?? [];
  process.umask(0o022);
  await withDraft(directory, (draft) => build(draft, options, key, { DEBFULLNAME, DEBEMAIL }));
  for (const name of readdirSync(directory)) process.stdout.write(`${join(directory, name)}\n`);
}

try {
  const { values: options } = parseArgs({ options: OPTIONS });
  if (options.help) process.stdout.write(USAGE);
  else await release(options);
} catch (error) {
  log(`release: ${error.message}`);
  process.exitCode = 1;
}
