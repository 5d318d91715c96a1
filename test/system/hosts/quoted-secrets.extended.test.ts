/** Breaks the files of a running Compose project, and searches the cluster's output for the password in them. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import t from 'tap';

const FILE = '/opt/shop/compose.yaml';
const SETUP = `crm setup service --yes --name shop --compose ${FILE} --address 10.78.0.100`;
const BREAK = `echo 'DB="Zeh9 Zeh9' >/opt/shop/.env`;
const MASKED = /^(?!.*Zeh9).*unterminated quoted value \*{6}/s;
const OUTPUTS = [
  'crm status',
  'crm --json status',
  'crm cluster health',
  'crm resource log shop',
  'journalctl -u holdfast',
  'cibadmin --query',
  'crm report - | tar -xzO',
];

void t.test("Compose's errors show no password", { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one } = hosts;
  const expectMasked = async (command: string): Promise<void> => {
    const { out, err } = await one.run(command);
    const lines = (out + err).split('\n').filter((line) => /Zeh9|unterminated/.test(line));
    t.match(lines.join('\n'), MASKED, command);
  };
  await startEngine(hosts, 'docker');
  await one.must(
    `install -D -m 644 <(cat) ${FILE}; ${BREAK}`,
    'services: { web: { image: localhost/shop:1, network_mode: host } }',
  );
  await expectMasked(`${SETUP} --json`);
  await one.must(`echo DB=1 >/opt/shop/.env; ${SETUP} && crm --wait resource stop shop`);
  await hosts.each((host) => host.must(BREAK));
  await one.run('crm --wait resource start shop');
  await one.until('crm status', /unterminated/);
  for (const command of OUTPUTS) await expectMasked(command);
});
