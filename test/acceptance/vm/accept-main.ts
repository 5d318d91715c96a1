/**
 * Entry point of `npm run accept -- vm`, which tests Debian's kernel with an emulated hardware watchdog. The machine
 * has no network, and runs scenario.sh by itself.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { imageDirectory, missingKernelHosts } from '@holdfast/harness/systemd-hosts.js';
import { cached, hashOfFiles } from '@holdfast/harness/systemd-hosts/cache.js';
import { softwareOf } from '@holdfast/harness/systemd-hosts/hosts.js';
import { ENGINE_SUITE } from '@holdfast/harness/systemd-hosts/layers.js';
import { outputOf } from '@holdfast/harness/systemd-hosts/shell.js';
import { runAcceptanceList } from '../program.ts';

const SOURCES = join(CHECKOUT, 'test/acceptance/vm');
const QEMU = '/usr/bin/qemu-system-x86_64';
const LIMIT_MS = 15 * 60_000;
/** QEMU reuses translated code only at the same address, so `norandmaps` makes programs start much faster. */
const KERNEL_ARGUMENTS = 'console=ttyS0 quiet mitigations=off nokaslr norandmaps no_timer_check';

async function machineOptions(): Promise<readonly string[]> {
  const repository = join(imageDirectory(ENGINE_SUITE), 'repository');
  const kernel = await cached(`machine-${hashOfFiles(SOURCES)}`, async (to) =>
    outputOf('kernel.sh', await runProgram(['bash', join(SOURCES, 'kernel.sh'), repository, to])),
  );
  const { ROOT_DISK = '' } = await softwareOf({ hasOwnKernel: true });
  return [
    ...'-machine q35 -cpu Nehalem -accel tcg -m 1024 -nodefaults -no-user-config'.split(' '),
    ...'-display none -serial stdio -device virtio-rng-pci -device i6300esb'.split(' '),
    // QEMU exits only if the watchdog fires.
    ...['-action', 'watchdog=poweroff', '-action', 'panic=pause', '-append', KERNEL_ARGUMENTS],
    ...['-kernel', join(kernel, 'vmlinux'), '-initrd', join(kernel, 'initramfs')],
    ...['-drive', `file=${ROOT_DISK},if=virtio,format=raw,snapshot=on`],
  ];
}

async function watchdogEndsFrozenNode(): Promise<void> {
  const machine = spawn(QEMU, await machineOptions(), {
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: LIMIT_MS,
  });
  let output = '';
  for await (const line of createInterface({ input: machine.stdout })) {
    output += `${line}\n`;
    if (line.includes('scenario:')) process.stderr.write(`${line}\n`);
    if (line.includes('scenario: failed')) machine.kill();
  }
  assert.ok(!machine.killed, output);
  assert.match(output, /scenario: i6300ESB timer is armed[^]*scenario: freezing the daemon/);
}

const needs =
  missingKernelHosts(['linux-image-amd64']) ||
  (!existsSync(QEMU) && 'needs QEMU (npm run setup:peers -- --nightly)');
const row = {
  number: 1,
  name: 'the watchdog spares a healthy node, and resets one whose daemon hangs',
};

await runAcceptanceList({
  name: 'vm',
  rows: [needs === false ? { ...row, run: watchdogEndsFrozenNode } : { ...row, needs }],
  count: 1,
  needsMax: 0,
});
