/** Systemd hosts with Debian's Docker, Compose, Podman, libvirt, MariaDB and HAProxy. See docs/internals/testing.md. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { CHECKOUT } from './paths.ts';
import {
  bootPair,
  missingSystemdHosts,
  type PairOptions,
  type SystemdHosts,
} from './systemd-hosts.ts';
import { ENGINE_PACKAGES, ENGINE_SUITE } from './systemd-hosts/layers.ts';

/** Returns the reason to skip a test whose hosts also install these Debian packages, or false. */
export function missingEngines(packages: readonly string[] = []): string | false {
  return (
    missingSystemdHosts([...ENGINE_PACKAGES, ...packages], ENGINE_SUITE) ||
    missing({ loopDevices: true })
  );
}

/** Boots a cluster whose nodes can log in to each other. No engine runs yet. The caller closes it. */
export async function bootEnginePair(options: PairOptions = {}): Promise<SystemdHosts> {
  const hosts = await bootPair({ ...options, hasEngines: true });
  try {
    await hosts.one.authorizeOn(hosts.two);
  } catch (cause) {
    await hosts.close();
    throw cause;
  }
  return hosts;
}

/** Configures, enables and starts an engine on all hosts. A container engine gets the image `localhost/shop:1`. */
export async function startEngine(
  hosts: SystemdHosts,
  engine: 'docker' | 'podman' | 'libvirt',
): Promise<void> {
  const script = 'start-engine.sh';
  copyFileSync(join(CHECKOUT, 'test/harness/scripts', script), join(hosts.share, script));
  await hosts.each((host) => host.must(`bash /srv/share/${script} ${engine}`));
}
