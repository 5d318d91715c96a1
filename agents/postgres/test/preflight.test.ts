/** The files that preflight watches, and the comparison of pg_hba.conf with the primary's. */
import t from 'tap';
import { findPostgresFiles } from '@holdfast/base/postgres-files';
import { findMissingHbaRules } from '#src/server/hba.js';

const CLIENT = 'host shop till 192.0.2.0/24';
const CASES: readonly (readonly [primary: string, standby: string, missing?: string])[] = [
  [`${CLIENT} ldap ldapbindpasswd=secret`, '', CLIENT],
  [`${CLIENT} md5`, 'host shop office 192.0.2.0/24 md5', CLIENT],
  ['host all all samenet md5', 'host postgres postgres 10.0.0.2/32 md5', 'host all all samenet'],
  ['host all all samenet md5', 'host all all 10.0.0.0/24 md5'],
  [`${CLIENT} md5`, 'hostssl all all 0.0.0.0/0 scram-sha-256'],
  [`${CLIENT} md5`, 'include clients.conf'],
  [`${CLIENT} reject`, ''],
  [`host all all all reject\n${CLIENT} md5`, ''],
  ['host all all 10.0.0.2/32 md5', 'host all all 10.0.0.1/32 md5'],
  ['host all all hatwo md5', ''],
  ['host replication all 10.9.0.0/24 md5\nhost all postgres 10.9.0.3/32 md5', ''],
];
const PAIR = { user: 'postgres', nodes: ['10.0.0.2', '10.0.0.1'] };
for (const [primary, standby, missing = ''] of CASES)
  t.equal(findMissingHbaRules(primary, standby, PAIR).join(), missing, `${primary} | ${standby}`);

void t.test('includes and overrides are followed', async (t) => {
  const files: Readonly<Record<string, string>> = {
    '/c/main': "include 'more'\ninclude_if_exists = 'absent'\n#hba_file = '/old'\nssl = off",
    '/c/more': "HBA_FILE = '/c/hba' # note\nssl_key_file '/c/key'\ninclude main",
    '/c/hba': 'include "clients"',
    '/c/clients': '',
    '/d/pg_ident.conf': '',
    '/d/postgresql.auto.conf': "ssl = 'on'",
  };
  const find = async (top: string): Promise<string> =>
    [...(await findPostgresFiles((path) => Promise.resolve(files[path]), top, '/d')).paths].join(
      ' ',
    );
  t.equal(
    await find('/c/main'),
    '/c/main /c/more /d/postgresql.auto.conf /c/hba /c/clients /d/pg_ident.conf /d/server.crt /c/key',
  );
  t.equal(await find('/d/postgresql.conf'), '', 'a node without data needs no files yet');
});
