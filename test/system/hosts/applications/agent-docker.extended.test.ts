/** Tests the actions of ocf:holdfast:compose with real Docker, which also hangs and stops. */
import { missingEngines } from '@holdfast/harness/engines.js';
import t from 'tap';
import { bootProjectHost, checkLifeCycle, VOLUME } from './agent-project.ts';

const SHORT = 'OCF_RESKEY_CRM_meta_timeout=20000';
const PROCESSES = "pgrep -xc httpd; pgrep -fxc 'sleep 9999'";

void t.test('the agent with Docker', { skip: missingEngines() }, async (t) => {
  const { host, call } = await bootProjectHost(t, 'docker');
  await checkLifeCycle(t, 'docker', host, call);

  t.match(await call('start'), /^0/);
  await host.must('systemctl kill --kill-whom=main --signal=STOP docker');
  t.match(await call('preflight', 'OCF_RESKEY_CRM_meta_timeout=4000'), /^0.*engine-unavailable/);
  t.match(await call('monitor', 'OCF_RESKEY_CRM_meta_timeout=4000'), /^0.*health is unknown/);
  t.match(await call('stop', SHORT), /^0/);
  t.equal((await host.run(PROCESSES)).out, '0\n1\n');
  t.match(await host.must(`cat ${VOLUME}/volumes/orders/log`), /stop \w+\nstop \w+\n$/);

  await host.must(`systemctl kill --kill-whom=main --signal=CONT docker
    sed -i 's/^{/{ "live-restore": true,/' /etc/docker/daemon.json; systemctl reload docker`);
  await host.until('docker info', /Running: 1\n.*Live Restore Enabled: true/s);
  await host.must('docker start shop-db-1; systemctl stop docker.socket docker');
  t.match(await call('monitor'), /^1.*shop-db-1 was started outside/);
  t.match(await call('stop'), /^0/);
  t.equal((await host.run(PROCESSES)).out, '0\n1\n');
  t.match(await call('monitor'), /^7/);
});
