/** Boots the hosts of a site. */
import { join, resolve } from 'node:path';
import { type PduEvent, pduPowerCutOrders } from '@holdfast/lab';
import { SystemdHost } from './host.ts';
import { KernelHost } from './kernel-host.ts';
import { KERNEL_PACKAGES, kernelVariables, missingKernelHosts, wantsOwnKernels } from './kernel.ts';
import {
  builtPackages,
  debianLayers,
  ENGINE_PACKAGES,
  ENGINE_SUITE,
  imageDirectory,
  installedLayer,
  missingSystemdHosts,
  variantLayer,
} from './layers.ts';
import { Shell } from './shell.ts';
import { currentAddress, FIRST_SUBNET, openSite, type Site, type SiteDevice } from './site.ts';

const NAMES = ['haone', 'hatwo', 'hathree'] as const;

export type HostLink = readonly [string, string];

export type HostsOptions = {
  /** Defaults to 2. */
  readonly count?: 1 | 2 | 3;
  /** If false, Holdfast is not installed. Its packages are always in /srv/holdfast. */
  readonly isInstalled?: boolean;
  /** A directory to mount at /srv/holdfast instead of the built packages. */
  readonly packages?: string | undefined;
  /** Devices in addition to the PDU and the BMCs. */
  readonly devices?: readonly SiteDevice[];
  /** Gives each host the interface eth1 at 10.79.0.N, on a second network that the client is also on. */
  readonly hasClientNetwork?: boolean;
  /** Gives each host a second disk with ext4, mounted at this path. Needs loop devices. */
  readonly dataDirectory?: string;
  /** The initial disks, from `saveDisks`. */
  readonly snapshot?: string;
  /** The Debian release, if the test needs a particular one. */
  readonly suite?: string | undefined;
  /** Docker, Podman, libvirt, MariaDB and HAProxy are installed, with their units disabled. Implies Debian 13. */
  readonly hasEngines?: boolean;
  /**
   * The hosts run User-Mode Linux, with DRBD, udev, AppArmor, softdog and two blank disks. Implies `hasEngines`.
   * Defaults to true if HOLDFAST_TEST_KERNELS is 1.
   */
  readonly hasOwnKernel?: boolean;
  /** The size of those disks. Defaults to 1024. */
  readonly diskMiB?: number;
  /**
   * This host has rust-coreutils, sudo-rs and systemd-networkd instead of GNU coreutils, sudo and ifupdown. Implies
   * Debian 13 for all hosts, and excludes `hasOwnKernel`.
   */
  readonly variantHost?: string | undefined;
};

const hasOwnKernel = (options: HostsOptions): boolean =>
  options.hasOwnKernel ?? wantsOwnKernels(false);

function enginesOf(options: HostsOptions): readonly string[] | undefined {
  if (hasOwnKernel(options)) return KERNEL_PACKAGES;
  return options.hasEngines === true ? ENGINE_PACKAGES : undefined;
}

const suiteOf = (options: HostsOptions): string | undefined =>
  (enginesOf(options) ?? options.variantHost) === undefined ? options.suite : ENGINE_SUITE;

/** Returns the variables of boot.sh that name the hosts' read-only software. */
export async function softwareOf(options: HostsOptions): Promise<Record<string, string>> {
  const [suite, engines] = [suiteOf(options), enginesOf(options)];
  const installed = options.isInstalled === false ? [] : [await installedLayer(suite, engines)];
  const layers = [...installed, await debianLayers(suite, engines)].join(':');
  const { variantHost } = options;
  if (variantHost === undefined)
    return hasOwnKernel(options) ? kernelVariables(layers) : { LAYERS: layers };
  if (hasOwnKernel(options)) throw new Error('a variant host cannot have its own kernel');
  return { LAYERS: layers, VARIANT_HOST: variantHost, VARIANT_LAYER: await variantLayer() };
}

let siteCount = 0;

export class SystemdHosts {
  readonly all: readonly SystemdHost[];
  /** Runs this machine's programs, with its files, on the hosts' network. */
  readonly client: Shell;
  /** The directory that every host sees as /srv/share. */
  readonly share: string;
  readonly site: Site;

  constructor(site: Site, names: readonly string[]) {
    const Host = site.hasOwnKernels ? KernelHost : SystemdHost;
    this.all = names.map((name, index) => new Host(site, name, index + 1));
    this.client = new Shell('the client', site.enter('lab'));
    this.share = join(site.directory, 'share');
    this.site = site;
  }

  get one(): SystemdHost {
    return this.host('haone');
  }

  get two(): SystemdHost {
    return this.host('hatwo');
  }

  get three(): SystemdHost {
    return this.host('hathree');
  }

  /** The first two hosts, for a test whose third host stays outside the cluster. */
  get pair(): SystemdHosts {
    return new SystemdHosts(this.site, NAMES.slice(0, 2));
  }

  host(name: string): SystemdHost {
    const host = this.all.find((each) => each.name === name);
    if (host === undefined) throw new Error(`there is no host ${name}`);
    return host;
  }

  /** Returns the other one of the first two hosts. */
  peerOf(host: SystemdHost): SystemdHost {
    return host.name === this.one.name ? this.two : this.one;
  }

  /** Calls `act` for all hosts in parallel. */
  each<Value>(act: (host: SystemdHost) => Promise<Value>): Promise<Value[]> {
    return Promise.all(this.all.map(act));
  }

  /** Drops all traffic between each of these pairs of hosts until they reboot, and restores all other links. */
  async partition(...links: readonly HostLink[]): Promise<void> {
    await this.each((host) => {
      const rules = links
        .flatMap((link) => (link.includes(host.name) ? link : []))
        .map((name) => this.host(name))
        .map(({ address, outlet }) => `ip saddr { ${address}, 10.79.0.${outlet} } iif != lo drop;`);
      const chain = `chain input { type filter hook input priority 0; ${rules.join(' ')} }`;
      return host.must(
        'nft -f -',
        `table ip cut\ndelete table ip cut\ntable ip cut {\n${chain}\n}\n`,
      );
    });
  }

  /**
   * Shuts the hosts down and boots them on another /24, such as `10.80.0`. The devices and the client move too, and
   * everything keeps its last octet. Only eth0 is reconfigured, so /etc/hosts still has the old addresses.
   */
  async moveToSubnet(subnet: string): Promise<void> {
    const { site } = this;
    await this.each(async (host) => {
      await host.must(`sed -i 's/ ${site.subnet}[.]/ ${subnet}./' /etc/network/interfaces`);
      await host.shutDown();
    });
    site.subnet = subnet;
    // The devices cannot rebind their sockets, so their new addresses are translated.
    const moves = site.deviceAddresses.map((old) => ({ old, next: currentAddress(site, old) }));
    await this.client.must(
      `${moves.map(({ next }) => `ip address replace ${next}/24 dev br0`).join('\n')}; nft -f -`,
      `table ip moved
      delete table ip moved
      table ip moved {
        chain prerouting {
          type nat hook prerouting priority -100
          ${moves.map(({ old, next }) => `ip daddr ${next} dnat to ${old}`).join('\n')}
          ${subnet === FIRST_SUBNET ? '' : `ip daddr ${FIRST_SUBNET}.0/24 drop`}
        }
      }\n`,
    );
    await this.each((host) => host.powerOn());
  }

  /** Returns the events of all power devices. */
  async events(): Promise<readonly PduEvent[]> {
    return ((await this.site.request({ do: 'events' })) as { events: PduEvent[] }).events;
  }

  /** Returns the off and reboot commands that fence agents have sent. */
  async fencings(): Promise<readonly PduEvent[]> {
    return pduPowerCutOrders(await this.events());
  }

  /** Cuts the power of all hosts, and copies their disks into a directory. */
  async saveDisks(directory: string): Promise<void> {
    await this.each((host) => host.powerOff());
    await this.client.must('cp -a /run/site/disks/. "$(cat)"', directory);
  }

  /** Ends the hosts and discards their disks. This also happens if the process is killed. */
  close(): Promise<void> {
    return this.site.close();
  }
}

/** Boots the hosts and calls `prepare`. If either fails, the hosts are closed; otherwise the caller closes them. */
export async function bootHosts(
  options: HostsOptions = {},
  prepare?: (hosts: SystemdHosts) => Promise<unknown>,
): Promise<SystemdHosts> {
  const { count = 2, packages, devices = [], snapshot = '', dataDirectory = '' } = options;
  const suite = suiteOf(options);
  const reason = hasOwnKernel(options) ? missingKernelHosts() : missingSystemdHosts([], suite);
  if (reason !== false) throw new Error(`booting the hosts ${reason}`);
  const names = NAMES.slice(0, count);
  const image = imageDirectory(suite);
  const site = await openSite(names, devices, {
    ...(await softwareOf(options)),
    DISK_MIB: String(options.diskMiB ?? 1024),
    FIRST_CORE: String(process.pid + siteCount++),
    CLIENT_NET: String(options.hasClientNetwork),
    DATA_DIRECTORY: dataDirectory,
    SNAPSHOT: snapshot,
    REPOSITORY: join(image, 'repository'),
    PACKAGES: resolve(packages ?? (await builtPackages())),
  });
  const hosts = new SystemdHosts(site, names);
  try {
    await hosts.each((host) => host.untilBooted());
    await prepare?.(hosts);
  } catch (cause) {
    await hosts.close();
    throw cause;
  }
  return hosts;
}

/** Boots the hosts, calls `act`, and closes them. */
export async function withHosts(
  options: HostsOptions,
  act: (hosts: SystemdHosts) => Promise<unknown>,
): Promise<void> {
  await (await bootHosts(options, act)).close();
}
