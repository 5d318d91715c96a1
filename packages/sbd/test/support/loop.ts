/** Helpers for running Debian's `sbd` on a loop device. Requires root. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { milliseconds } from '@holdfast/base';
import type { Test } from 'tap';

export const SBD = '/usr/sbin/sbd';
export const TIMES = {
  watchdogMs: milliseconds(2000),
  allocateMs: milliseconds(1000),
  loopMs: milliseconds(1000),
  msgwaitMs: milliseconds(4000),
};

export function run(command: string, ...args: readonly string[]): string {
  const done = spawnSync(command, args, { encoding: 'utf8', timeout: 60_000 });
  return done.status === 0 ? done.stdout : `failed: ${done.stdout}${done.stderr}`;
}

/** Creates a loop device for one test and returns its path. */
export function loop(t: Test): string {
  const directory = mkdtempSync(join(tmpdir(), 'hf-sbd-'));
  const image = join(directory, 'disk');
  writeFileSync(image, '');
  truncateSync(image, 1024 * 1024);
  const device = run('losetup', '--find', '--show', image).trim();
  t.teardown(() => {
    run('losetup', '--detach', device);
    rmSync(directory, { recursive: true });
  });
  return device;
}
