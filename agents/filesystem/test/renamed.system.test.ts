/** A mount stays the resource's when its source is renamed, as by a backup or a deployment. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const skip = missing({ root: true, loopDevices: true });

const PRELUDE = `
export HA_RSCTMP=$PWD/run OCF_RESKEY_device=$PWD/source OCF_RESKEY_directory=$PWD/data
agent() { "$NODE" "$MAIN" $1; echo $1=$?; }
mounts() { echo mounts=$(grep -c " $PWD/data " /proc/self/mountinfo); }
`;

/** Runs a script in PID and mount namespaces of its own, and returns its output as one line. */
function runIsolated(t: Test, script: string): string {
  const { stdout } = spawnSync(
    'unshare',
    ['--mount', '--pid', '--fork', '--mount-proc', 'sh', '-c', PRELUDE + script],
    { cwd: t.testdir(), env: { ...process.env, NODE: process.execPath, MAIN }, encoding: 'utf8' },
  );
  return stdout.trim().replaceAll('\n', ' ');
}

void t.test('a renamed image is unmounted', { skip }, (t) => {
  const script = `truncate -s 16M source; mkfs.ext4 -q source
    agent start; mv source old; agent monitor; agent stop; mounts`;
  t.equal(runIsolated(t, script), 'start=0 monitor=0 stop=0 mounts=0');
  t.end();
});

void t.test('a bind mount of a renamed directory is unmounted', { skip }, (t) => {
  const script = `export OCF_RESKEY_options=bind; mkdir source
    agent start; mv source old; mkdir source; agent monitor; agent stop; mounts`;
  t.equal(runIsolated(t, script), 'start=0 monitor=0 stop=0 mounts=0');
  t.end();
});

void t.test('a bind mount that has replaced it is left alone', { skip }, (t) => {
  const script = `export OCF_RESKEY_options=bind; mkdir source other
    agent start; umount data; mount --bind other data; agent stop; mounts`;
  t.equal(runIsolated(t, script), 'start=0 stop=0 mounts=1');
  t.end();
});
