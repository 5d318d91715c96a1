/** Runs shell scripts that call the real agent. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { Test } from 'tap';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));

const PRELUDE = `
export HA_RSCTMP=$PWD/run OCF_RESKEY_device=$PWD/source OCF_RESKEY_directory=$PWD/data
agent() { "$NODE" "$MAIN" $1; echo $1=$?; }
mounts() { echo mounts=$(grep -c " $PWD/\${1:-data} " /proc/self/mountinfo); }
`;

/** Runs a script in PID and mount namespaces of its own, and returns its output as one line. */
export function runIsolated(t: Test, script: string): string {
  const { stdout } = spawnSync(
    'unshare',
    ['--mount', '--pid', '--fork', '--mount-proc', 'sh', '-c', PRELUDE + script],
    { cwd: t.testdir(), env: { ...process.env, NODE: process.execPath, MAIN }, encoding: 'utf8' },
  );
  return stdout.trim().replaceAll('\n', ' ');
}
