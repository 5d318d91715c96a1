/** The differences between Linux distributions: their package managers, package names and paths. */
export type DistributionFamily = 'debian' | 'redhat' | 'suse' | 'other';

export const OS_RELEASE = '/etc/os-release';

const FAMILY_IDS = [
  ['debian', /\b(debian|ubuntu)\b/],
  ['redhat', /\b(rhel|fedora|centos)\b/],
  ['suse', /\b(suse|opensuse|sles|sles_sap)\b/],
] as const;

const INSTALL = { debian: 'apt install', redhat: 'dnf install', suse: 'zypper install' };

/** The package, and its repository if that is not enabled by default. */
const PACKAGES = {
  postgresql: { debian: 'postgresql', redhat: 'postgresql-server', suse: 'postgresql-server' },
  drbd: { debian: 'drbd-utils', redhat: 'drbd9x-utils (from ELRepo)', suse: 'drbd-utils' },
  e2fsprogs: { debian: 'e2fsprogs', redhat: 'e2fsprogs', suse: 'e2fsprogs' },
  etcd: { debian: 'etcd-server', redhat: undefined, suse: 'etcd' },
};

/** Returns the family of the distribution that the text of an os-release file describes. */
export function distributionFamily(osRelease: string): DistributionFamily {
  const ids = (osRelease.match(/^\s*ID(_LIKE)?=[^#\n]*/gm) ?? []).join(' ');
  return FAMILY_IDS.find(([, pattern]) => pattern.test(ids))?.[0] ?? 'other';
}

/** Returns the fix for an error message that reports missing software. */
export function installAdvice(family: DistributionFamily, software: keyof typeof PACKAGES): string {
  if (family === 'other') return 'install it';
  const name = PACKAGES[software][family];
  return name === undefined ? 'install it' : `run ${INSTALL[family]} ${name}`;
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
