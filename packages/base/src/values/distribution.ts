/** The differences between Linux distributions: their package managers, package names and paths. */
import type { Result } from '../errors/result.ts';

export type DistributionFamily = 'debian' | 'redhat' | 'suse' | 'other';

export const OS_RELEASE = '/etc/os-release';

const FAMILY_IDS = [
  ['debian', /\b(debian|ubuntu)\b/],
  ['redhat', /\b(rhel|fedora|centos)\b/],
  ['suse', /\b(suse|opensuse|sles|sles_sap)\b/],
] as const;

const INSTALL = { debian: 'apt install', redhat: 'dnf install', suse: 'zypper install' };

/** A family, or one of its members whose packages have other names. `debian-12` includes earlier releases. */
export type Distribution = DistributionFamily | 'debian-12' | 'ubuntu';

const DOCKER_REPOSITORY = "from Docker's repository";
const OR_PLUGIN = `(or docker-compose-plugin, if Docker is ${DOCKER_REPOSITORY})`;

/** The packages, and their repository if that is not enabled by default. Debian's apply to its family. */
const PACKAGES = {
  postgresql: { debian: 'postgresql', redhat: 'postgresql-server', suse: 'postgresql-server' },
  drbd: { debian: 'drbd-utils', redhat: 'drbd9x-utils (from ELRepo)', suse: 'drbd-utils' },
  e2fsprogs: { debian: 'e2fsprogs', redhat: 'e2fsprogs', suse: 'e2fsprogs' },
  etcd: { debian: 'etcd-server', suse: 'etcd' },
  docker: {
    debian: 'docker.io docker-cli',
    'debian-12': `docker-ce (${DOCKER_REPOSITORY})`,
    ubuntu: 'docker.io',
    redhat: `docker-ce (${DOCKER_REPOSITORY})`,
    suse: 'docker',
  },
  podman: { debian: 'podman', redhat: 'podman', suse: 'podman' },
  // On Debian 12 and Ubuntu, the package docker-compose is Compose 1.
  compose: {
    debian: `docker-compose ${OR_PLUGIN}`,
    'debian-12': `docker-compose-plugin (${DOCKER_REPOSITORY})`,
    ubuntu: `docker-compose-v2 ${OR_PLUGIN}`,
    redhat: `docker-compose-plugin (${DOCKER_REPOSITORY})`,
    suse: 'docker-compose',
  },
  virtualDomain: {
    debian: 'resource-agents libxml2-utils',
    ubuntu: 'resource-agents-extra libxml2-utils',
    redhat: 'resource-agents libxml2',
    suse: 'resource-agents libxml2-tools',
  },
  uefi: { debian: 'ovmf', redhat: 'edk2-ovmf', suse: 'qemu-ovmf-x86_64' },
  tpm: { debian: 'swtpm swtpm-tools', redhat: 'swtpm swtpm-tools', suse: 'swtpm' },
} satisfies Record<string, Packages>;

type Packages = Readonly<Partial<Record<Distribution, string>>>;

/** Returns the family of the distribution that the text of an os-release file describes. */
export function distributionFamily(osRelease: string): DistributionFamily {
  const ids = (osRelease.match(/^\s*ID(_LIKE)?=[^#\n]*/gm) ?? []).join(' ');
  return FAMILY_IDS.find(([, pattern]) => pattern.test(ids))?.[0] ?? 'other';
}

/** Returns the distribution that the text of an os-release file describes. */
export function distributionOf(osRelease: string): Distribution {
  const family = distributionFamily(osRelease);
  if (family !== 'debian') return family;
  if (/^\s*ID(_LIKE)?=[^#\n]*\bubuntu\b/m.test(osRelease)) return 'ubuntu';
  // A derivative has its own version numbers, but names the release that it is based on.
  const isOld =
    /^\s*\w+_CODENAME=\W?(buster|bullseye|bookworm)\b/m.test(osRelease) ||
    (/^\s*ID=\W?debian\b/m.test(osRelease) && /^\s*VERSION_ID=\W?1[0-2]\b/m.test(osRelease));
  return isOld ? 'debian-12' : family;
}

/** Returns the fix for an error message that reports missing software. */
export function installAdvice(distribution: Distribution, software: keyof typeof PACKAGES): string {
  return adviceFor(distribution, PACKAGES[software]);
}

/** Like `installAdvice`, for the host on which `run` executes commands. */
export async function hostInstallAdvice(
  run: (words: readonly string[]) => Promise<Result<string, string>>,
  software: keyof typeof PACKAGES,
): Promise<string> {
  const osRelease = await run(['cat', OS_RELEASE]);
  return installAdvice(distributionOf(osRelease.ok ? osRelease.value : ''), software);
}

/** Like `installAdvice`, for a third-party fence agent such as `fence_virsh`. */
export function fenceAgentInstallAdvice(distribution: Distribution, agent: string): string {
  const own = agent.replaceAll('_', '-').replace('fence-', 'fence-agents-');
  return adviceFor(distribution, {
    debian: own,
    'debian-12': 'fence-agents',
    ubuntu: 'fence-agents-base fence-agents-extra',
    redhat: own,
    suse: 'fence-agents',
  });
}

function adviceFor(distribution: Distribution, packages: Packages): string {
  const family =
    distribution === 'ubuntu' || distribution === 'debian-12' ? 'debian' : distribution;
  const names = packages[distribution] ?? packages[family];
  return family === 'other' || names === undefined
    ? 'install it'
    : `run ${INSTALL[family]} ${names}`;
}

/** Like `installAdvice`, for the package that has this major version of PostgreSQL in `directory`. */
export function postgresInstallAdvice(
  family: DistributionFamily,
  version: string,
  directory: string | undefined,
): string {
  if (family === 'other') return 'install it';
  if (family === 'redhat' && directory === RED_HAT_POSTGRES)
    return `run ${INSTALL.redhat} postgresql-server, from the module stream postgresql:${version} if there is one`;
  const name = family === 'debian' ? `postgresql-${version}` : `postgresql${version}-server`;
  return `run ${INSTALL[family]} ${name}`;
}

/** Returns the fix for an error message that reports a missing locale. */
export function localeAdvice(family: DistributionFamily, locale: string): string {
  return {
    debian: 'generate it with dpkg-reconfigure locales',
    redhat: `run ${INSTALL.redhat} glibc-langpack-${locale.replace(/[^a-z].*/i, '')}`,
    suse: `run ${INSTALL.suse} glibc-locale`,
    other: 'generate it with localedef',
  }[family];
}

/** Red Hat's own package installs a single version of PostgreSQL, in this directory. */
export const RED_HAT_POSTGRES = '/usr/bin';

/** Returns the program directories of a major version in the packages of Debian, PostgreSQL's RPMs and SUSE. */
export function postgresDirectories(version: string): readonly [string, ...string[]] {
  return [
    `/usr/lib/postgresql/${version}/bin`,
    `/usr/pgsql-${version}/bin`,
    `/usr/lib/postgresql${version}/bin`,
  ];
}

/** Returns the files from which a service reads its environment, relative to the root directory. */
export function environmentFiles(service: string): readonly string[] {
  return [`etc/default/${service}`, `etc/sysconfig/${service}`];
}

/** Returns the directories in which pcs and crmsh look for Pacemaker's daemons. SUSE's depends on the release. */
export function pacemakerDaemonDirectories(family: DistributionFamily): readonly string[] {
  const [lib, libexec] = ['/usr/lib/pacemaker', '/usr/libexec/pacemaker'];
  return { debian: [lib], redhat: [libexec], suse: [lib, libexec], other: [libexec] }[family];
}
