/** Observes the stand-in guest of migration-guest.py through the serial consoles. */
import assert from 'node:assert/strict';
import { MACHINE_NAMES, type MachineName } from '@holdfast/harness/machines.js';
import { untilSeen, type VirtualLab } from './lab.ts';

type Block = { readonly text: string; readonly number: number; readonly boot: string };

const BLOCK_BYTES = 512;

/** Waits for several new blocks, because one may already be on its way. */
export function untilGuestWrites(lab: VirtualLab, name: MachineName): Promise<void> {
  const wanted = acknowledgedBlocks(lab, [name]).length + 3;
  return untilSeen(`the guest writes on ${name}`, () =>
    Promise.resolve(acknowledgedBlocks(lab, [name]).length >= wanted),
  );
}

export function countGuestBoots(lab: VirtualLab): number {
  return new Set(acknowledgedBlocks(lab).map(({ boot }) => boot)).size;
}

/**
 * Rejects unless both backing disks are equal up to the last acknowledged block, and have every acknowledged block. A
 * guest continues after the last block that it knows, so two writers would acknowledge the same number.
 */
export async function auditBlocks(lab: VirtualLab): Promise<number> {
  const blocks = acknowledgedBlocks(lab);
  const numbers = new Set(blocks.map(({ number }) => number));
  assert.equal(numbers.size, blocks.length, 'a block was acknowledged twice');
  const bytes = (blocks.reduce((last, { number }) => Math.max(last, number), 0) + 1) * BLOCK_BYTES;
  const read = `dd if=/dev/vdb bs=1M count=${bytes} iflag=direct,count_bytes status=none | tr -d '\\0'`;
  const [one, two] = await Promise.all([lab.must('haone', read), lab.must('hatwo', read)]);
  assert.ok(one === two, 'the copies differ');
  const stored = one.split('\n');
  const lost = blocks.find(({ number, text }) => stored[number] !== text);
  assert.equal(lost, undefined, `${lost?.text ?? ''} was acknowledged, but is not on the disks`);
  return blocks.length;
}

function acknowledgedBlocks(
  lab: VirtualLab,
  names: readonly MachineName[] = MACHINE_NAMES,
): readonly Block[] {
  return names
    .flatMap((name) => [...lab.console(name).matchAll(/<block (\d+) (\w+) \w+>/g)])
    .map(([text, number, boot = '']) => ({ text, number: Number(number), boot }));
}
