/** Interrupts the setup and the deployment of a Compose project, and the setup and update of a guest. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { createGuestBridge, defineGuest } from '@holdfast/harness/guests.js';
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import { compareWithControl } from './interrupt.ts';
import { readShop, SHOP } from './shop.ts';

const FILE = '/opt/shop/compose.yaml';
const skip = missingEngines();

const project = (port: number): string => `services:
  web: { image: 'localhost/shop:1', network_mode: host, volumes: ['orders:/data'], environment: [PORT=${port}] }
volumes: { orders: {} }
`;

const order = ({ client }: SystemdHosts, method = 'GET'): Promise<string> =>
  client.until(`curl -fsS -m 2 --noproxy '*' -X ${method} ${SHOP}/orders/1`);

async function pairWith(t: Test, engine: 'docker' | 'libvirt'): Promise<SystemdHosts> {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  await installMockDrbd(hosts);
  await startEngine(hosts, engine);
  return hosts;
}

async function prepareProject(t: Test): Promise<SystemdHosts> {
  const hosts = await pairWith(t, 'docker');
  await hosts.one.write(FILE, project(8080));
  await hosts.one.must(`docker compose -f ${FILE} up -d
    docker exec shop-web-1 /bin/sh -c 'echo order 1 >/data/orders'`);
  return hosts;
}

async function prepareGuest(t: Test): Promise<SystemdHosts> {
  const hosts = await pairWith(t, 'libvirt');
  await createGuestBridge(hosts, 'eth0');
  await defineGuest(hosts, 'till', { address: SHOP });
  await hosts.one.must('virsh autostart till && virsh start till');
  await order(hosts, 'PUT');
  return hosts;
}

void t.test('a Compose project', { skip }, (t) =>
  compareWithControl(t, prepareProject, [
    {
      line: `setup service --compose ${FILE} --address ${SHOP} --disk ${MOCK_DISK} --mount /srv/shop --data new --check none`,
      after: readShop,
    },
    {
      line: 'setup deploy shop --compose /root/new.yaml',
      before: ({ one }) => one.write('/root/new.yaml', project(8081)),
      after: (hosts) => readShop(hosts, `${SHOP}:8081`),
    },
  ]),
);

void t.test('a guest', { skip }, (t) =>
  compareWithControl(t, prepareGuest, [
    { line: `setup vm till --disk ${MOCK_DISK}`, after: order },
    { line: `setup vm till --update --check http://${SHOP}/health`, after: order },
  ]),
);
