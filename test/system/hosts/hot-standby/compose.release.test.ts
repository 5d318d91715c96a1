/** Runs a Compose project on both nodes, and deploys a new version of it. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import t from 'tap';
import { rolesOf, untilServedBy } from './support.ts';

const FILE = '/opt/shop/compose.yaml';
const PLACE = '10.78.0.100:8080';

const project = (volumes: string): string => `services:
  web:
    image: localhost/shop:1
    entrypoint: [/bin/httpd, -f, -p, '8080', -h, /public]
    network_mode: host
    volumes: [${volumes}]
`;

void t.test('a Compose project is a hot standby', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one } = hosts;
  await startEngine(hosts, 'docker');
  await one.write('/opt/shop/public/index.html', 'first');
  const setup = `crm setup service --hot-standby --compose ${FILE} --address 10.78.0.100 --check http://${PLACE}/ --yes`;
  await one.write(FILE, project('./public:/public'));
  t.match(await one.run(setup), { err: /writable but not replicated/ });
  await one.write(FILE, project('./public:/public:ro'));
  await one.must(setup);
  await hosts.each((host) => host.must('docker ps | grep shop-web'));
  await untilServedBy(hosts, 'first', PLACE);

  await one.write('/opt/shop/public/index.html', 'second');
  await one.must('crm setup deploy shop --yes');
  const { active } = await rolesOf(hosts, 'shop');
  await one.must(`crm --wait node standby ${active.name}`);
  await untilServedBy(hosts, 'second', PLACE);
  await one.must(`crm --wait node online ${active.name}; crm setup remove shop --yes`);
  await hosts.each((host) => host.must('! docker ps | grep shop-web'));
});
