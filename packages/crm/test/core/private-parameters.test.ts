/** The shell masks the parameters that an agent declares as private, and secrets inside values. */
import t from 'tap';
import { collectReportSecrets } from '#src/commands/report/known-secrets.js';
import { createRedactor } from '#src/commands/report/redaction.js';
import { describeTypedCommand, typedWordsOfChange } from '#src/core/cib/recorded-commands.js';
import { formatXml, parseXml } from '@holdfast/cib';
import { crm, shellFor } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';

const parsed =
  parseXml(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>
<primitive id="shop" class="ocf" provider="test" type="shop"><instance_attributes id="i">
<nvpair id="i1" name="pin" value="ZehPin"/><nvpair id="i2" name="dsn" value="postgres://shop:ZehUrl@db/shop"/>
</instance_attributes></primitive></resources><constraints/></configuration><status/></cib>`);
if (!parsed.ok) throw new Error(parsed.fault.what);
const CIB = parsed.value;

void t.test('show masks secrets, and a masked value cannot be committed', async (t) => {
  const daemon = await fakeDaemon(t, CIB);
  for (const line of ['configure show', 'configure show xml', 'resource param shop show pin']) {
    const { out } = await crm(daemon, line.split(' '));
    t.match(out, /\*{6}/, line);
    t.notMatch(out, /Zeh/, line);
  }
  const line = 'configure primitive b ocf:test:shop params dsn=postgres://shop:******@db/shop';
  t.match((await crm(daemon, line.split(' '))).err, /dsn contains the placeholder/);
});

void t.test('the output of show can be loaded without losing a secret', async (t) => {
  for (const line of [
    'configure load update -',
    '--force configure load update -',
    '--force configure load replace -',
    '--force configure load xml update -',
  ]) {
    const daemon = await fakeDaemon(t, CIB);
    const shown = await crm(daemon, ['configure', 'show', ...(/xml/.test(line) ? ['xml'] : [])]);
    const { code, err } = await crm(daemon, line.split(' '), shown.out);
    t.equal(code, 0, `${line}: ${err}`);
    t.match(formatXml(daemon.cib), /"ZehPin"[^]*shop:ZehUrl@db/, line);
  }
});

void t.test('--force does not overwrite a secret with an edited mask', async (t) => {
  const daemon = await fakeDaemon(t, CIB);
  const edited = (await crm(daemon, ['configure', 'show'])).out.replace('@db', '@other');
  const { code, err } = await crm(daemon, '--force configure load update -'.split(' '), edited);
  t.equal(code, 1);
  t.match(err, /shop: dsn is the placeholder/);
  t.match(formatXml(daemon.cib), 'shop:ZehUrl@db');
});

void t.test('reports and the recorded command contain no secrets', async (t) => {
  const { shell } = (await shellFor(await fakeDaemon(t, CIB), false, '/nonexistent')).place;
  t.teardown(() => shell.client?.close());
  shell.typed = describeTypedCommand('resource', ['param', 'shop', 'set', 'pin', 'ZehPin']);
  t.equal(await typedWordsOfChange(shell, CIB), 'resource param shop set pin ******');
  t.notMatch(describeTypedCommand('configure', ['primitive', 'env=PGPASSWORD=ZehEnv']), /Zeh/);
  const { values, privateNames } = await collectReportSecrets(shell, formatXml(CIB));
  const text = 'failed with ZehPin and ZehUrl; <nvpair name="pin" value="ZehOld"/> pin=ZehOlder';
  t.notMatch(createRedactor(values, privateNames)(text), /Zeh/);
});
