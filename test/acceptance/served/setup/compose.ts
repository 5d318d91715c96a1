/** A Compose project of a proxy and a store. Before the setup, only hatwo has its file, its image and its volume. */
import assert from 'node:assert/strict';
import { startEngine } from '@holdfast/harness/engines.js';
import { MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import {
  ADDRESS,
  type Application,
  readSource,
  SETUP_SERVICE,
  unitCommands,
} from './application.ts';

const FILE = '/opt/shop/compose.yaml';

/** The store listens on the next port, and responds with an error while `faults` has the file `erroring`. */
export const projectOf = (port: number, faults: string): string => `services:
  web:
    image: localhost/orders:1
    command: [serve, -p, "${port}", -e, nc, 127.0.0.1, "${port + 1}"]
    restart: always
    network_mode: host
    depends_on: [store]
  store:
    image: localhost/orders:1
    command: [serve, -p, "${port + 1}", -e, /bin/store]
    restart: always
    network_mode: host
    volumes: ["orders:/data", "${faults}:/etc/served:ro"]
volumes:
  orders:
`;

/** The same project with Docker's default network, as most users run it. It needs hosts with their own kernels. */
const BRIDGED_PROJECT = projectOf(8080, '/etc/served')
  .replace('127.0.0.1', 'store')
  .replace('network_mode: host', 'ports: ["8080:8080"]')
  .replace('    network_mode: host\n', '');

/** As PID 1, nc would ignore SIGTERM. The number of `-l` options is its backlog. */
const SERVE = `#!/bin/sh\ntrap "exit 0" TERM\nnc -${'l'.repeat(32)} "$@" &\nwait $!\n`;

/** Creates the image `localhost/orders:1`. */
export async function importOrdersImage(host: SystemdHost): Promise<void> {
  await host.write('image/bin/serve', SERVE, 0o755);
  await host.write('image/bin/store', readSource('store.sh'), 0o755);
  await host.must(`cp /usr/bin/busybox image/bin/
    busybox chroot image /bin/busybox --install -s /bin
    tar -C image -c . | docker import - localhost/orders:1`);
}

export const COMPOSE: Application = {
  key: 'compose',
  name: 'Compose',
  packages: [],
  hasEngines: true,
  storage: { kind: 'volume', directory: '/srv/shop' },
  ...unitCommands('"docker-*.scope"'),
  identityCommand: "docker inspect -f '{{.Id}} {{.State.StartedAt}}' $(docker ps -q | sort)",
  install: (host) => host.must('mkdir /etc/served'),
  startStandalone: async (hosts) => {
    const { two } = hosts;
    await startEngine(hosts, 'docker');
    await importOrdersImage(two);
    const { hasOwnKernels } = hosts.site;
    await two.write(FILE, hasOwnKernels ? BRIDGED_PROJECT : projectOf(8080, '/etc/served'));
    await two.must(`docker compose -f ${FILE} up -d --pull never`);
    if (!hasOwnKernels) return;
    const format = '{{.Driver}} {{.AppArmorProfile}} {{.HostConfig.NetworkMode}}';
    const settings = await two.must(`docker inspect -f '${format}' shop-web-1`);
    assert.equal(settings, 'overlay2 docker-default shop_default\n');
  },
  configure: (host) =>
    host.must(`${SETUP_SERVICE} --address ${ADDRESS} --compose ${FILE} \
      --disk ${MOCK_DISK} --data new --mount /srv/shop`),
};
