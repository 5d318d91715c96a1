// Prepares a checkout: installs the npm packages if they are missing or older than the lock file,
// then compiles what has changed. Requires only Node.js. Options:
//   --product     install and compile only what `npm start` needs
//   --tests       install only what `npm test` needs; a later run without these two adds the rest
//   --no-compile  only install
//   --quiet       print nothing unless a step fails
import { install } from './install.mjs';
import { startProgress } from './progress.mjs';

const isQuiet = process.argv.includes('--quiet') || process.env.HOLDFAST_SETUP_QUIET === '1';
const scope = ['product', 'tests'].find((each) => process.argv.includes(`--${each}`)) ?? 'all';
const progress = isQuiet ? undefined : startProgress('looking for changed files');

/** @param {string} activity */
function report(activity) {
  if (progress === undefined) return;
  process.stderr.write(`[${process.uptime().toFixed(0).padStart(3)} s]  ${activity}\n`);
  progress.setActivity(activity);
  progress.noteOutput();
}

if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`Holdfast needs Node.js 26 or newer; this is ${process.versions.node}.\n`);
  process.exit(1);
}

function fail(step, output) {
  process.stderr.write(`${step} failed:\n${output}\n`);
  process.exit(1);
}

await install(scope, report).catch((error) => fail('The installation', error.message));
if (process.argv.includes('--no-compile')) process.exit(0);

progress?.setActivity('looking for changed files');
// These modules import packages that may just have been installed.
const { compile } = await import('./compile.mjs');
try {
  await compile({ withTests: scope !== 'product', report });
  if (scope === 'all') (await import('./agent-library.mjs')).writeAgentTypes(report);
  if (scope === 'product') report('finishing the build');
} catch (error) {
  fail('The build', error.message);
}
