/**
 * Tests the version directories that the Debian package creates. However an upgrade ends, the files of a running
 * daemon must remain in place.
 */
import { spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { CHECKOUT } from './npm-project.ts';

type Installation = {
  readonly lib: string;
  /** Replaces the file by renaming a new one over it, as dpkg does. */
  readonly unpack: (text: string) => void;
  readonly folders: (
    args: readonly string[],
    path?: string,
  ) => { code: number | null; err: string };
};

function installation(t: Test): Installation {
  const lib = realpathSync(mkdtempSync(join(tmpdir(), 'holdfast-folders-')));
  t.teardown(() => {
    rmSync(lib, { recursive: true, force: true });
  });
  cpSync(join(CHECKOUT, 'packaging/common/folders'), join(lib, 'folders'));
  chmodSync(join(lib, 'folders'), 0o755);
  mkdirSync(join(lib, 'package/lib'), { recursive: true });
  const file = join(lib, 'package/lib/holdfastd.js');
  return {
    lib,
    unpack: (text) => {
      writeFileSync(`${file}.dpkg-new`, text);
      renameSync(`${file}.dpkg-new`, file);
    },
    folders: (args, path = '') => {
      const env = { ...process.env, PATH: `${path}:${process.env['PATH'] ?? ''}` };
      const { status, stderr } = spawnSync(join(lib, 'folders'), args, { encoding: 'utf8', env });
      return { code: status, err: stderr };
    },
  };
}

void t.test('a reinstallation repairs the current version', (t) => {
  const { lib, unpack, folders } = installation(t);
  const file = join(lib, 'current/lib/holdfastd.js');
  const reinstall = (): string => {
    unpack('one');
    t.match(folders(['add', '1']), { code: 0, err: '' });
    return readFileSync(file, 'utf8');
  };
  reinstall();
  const { ino } = statSync(file);
  reinstall();
  t.equal(statSync(file).ino, ino, 'an intact file is kept');
  writeFileSync(file, 'damaged');
  t.equal(reinstall(), 'one');
  rmSync(join(lib, 'current/lib'), { recursive: true });
  t.equal(reinstall(), 'one');
  t.strictSame(readdirSync(lib).sort(), ['1', 'current', 'folders', 'package']);
  t.end();
});

void t.test('a version becomes current only when it is complete, and keeps its files', (t) => {
  const { lib, unpack, folders } = installation(t);
  const started = (): string => readFileSync(join(lib, 'current/lib/holdfastd.js'), 'utf8');
  unpack('one');
  t.match(folders(['add', '1']), { code: 0, err: '' });
  t.equal(started(), 'one');
  unpack('two');
  t.equal(started(), 'one', 'unpacked but not yet configured');
  t.match(folders(['add', '2']), { code: 0, err: '' });
  t.equal(started(), 'two');
  t.equal(readFileSync(join(lib, '1/lib/holdfastd.js'), 'utf8'), 'one');
  folders(['clean']);
  t.strictSame(readdirSync(lib).sort(), ['2', 'current', 'folders', 'package']);
  folders(['remove']);
  t.strictSame(readdirSync(lib).sort(), ['folders', 'package']);
  t.end();
});

void t.test('if the disk is full, the previous version stays current', (t) => {
  const { lib, unpack, folders } = installation(t);
  unpack('one');
  folders(['add', '1']);
  unpack('two');
  const programs = join(lib, 'programs');
  mkdirSync(programs);
  // This fake `cp` leaves a partial copy behind, as the real one does.
  const copy =
    '#!/bin/sh\nfor to; do :; done\nmkdir "$to"\necho "No space left on device" >&2\nexit 1\n';
  writeFileSync(join(programs, 'cp'), copy, { mode: 0o755 });
  t.match(folders(['add', '2'], programs), {
    code: 1,
    err: /free some disk space, then run "@RETRY@"/,
  });
  t.equal(readlinkSync(join(lib, 'current')), '1');
  t.notOk(
    readdirSync(lib).some((name) => name.startsWith('2')),
    'the partial copy is removed',
  );
  t.match(folders(['add', '2']), { code: 0 }, 'it succeeds once there is space again');
  t.equal(readlinkSync(join(lib, 'current')), '2');
  t.end();
});

void t.test('the files of a running daemon are kept until it exits', async (t) => {
  const { lib, unpack, folders } = installation(t);
  unpack('setTimeout(() => {}, 60_000); console.log("runs");');
  folders(['add', '1']);
  const daemon = spawn(process.execPath, [join(lib, '1/lib/holdfastd.js')]);
  t.teardown(() => daemon.kill());
  await new Promise((resolve) => daemon.stdout.once('data', resolve));
  folders(['add', '2']);
  folders(['clean']);
  t.ok(readdirSync(lib).includes('1'));
  const ended = new Promise((resolve) => daemon.once('exit', resolve));
  daemon.kill();
  await ended;
  folders(['clean']);
  t.notOk(readdirSync(lib).includes('1'));
});
