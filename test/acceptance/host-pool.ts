/** A boot is slow, so the rows of an acceptance test share prepared disks, and may reuse running hosts. */
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  bootHosts,
  type HostsOptions,
  preparedDisks,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';

/** Describes hosts whose disks are prepared once for each build. */
export type Template = {
  readonly key: string;
  /** A change in this directory invalidates the prepared disks. */
  readonly sources: string;
  readonly options: HostsOptions;
  /** The template whose disks `prepare` starts with. */
  readonly base?: Template;
  /** Sets the hosts up, and shuts them down. */
  readonly prepare: (hosts: SystemdHosts) => Promise<unknown>;
  /** Recreates everything that is not on the hosts' disks. */
  readonly restore?: (hosts: SystemdHosts, snapshot: string) => Promise<unknown>;
};

/** The next row takes idle hosts at once. Without one, they would only slow the remaining rows down. */
const IDLE_MS_MAX = 1000;

/** A setup that has failed is not repeated for each row. */
const snapshots = new Map<string, Promise<string>>();

/** A boot occupies two cores. More boots at once would starve the running pairs. */
const bootQueues: Promise<unknown>[] = Array.from(
  { length: Math.ceil(availableParallelism() / 2) },
  () => Promise.resolve(),
);

function snapshotOf(template: Template): Promise<string> {
  const { key, sources, options, base, prepare } = template;
  const build = async (): Promise<string> => {
    const start = base === undefined ? {} : { snapshot: await snapshotOf(base) };
    return preparedDisks(key, sources, { ...options, ...start }, prepare);
  };
  const snapshot = snapshots.get(key) ?? build();
  snapshots.set(key, snapshot);
  return snapshot;
}

/** Boots hosts from the template's disks, and calls `extend`. The caller closes them. */
export async function bootCopy(
  template: Template,
  extend?: (hosts: SystemdHosts) => Promise<unknown>,
): Promise<SystemdHosts> {
  const snapshot = await snapshotOf(template);
  const booted = Promise.resolve(bootQueues.shift()).then(() =>
    bootHosts({ ...template.options, snapshot }, async (hosts) => {
      await template.restore?.(hosts, snapshot);
      await extend?.(hosts);
    }),
  );
  bootQueues.push(Promise.allSettled([booted]));
  return booted;
}

export class HostPool<Stage extends { readonly hosts: SystemdHosts }> {
  readonly #idle = new Set<Stage>();
  readonly #boot: () => Promise<Stage>;

  constructor(boot: () => Promise<Stage>) {
    this.#boot = boot;
  }

  /** Returns an idle stage, or boots one. The caller releases it or closes its hosts. */
  async take(): Promise<Stage> {
    const [stage] = this.#idle;
    return stage !== undefined && this.#idle.delete(stage) ? stage : this.#boot();
  }

  release(stage: Stage): void {
    this.#idle.add(stage);
    void sleep(IDLE_MS_MAX).then(() =>
      this.#idle.delete(stage) ? stage.hosts.close() : undefined,
    );
  }
}

/** Returns the status and the last log lines of each node. A host that hangs never responds. */
export async function statusOf(hosts: SystemdHosts): Promise<string> {
  const log = 'journalctl -n 80 _SYSTEMD_UNIT=holdfast.service + _TRANSPORT=kernel';
  const results = await hosts.each((host) =>
    Promise.race([
      host.run(`crm status; cat /proc/drbd; ${log}`),
      sleep(30_000, { out: `${host.name} does not respond` }, { ref: false }),
    ]),
  );
  return results.map(({ out }) => out).join('\n');
}
