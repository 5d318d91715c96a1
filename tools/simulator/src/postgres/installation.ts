/** The files that the setups of a design put on each host. */
import { hasSetup, type PostgresDesign } from '../scenario/postgres.ts';
import { DATA } from './data.ts';

type Texts = Readonly<Record<string, string>>;

const DEBIAN = '/etc/postgresql/17/db';
const UNITS = '/etc/systemd/system';
const WANTS = `${UNITS}/multi-user.target.wants`;

export function configFileOf(design: PostgresDesign): string {
  return `${hasSetup(design, 'debian') ? DEBIAN : DATA}/postgresql.conf`;
}

/** Returns postgresql.conf, optionally with other lines about TLS. */
export function configText(
  design: PostgresDesign,
  tls = hasSetup(design, 'tls') ? '' : 'ssl = off',
): string {
  return `${tls}\n${hasSetup(design, 'local-commits') ? "synchronous_commit = 'local'\n" : ''}`;
}

export function hostParameters(design: PostgresDesign): Texts {
  return { pgdata: DATA, ...(hasSetup(design, 'debian') && { config_file: configFileOf(design) }) };
}

/** Returns the files of a data directory, by their name in it. */
export function dataFiles(design: PostgresDesign): Texts {
  return {
    ...(!hasSetup(design, 'debian') && { 'postgresql.conf': configText(design) }),
    ...(hasSetup(design, 'tablespace') && { 'pg_tblspc/16384': '' }),
    'pg_hba.conf': 'host all all all trust\nhost replication all all trust\n',
  };
}

/** Returns the files outside the data directory, by their path. */
export function hostFiles(design: PostgresDesign): Texts {
  const hasUnit = hasSetup(design, 'unit');
  if (hasSetup(design, 'debian'))
    return {
      [configFileOf(design)]: configText(design),
      [`${DEBIAN}/start.conf`]: hasUnit ? 'auto\n' : 'manual\n',
      [`${WANTS}/postgresql.service`]: '',
    };
  if (!hasUnit) return {};
  return {
    [`${WANTS}/postgresql-17.service`]: 'Environment=PGDATA=/var/lib/pgsql/17/data/\n',
    [`${UNITS}/postgresql-17.service.d/override.conf`]: `Environment=PGDATA=${DATA}\n`,
  };
}
