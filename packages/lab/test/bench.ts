/** Starts a lab with its own directory and addresses, and runs Holdfast's agents against it as executables. */
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { Lab, type LabStatus, readLabScenario } from '@holdfast/lab';
import type { Ran } from './peers.ts';

export type Bench = {
  readonly lab: Lab;
  readonly folder: string;
  /** The address shared by all devices of the lab. Each device has its own port. */
  readonly address: string;
  readonly machine: (name: string) => LabStatus['machines'][number] | undefined;
  readonly close: () => Promise<void>;
};

/** Starts a lab whose devices use the bench's address. A machine without a command is simulated by a file. */
export async function bench(
  machines: readonly object[],
  devices: readonly object[],
  script: readonly object[] = [],
): Promise<Bench> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-lab-'));
  const address = drawAddress();
  const placed = devices.map((device) => ({ address, ...device }));
  const read = readLabScenario(
    JSON.stringify({ name: 'bench', folder, machines, devices: placed, script }),
  );
  if (!read.ok) throw new Error(read.fault);
  const lab = await Lab.start(read.value);
  return {
    lab,
    folder,
    address,
    machine: (name) => lab.status().machines.find((each) => each.name === name),
    close: async () => {
      await lab.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** Returns a random loopback address that no other test is likely to use. */
export function drawAddress(): string {
  return `127.${randomInt(16, 240)}.${randomInt(1, 250)}.7`;
}

export const SBIN = fileURLToPath(new URL('../../../agents/sbin/', import.meta.url));

/** Runs a Holdfast fence agent as other cluster managers do, with its parameters on stdin. */
export async function runAgent(
  name: string,
  given: Readonly<Record<string, string | number>>,
  keptRoot?: string,
): Promise<Ran> {
  const root = keptRoot ?? mkdtempSync(join(tmpdir(), 'holdfast-agent-'));
  const child = spawn(join(SBIN, name), [], { env: { ...process.env, HOLDFAST_ROOT: root } });
  child.stdin.end(
    Object.entries(given)
      .map(([field, value]) => `${field}=${value}\n`)
      .join(''),
  );
  const ended = new Promise<number | null>((resolve) => child.once('exit', resolve));
  const [code, out, err] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
  if (keptRoot === undefined) rmSync(root, { recursive: true });
  return { code, out: out + err };
}
