/** Calls ocf:holdfast:compose directly on a host with a real engine. */
import { bootEnginePair, startEngine } from '@holdfast/harness/engines.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import type { Test } from 'tap';

/** Runs an action, and returns its exit code and output as `CODE: OUTPUT`. */
type CallAgent = (action: string, variables?: string) => Promise<string>;

export const VOLUME = "'/srv/a $volume'";

/** No cluster runs, so a stub of `crm_mon` reports that the resource is managed. */
const RECURRING = 'OCF_RESKEY_CRM_meta_interval=10000 PATH=/opt/stubs:$PATH';

/** `web` fails at its first attempt. The image of `db` declares the volume /seed. */
const PROJECT = `x-shop: &shop { image: localhost/shop:1, network_mode: host }
services:
  web:
    <<: *shop
    restart: always
    network_mode: service:db
    command: sh -c 'if [ -e /tried ]; then exec app; fi; touch /tried; exit 1'
    volumes: [orders:/data, ./uploads:/uploads]
    depends_on:
      db: { condition: service_healthy }
      job: { condition: service_completed_successfully }
  db:
    <<: *shop
    image: localhost/db:1
    environment: { PORT: 8081 }
    deploy: { restart_policy: { condition: on-failure, max_attempts: 3 } }
    volumes: [orders:/data]
    healthcheck: { test: test ! -e /sick, interval: 3s, retries: 1 }
  job: { <<: *shop, command: test ! -e /uploads/fail, volumes: ['./uploads:/uploads:ro'] }
  debug: { <<: *shop, profiles: [debug], volumes: [/opt:/opt] }
volumes:
  orders:
`;

export async function bootProjectHost(
  t: Test,
  engine: 'docker' | 'podman',
): Promise<{ host: SystemdHost; call: CallAgent }> {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  await hosts.each((each) => each.must('systemctl stop holdfast'));
  await startEngine(hosts, engine);
  const host = hosts.one;
  await host.write('/opt/shop/compose.yaml', PROJECT);
  await host.write('/opt/stubs/crm_mon', '#!/bin/sh\n', 0o755);
  await host.must(`${engine} run --name seed --network host localhost/shop:1 sh -c 'mkdir /seed; touch /seed/row; chown -R 999 /seed'
    ${engine} commit --change 'VOLUME /seed' --change 'CMD ["/bin/app"]' seed localhost/db:1
    ${engine} run --detach --name unrelated --network host localhost/shop:1 sleep 9999
    mount --mkdir -t tmpfs volume ${VOLUME}`);
  const call: CallAgent = async (action, variables = '') => {
    const { code, out } =
      await host.run(`OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=app OCF_RESKEY_engine=${engine} \\
      OCF_RESKEY_file=/opt/shop/compose.yaml OCF_RESKEY_project=shop OCF_RESKEY_volume_directory=${VOLUME} ${variables} \\
      /usr/lib/holdfast/current/agents/ocf/holdfast/compose ${action} 2>&1`);
    return `${code ?? 'none'}: ${out.replaceAll('\n', ' ')}`;
  };
  return { host, call };
}

/** The checks that apply to both engines. The project is stopped afterwards. */
export async function checkLifeCycle(
  t: Test,
  engine: string,
  host: SystemdHost,
  call: CallAgent,
): Promise<void> {
  t.match(await call('monitor'), /^7/);
  t.match(await call('preflight'), /^0(?!.*holdfast-warning)/);
  t.match(await call('start', 'OCF_RESKEY_volume_directory=/opt/data'), /^1.*root filesystem/);

  await host.must(`cd /opt/shop; ${engine} compose up --detach db`);
  t.match(await call('monitor'), /^1.*shop-db-1 was started outside/);
  t.match(await call('preflight'), /container-unmanaged/);
  t.match(await call('stop'), /^0/);
  t.match(await call('preflight'), /^0(?!.*holdfast-warning)/, 'the restart policy is gone');
  t.match(await call('start'), /^1.*orders has data in/);
  await host.must(`mkdir -p ${VOLUME}/volumes/orders`);

  t.match(await call('start'), /^0/);
  t.equal(await host.must(`cd ${VOLUME}/anonymous/db/seed; stat -c %u . row`), '999\n999\n');
  await host.must(`${engine} rm shop-job-1; mv /opt/shop /opt/away`);
  t.match(await call('monitor'), /^0/);
  await host.must(`${engine} restart shop-web-1`);
  t.match(await call('monitor', RECURRING), /^0(?!.*container-(failed|suspended))/);
  await host.must(`${engine} stop shop-web-1`);
  t.match(await call('monitor', RECURRING), /^0.*shop-web-1 was stopped by hand/);
  await host.must(`${engine} start shop-web-1`);
  t.match(await call('monitor', RECURRING), /^0(?!.*container-(failed|suspended))/);
  await host.must(`kill -9 $(${engine} inspect --format '{{.State.Pid}}' shop-web-1)`);
  t.match(await call('monitor'), /^0.*shop-web-1 exited with status 137/);
  t.notMatch(await host.must(`${engine} ps`), /shop-web-1/, 'a probe starts nothing');
  t.match(await call('monitor', RECURRING), /^0/);
  await host.must(`${engine} pause shop-web-1`);
  t.match(await call('monitor', RECURRING), /^0.*shop-web-1 was paused by hand/);
  t.match(await call('stop'), /^0/);
  const ends = `${engine} inspect --format '{{json .State.FinishedAt}} {{.Name}} {{.State.ExitCode}}' shop-db-1 shop-web-1`;
  t.match(await host.must(`${ends} | sort`), /web-1 0\n.*db-1 0/);
  t.equal(await host.must(`${engine} ps --format '{{.Names}}'`), 'unrelated\n');
  t.match(await call('monitor'), /^7/);

  await host.must(`mv /opt/away /opt/shop; touch ${VOLUME}/binds/uploads/fail`);
  t.match(await call('start'), /^1.*shop-job-1 exited with status 1/);
  await host.must(`rm ${VOLUME}/binds/uploads/fail`);
  t.match(await call('start'), /^0/);
  await host.must(`${engine} exec shop-db-1 touch /sick`);
  await host.until(`${engine} ps`, /unhealthy/);
  t.match(await call('monitor'), /^0.*container-failed.*shop-db-1 is unhealthy/);
  t.match(await call('stop'), /^0/);
}
