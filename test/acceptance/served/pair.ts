/** Boots copies of a pair that was set up and rehearsed with the manual's commands. */
import { missing } from '@holdfast/base/test/needs.js';
import { missingEngines } from '@holdfast/harness/engines.js';
import { restoreMockDrbd } from '@holdfast/harness/mock-drbd.js';
import {
  missingKernelHosts,
  missingSystemdHosts,
  type SystemdHosts,
  wantsOwnKernels,
} from '@holdfast/harness/systemd-hosts.js';
import { bootCopy, type Template } from '../host-pool.ts';
import { type Application, SOURCES } from './setup/application.ts';
import { setUp, startBackend } from './setup/steps.ts';

const hasOwnKernel = ({ storage }: Application): boolean =>
  wantsOwnKernels(storage.kind === 'volume');

/** Returns the reason why the application's pair cannot boot here, or false. */
export function missingFor(application: Application): string | false {
  const { hasEngines, packages } = application;
  if (hasOwnKernel(application)) return missingKernelHosts(packages);
  return hasEngines
    ? missingEngines()
    : missingSystemdHosts(packages) || missing({ loopDevices: true });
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

function templateOf(application: Application): Template {
  const { key, hasEngines, storage } = application;
  const dataDirectory = storage.kind === 'disk' ? storage.directory : '';
  return {
    key: `served-${key}`,
    sources: SOURCES,
    options: {
      hasClientNetwork: true,
      hasEngines,
      dataDirectory,
      hasOwnKernel: hasOwnKernel(application),
      diskMiB: 256,
    },
    prepare: (hosts) => setUp(hosts, application),
    restore: async (hosts, snapshot) => {
      startBackend(hosts, application);
      if (storage.kind === 'volume') await restoreMockDrbd(hosts, snapshot);
    },
  };
}
