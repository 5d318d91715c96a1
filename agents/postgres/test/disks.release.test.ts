/** Tests the disk checks on real filesystems: one for the data, and one for the WAL. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t, { type Test } from 'tap';
import { findPostgresWriteFailure } from '#src/data/disk.js';
import { knownPostgresWriteFault, probePostgresWrites } from '#src/data/write-probe.js';
import type { PostgresWorld } from '#src/world.js';

const skip = missing({ root: true, loopDevices: true });

const SECTOR_BYTES = 512;
const PROBES = 20;
/** The journal's descriptor, the inode's block and the commit record, and a margin for the write-back. */
const PROBE_BYTES_MAX = 4 * 4096;

class Disks {
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-disks-'));
  #nowMs = 0;
  readonly #world = {
    settings: { data: join(this.folder, 'data/main') },
    monotonicNow: () => this.#nowMs,
    now: () => this.#nowMs,
  } as PostgresWorld;

  sh(script: string): string {
    return execFileSync('sh', ['-ec', script], { cwd: this.folder, encoding: 'utf8' }).trim();
  }

  /** Does what a monitor does after the given time. */
  async failureAfter(seconds: number): Promise<string | undefined> {
    this.#nowMs += seconds * 1000;
    await probePostgresWrites(this.#world);
    return findPostgresWriteFailure(this.#world);
  }

  /** Like `failureAfter`, but lets the probe finish, however busy the host is. */
  async resultAfter(seconds: number): Promise<string | undefined> {
    await this.failureAfter(seconds);
    const later = { ...this.#world, monotonicNow: () => Infinity };
    await eventually('the probe has ended', () => knownPostgresWriteFault(later)?.kind !== 'hung');
    return findPostgresWriteFailure(this.#world);
  }

  writtenBytes(disk: string): number {
    const device = basename(this.sh(`findmnt -no SOURCE ${disk}`));
    const fields = readFileSync(`/sys/block/${device}/stat`, 'utf8').trim().split(/\s+/);
    return Number(fields[6]) * SECTOR_BYTES;
  }
}

async function checkDisk(t: Test, disks: Disks, disk: string): Promise<void> {
  const of = (state: string): RegExp =>
    new RegExp(`main${disk === 'wal' ? '/pg_wal' : ''} ${state}`);
  disks.sh('sync -f data wal');
  const before = disks.writtenBytes(disk);
  for (let probe = 0; probe < PROBES; probe += 1) await disks.resultAfter(5);
  const bytes = (disks.writtenBytes(disk) - before) / PROBES;
  t.ok(bytes > 0 && bytes <= PROBE_BYTES_MAX, `a probe writes ${bytes} bytes`);

  disks.sh(`fallocate -l $(($(stat -f -c '%a * %S' ${disk}) - 500000)) ${disk}/filler`);
  t.match(await disks.failureAfter(0), of('is full'));
  disks.sh(`rm ${disk}/filler; sync -f ${disk}`);
  t.equal(await disks.resultAfter(5), undefined);

  disks.sh(`seq -f ${disk}/file%g $(stat -f -c %d ${disk}) | xargs touch`);
  t.match(await disks.failureAfter(0), of('has no free inodes'));
  disks.sh(`rm ${disk}/file*; sync -f ${disk}`);
  t.equal(await disks.resultAfter(5), undefined);

  disks.sh(`fsfreeze --freeze ${disk}`);
  try {
    t.equal(await disks.failureAfter(5), undefined);
    t.equal(await disks.failureAfter(29), undefined);
    t.match(await disks.failureAfter(1), of('has not completed a write within 30 s'));
  } finally {
    disks.sh(`fsfreeze --unfreeze ${disk}`);
  }
  t.equal(await disks.resultAfter(0), undefined);

  // The remount fails if the probe keeps a file open for writing.
  disks.sh(`mount -o remount,ro ${disk}`);
  t.match(await disks.resultAfter(5), of('is read-only'));
  disks.sh(`mount -o remount,rw ${disk}`);
  t.equal(await disks.resultAfter(5), undefined);
}

async function runScenarios(t: Test): Promise<void> {
  const disks = new Disks();
  t.teardown(() => {
    disks.sh('umount --lazy data wal');
    rmSync(disks.folder, { recursive: true });
  });
  disks.sh(`for disk in data wal; do
  truncate -s 64M $disk.img
  mkfs.ext4 -q -b 4096 -N 64 -E lazy_itable_init=0 $disk.img
  mkdir $disk
  mount -o loop $disk.img $disk
  mkdir $disk/main
done
ln -s "$PWD/wal/main" data/main/pg_wal`);
  for (const disk of ['data', 'wal']) await t.test(disk, (t) => checkDisk(t, disks, disk));

  disks.sh('rm data/main/pg_wal; mkdir data/main/pg_wal');
  disks.sh('mount --bind -o ro data/main/pg_wal data/main/pg_wal');
  t.match(await disks.resultAfter(5), /pg_wal is read-only/);
}

/** The mounts end with the namespace, even if the test is killed. */
async function runInNamespace(t: Test): Promise<void> {
  const node = [process.execPath, ...process.execArgv, import.meta.filename];
  const { code, out, err } = await runProgram(['unshare', '--mount', ...node, 'inside']);
  t.equal(code, 0, 'every scenario passes', { out, err });
}

void t.test(
  'full, read-only and hung disks',
  { skip },
  process.argv.includes('inside') ? runScenarios : runInNamespace,
);
