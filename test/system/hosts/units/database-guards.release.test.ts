/** Tests that Debian's unit does not start a database that another project's agent manages. The agent is a mock. */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const AGENT = `#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="pgsqlms"><parameters><parameter name="pgdata"/></parameters><actions/></resource-agent>' ;;
monitor) exit 7 ;;
esac
`;
const GUARD = '/etc/systemd/system/postgresql@*-main.service.d/zzz-guard-holdfast.conf';
const START = 'systemctl start postgresql; systemctl start postgresql@$(ls /etc/postgresql)-main';

void t.test("PAF's database", { skip: missingSystemdHosts(['postgresql']) }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await two.install('postgresql');
  await hosts.each((host) =>
    host.must('install -D <(cat) /usr/lib/ocf/resource.d/heartbeat/pgsqlms', AGENT),
  );
  const state = (): Promise<string> => two.must('pg_lsclusters');
  const data = (await two.must('echo /var/lib/postgresql/*/main')).trim();
  await one.must(
    'crm --force configure',
    `primitive db ocf:heartbeat:pgsqlms params pgdata=${data}
    clone dbs db meta promotable=true target-role=Stopped
    commit\n`,
  );
  await two.until(`ls ${GUARD}`);
  t.match(await state(), /online/, 'a running server is left alone');

  await two.reboot();
  await two.must(START);
  t.match(await state(), /down/, 'neither a boot nor systemctl starts it');

  await two.until('crm --wait resource maintenance dbs on');
  await two.until(`${START}; pg_lsclusters`, /online/);
  await one.must('crm --wait resource maintenance dbs off; crm --force configure delete dbs db');
  await two.until(`! ls ${GUARD}`);
});
