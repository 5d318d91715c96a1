/** Runs the rows of a test on real DRBD. A row that passes leaves its hosts to the next one. */
import { errorMessage } from '@holdfast/base';
import { missingKernelHosts, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { HostPool, statusOf } from '../host-pool.ts';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';

type Boot = () => Promise<SystemdHosts>;

export type KernelRow = Pick<Row, 'name' | 'column'> & {
  readonly act: (hosts: SystemdHosts) => Promise<unknown>;
  /** Replaces that of the list. Rows share their hosts only if they have the same function. */
  readonly boot?: Boot;
  /** The row leaves the hosts unfit for another one. */
  readonly spendsHosts?: boolean;
};

export type KernelRows = {
  readonly name: string;
  /** The Debian packages that the hosts install. */
  readonly packages?: readonly string[];
  readonly boot: Boot;
  readonly rows: readonly KernelRow[];
};

export async function runKernelRows(list: KernelRows): Promise<void> {
  const { name, packages, boot: usualBoot, rows } = list;
  const needs = missingKernelHosts(packages);
  const pools = new Map<Boot, HostPool<{ readonly hosts: SystemdHosts }>>();
  const run = async ({ act, spendsHosts, boot = usualBoot }: KernelRow): Promise<void> => {
    const pool = pools.get(boot) ?? new HostPool(async () => ({ hosts: await boot() }));
    pools.set(boot, pool);
    const stage = await pool.take();
    try {
      await act(stage.hosts);
    } catch (cause) {
      const status = await statusOf(stage.hosts);
      await stage.hosts.close();
      throw new Error(`${errorMessage(cause)}\n${status}`, { cause });
    }
    if (spendsHosts === true) await stage.hosts.close();
    else pool.release(stage);
  };
  await runAcceptanceList({
    name,
    rows: rows.map((row, index) => ({
      ...row,
      number: index + 1,
      ...(needs === false ? { run: () => run(row) } : { needs }),
    })),
    count: rows.length,
    needsMax: 0,
    atOnce: 1,
  });
}
