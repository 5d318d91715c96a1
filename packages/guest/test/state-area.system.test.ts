/** Tests the state area on a file that stands in for the volume. */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import t from 'tap';
import { guestStateCommand } from '#src/index.js';
import { UUID } from './support.ts';

const MIB = 2 ** 20;

void t.test('the newest complete state is restored', (t) => {
  const directory = t.testdir({
    volume: Buffer.alloc(17 * MIB, 'x'),
    'uefi vars': 'first',
    tpm: { tpm2: { 'a.permall': 'key' } },
    bin: {},
  });
  // The dd of uutils fails on a block device in this way.
  const dd = '#!/bin/sh\ncase $* in *iflag=*direct*) exit 1 ;; esac\nexec /bin/dd "$@"\n';
  writeFileSync(`${directory}/bin/dd`, dd, { mode: 0o755 });
  const env = { PATH: `${directory}/bin:/usr/bin:/bin` };
  const [volume, nvram, tpmDirectory] = [
    `${directory}/volume`,
    `${directory}/uefi vars`,
    `${directory}/tpm`,
  ];
  const run = (action: 'seed' | 'save' | 'restore', changes = {}): string => {
    const [program = '', ...words] = guestStateCommand(action, volume, {
      uuid: UUID,
      nvram,
      tpmDirectory,
      ...changes,
    });
    const { status, stderr } = spawnSync(program, words, { encoding: 'utf8', env });
    return status === 0 ? readFileSync(nvram, 'utf8') : stderr;
  };
  const probe = (device: string): string => {
    const [program = '', ...words] = guestStateCommand('probe', device, {
      uuid: UUID,
      nvram,
      tpmDirectory,
    });
    return spawnSync(program, words, { encoding: 'utf8' }).stdout;
  };
  t.match(run('save'), /no valid state area/);
  t.equal(probe(volume), 'empty\n');
  t.equal(probe(`${volume}.absent`), '', 'an unreadable volume is not empty');
  t.equal(run('seed'), 'first');
  t.equal(probe(volume), '');
  writeFileSync(nvram, 'second');
  t.equal(run('save', { tpmDirectory: undefined }), 'second');

  writeFileSync(nvram, 'stale');
  rmSync(tpmDirectory, { recursive: true });
  t.match(run('save'), /contains no TPM state/);
  t.match(run('restore', { uuid: 'other' }), /belongs to the guest/);
  t.equal(run('restore'), 'second');
  t.equal(readFileSync(`${tpmDirectory}/tpm2/a.permall`, 'utf8'), 'key');

  const bytes = readFileSync(volume);
  t.ok(bytes.subarray(16 * MIB).equals(Buffer.alloc(MIB, 'x')), 'the disks are untouched');
  writeFileSync(volume, bytes.fill(0, MIB + 4096, MIB + 8192));
  t.equal(run('restore'), 'first', 'a torn write leaves the previous state');
  t.end();
});
