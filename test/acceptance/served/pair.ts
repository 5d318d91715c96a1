/** Boots copies of a pair that was set up and rehearsed with the manual's commands. */
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { restoreMockDrbd } from '@holdfast/harness/mock-drbd.js';
import {
  bootHosts,
  type HostsOptions,
  preparedDisks,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { type Application, SOURCES } from './setup/application.ts';
import { setUp, startBackend } from './setup/steps.ts';

/** Describes hosts whose disks are prepared once for each build. */
export type Template = {
  readonly key: string;
  readonly options: HostsOptions;
  /** Sets the hosts up, and shuts them down. */
  readonly prepare: (hosts: SystemdHosts) => Promise<unknown>;
  /** Recreates everything that is not on the hosts' disks. */
  readonly restore: (hosts: SystemdHosts, snapshot: string) => Promise<unknown>;
};

/** A setup that has failed is not repeated for each row. */
const snapshots = new Map<string, Promise<string>>();

/** A boot occupies two cores. More boots at once would starve the running pairs. */
const bootQueues: Promise<unknown>[] = Array.from(
  { length: Math.ceil(availableParallelism() / 2) },
  () => Promise.resolve(),
);

/** Returns while the cluster is starting. The caller closes the hosts. */
export async function bootCopy({
  key,
  options,
  prepare,
  restore,
}: Template): Promise<SystemdHosts> {
  const prepared = snapshots.get(key) ?? preparedDisks(`served-${key}`, SOURCES, options, prepare);
  snapshots.set(key, prepared);
  const snapshot = await prepared;
  const booted = Promise.resolve(bootQueues.shift()).then(() =>
    bootHosts({ ...options, snapshot }, (hosts) => restore(hosts, snapshot)),
  );
  bootQueues.push(Promise.allSettled([booted]));
  return booted;
}

/** Boots the pair, and calls `act` while the cluster is starting. */
export async function withRehearsedPair(
  application: Application,
  act: (hosts: SystemdHosts) => Promise<unknown>,
): Promise<void> {
  const hosts = await bootCopy(templateOf(application));
  try {
    await act(hosts);
  } finally {
    await hosts.close();
  }
}

/** Returns the status and the last log lines of each node. A host that hangs never responds. */
export async function statusOf(hosts: SystemdHosts): Promise<string> {
  const results = await hosts.each((host) =>
    Promise.race([
      host.run('crm status; journalctl -u holdfast -n 40'),
      sleep(20_000, { out: `${host.name} does not respond` }, { ref: false }),
    ]),
  );
  return results.map(({ out }) => out).join('\n');
}

function templateOf(application: Application): Template {
  const { key, hasEngines, storage } = application;
  const dataDirectory = storage.kind === 'disk' ? storage.directory : '';
  return {
    key,
    options: { hasClientNetwork: true, hasEngines, dataDirectory },
    prepare: (hosts) => setUp(hosts, application),
    restore: async (hosts, snapshot) => {
      startBackend(hosts, application);
      if (storage.kind === 'volume') await restoreMockDrbd(hosts, snapshot);
    },
  };
}
