/** Checks that the trouble of one container of the resource `app` leaves the other containers alone. */
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import type { Test } from 'tap';

/** The worker exits by design if /limit exists. The uploader keeps exiting on both nodes while the uplink is down. */
export const SIDECARS = `  worker:
    image: localhost/shop:1
    restart: always
    network_mode: host
    command: [/bin/sh, -c, 'trap "exit 0" TERM; until rm /limit 2>&-; do sleep 0.2; done']
  uploader:
    image: localhost/shop:1
    restart: unless-stopped
    network_mode: host
    command: [/bin/sh, -c, 'trap "exit 0" TERM; until test -e /site/uplink-down; do sleep 0.2; done; exit 1']
    volumes: ['/srv/share:/site:ro']`;

const state = (service: string): string =>
  `docker inspect -f '{{.State.Status}} {{.State.StartedAt}}' shop-${service}-1`;

/** Runs `cause`, and waits until the same container runs again. */
async function expectRestart(host: SystemdHost, service: string, cause: string): Promise<void> {
  const before = await host.must(state(service));
  await host.must(cause);
  await host.until(
    `${state(service)} | grep -vF '${before.trim().replace(/^\w+ /, '')}'`,
    /^running/,
  );
}

/** The uplink is down afterwards. */
export async function checkSingleContainers(t: Test, host: SystemdHost): Promise<void> {
  const containers = await host.must('docker ps --all --quiet');
  const web = await host.must(state('web'));

  await t.test('a worker that exits by design is restarted alone', async (t) => {
    await expectRestart(host, 'worker', 'docker exec shop-worker-1 touch /limit');
    t.notMatch(await host.must('crm status'), /shop-worker-1/);
    t.equal(await host.must(state('web')), web);
  });

  await t.test('a container that is stopped by hand stays stopped', async (t) => {
    await host.must('docker stop shop-worker-1');
    await host.until('crm status', /shop-worker-1 was stopped by hand/);
    t.match(await host.must(`sleep 3; ${state('worker')}`), /^exited/);
    await host.must('docker start shop-worker-1');
    await host.until('! crm status | grep shop-worker-1');
  });

  await t.test('nothing is restarted while the resource is unmanaged', async (t) => {
    await host.must('crm --wait resource unmanage app; docker kill shop-worker-1');
    await host.until('crm status', /shop-worker-1 exited with status 137/);
    t.match(await host.must(state('worker')), /^exited/);
    await expectRestart(host, 'worker', 'crm --wait resource manage app');
  });

  await t.test('a sidecar that keeps exiting is restarted and reported', async (t) => {
    await host.must('touch /srv/share/uplink-down');
    await host.until('crm status', /shop-uploader-1 exited with status 1, and keeps exiting/);
    t.equal(await host.must(state('web')), web);
  });

  await t.test('a crash and a restart of the engine replace no container', async (t) => {
    await expectRestart(host, 'web', 'docker kill shop-web-1');
    await expectRestart(host, 'web', 'systemctl restart docker');
    t.equal(await host.must('docker ps --all --quiet'), containers);
    t.notMatch(await host.must('crm status'), /Failed Resource Actions/);
  });
}
