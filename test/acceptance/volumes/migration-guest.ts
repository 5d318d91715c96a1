/** Observes the stand-in guest of migration-guest.py through its reports in the share. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  KERNEL_WAIT,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { FAULTY_DISK } from './setup/templates.ts';

type Block = { readonly text: string; readonly number: number; readonly boot: string };

const BLOCK_BYTES = 512;

export function guestReports({ share }: SystemdHosts, host: SystemdHost): string {
  const path = join(share, `guest-${host.name}`);
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

/** Waits for several new blocks, because one may already be on its way. */
export function untilGuestWrites(hosts: SystemdHosts, host: SystemdHost): Promise<void> {
  const wanted = acknowledgedBlocks(hosts, [host]).length + 3;
  return eventually(
    `the guest writes on ${host.name}`,
    () => acknowledgedBlocks(hosts, [host]).length >= wanted,
    KERNEL_WAIT,
  );
}

export function countGuestBoots(hosts: SystemdHosts): number {
  return new Set(acknowledgedBlocks(hosts).map(({ boot }) => boot)).size;
}

/**
 * Rejects unless both backing disks are equal up to the last acknowledged block, and have every acknowledged block. A
 * guest continues after the last block that it knows, so two writers would acknowledge the same number.
 */
export async function auditBlocks(hosts: SystemdHosts): Promise<number> {
  const blocks = acknowledgedBlocks(hosts);
  const numbers = new Set(blocks.map(({ number }) => number));
  assert.equal(numbers.size, blocks.length, 'a block was acknowledged twice');
  const bytes = (blocks.reduce((last, { number }) => Math.max(last, number), 0) + 1) * BLOCK_BYTES;
  const read = `dd if=${FAULTY_DISK} bs=1M count=${bytes} iflag=direct,count_bytes status=none | tr -d '\\0'`;
  const [one, two] = await Promise.all([hosts.one.must(read), hosts.two.must(read)]);
  assert.ok(one === two, 'the copies differ');
  const stored = one.split('\n');
  const lost = blocks.find(({ number, text }) => stored[number] !== text);
  assert.equal(lost, undefined, `${lost?.text ?? ''} was acknowledged, but is not on the disks`);
  return blocks.length;
}

function acknowledgedBlocks(hosts: SystemdHosts, on = hosts.all): readonly Block[] {
  return on
    .flatMap((host) => [...guestReports(hosts, host).matchAll(/<block (\d+) (\w+) \w+>/g)])
    .map(([text, number, boot = '']) => ({ text, number: Number(number), boot }));
}
