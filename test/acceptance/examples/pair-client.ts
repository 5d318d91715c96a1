/** Runs an example's client on a host outside the two-node cluster. */
import { fileURLToPath } from 'node:url';
import type { Machines } from '@holdfast/harness/machines.js';
import { type ExampleResult, type MeasuredWrites, startMeasuredWrites } from './measured-writes.ts';

export const CLIENT = fileURLToPath(new URL('client-main.js', import.meta.url));

/** Writes continuously while `act` injects faults, then checks that every acknowledged write is still present. */
export async function writeThroughFaults(
  machines: Pick<Machines, 'enterOutside' | 'runOutside'>,
  service: { readonly kind: 'notes' | 'etcd' | 'dqlite'; readonly address: string },
  act: (writes: MeasuredWrites) => Promise<void>,
): Promise<ExampleResult> {
  const words = (task: string): readonly string[] => [
    ...[process.execPath, CLIENT],
    ...[task, service.kind, service.address],
  ];
  const writes = startMeasuredWrites([...machines.enterOutside, ...words('write')]);
  try {
    await act(writes);
    return await writes.compare(async () => {
      const { code, said } = await machines.runOutside(words('read').join(' '));
      if (code !== 0) throw new Error(`cannot read the written data: ${said}`);
      return said.split('\n').map(Number);
    });
  } finally {
    await writes.stop();
  }
}
