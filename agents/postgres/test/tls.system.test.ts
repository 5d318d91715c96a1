/** Tests the generated certificate with real servers. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { makeCertificate } from '@holdfast/certificates';
import t from 'tap';
import { ArchivingPair } from './archiving-pair.js';
import { NODE_NAMES, recordOf } from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });
const CLIENT = 'select ssl from pg_stat_ssl where pid = pg_backend_pid()';
const REPLICATION = 'select ssl from pg_stat_ssl join pg_stat_replication using (pid)';

void t.test('TLS', { skip }, async (t) => {
  const pair = new ArchivingPair({ port: '5567' });
  const { cluster } = pair;
  await pair.setUp(t);
  const untilAnswer = (sql: string, answer: string): Promise<void> =>
    eventually(`${sql} is ${answer}`, async () => (await pair.sql('haone', sql)) === answer);

  await t.test('a new database and its copy each have their own key', async (t) => {
    for (const node of NODE_NAMES) t.equal(await pair.sql(node, CLIENT), 't', node);
    t.equal(await pair.sql('haone', REPLICATION), 't');
    t.equal(await pair.shell('sha256sum */main.holdfast.pem | cut -c -64 | sort -u | wc -l'), '2');
    t.equal(await pair.shell("grep -rl 'PRIVATE KEY' */main/*.* || :"), '');
  });

  await t.test(
    "a running server gets TLS, unless it has the administrator's settings",
    async (t) => {
      const pid = pair.serverPid('haone');
      await pair.shell(`cd haone; rm main.holdfast.pem main.holdfast-tls.conf
      sed -i /^include_if/d main.holdfast.conf; echo 'ssl = off' >>main/postgresql.conf`);
      await pair.sql('haone', 'select pg_reload_conf()');
      await untilAnswer(CLIENT, 'f');
      await pair.sql('haone', 'select pg_terminate_backend(pid) from pg_stat_replication');
      await untilAnswer(REPLICATION, 'f');
      await pair.untilComplete();
      t.equal(await pair.sql('haone', CLIENT), 'f');

      await pair.shell("sed -i '/^ssl = off/d' haone/main/postgresql.conf");
      await pair.ask(cluster, 'haone', 'monitor');
      t.equal(recordOf(cluster, 'hatwo'), 'complete');
      await untilAnswer(REPLICATION, 't');
      t.equal(pair.serverPid('haone'), pid);
    },
  );

  await t.test('a certificate that is configured later replaces the generated one', async (t) => {
    const { key, cert } = makeCertificate({ commonName: 'db', days: 1 }, Date.now());
    await pair.shell(`cd haone/main; umask 077; echo '${key}' >server.key; echo '${cert}' >server.crt
      echo 'ssl = on' >>postgresql.conf`);
    await pair.ask(cluster, 'haone', 'monitor');
    await untilAnswer('show ssl_cert_file', 'server.crt');
    t.equal(await pair.sql('haone', CLIENT), 't');
  });

  await t.test('a damaged certificate does not prevent a start', async (t) => {
    await pair.must(cluster, 'hatwo', 'stop');
    await pair.shell('echo damaged >hatwo/main.holdfast.pem');
    await pair.must(cluster, 'hatwo', 'start');
    await pair.untilComplete();
    t.equal(await pair.sql('hatwo', CLIENT), 't');
  });
});
