/** A mount stays the resource's when its source is renamed, as by a backup or a deployment. */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { runIsolated } from './isolated.ts';

const skip = missing({ root: true, loopDevices: true });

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

void t.test('a mount whose parent directory was renamed is unmounted', { skip }, (t) => {
  const script = `export OCF_RESKEY_options=bind OCF_RESKEY_directory=$PWD/a/data; mkdir source
    agent start; mv a b; agent monitor; agent stop; mounts b/data`;
  t.equal(runIsolated(t, script), 'start=0 monitor=1 stop=0 mounts=0');
  t.end();
});
