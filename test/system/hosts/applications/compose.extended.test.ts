/** Takes over a Compose project with every kind of storage, and follows it through deployments to its removal. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const PROJECT = `set -e; mkdir -p /opt/shop/{conf,uploads}; cd /opt/shop
cat >compose.yaml <<'END'
services:
  web:
    image: localhost/shop:live
    restart: always
    network_mode: host
    environment: { PORT: '8080', SECRET: '\${SECRET}' }
    volumes: [orders:/data, /cache, ./uploads:/uploads, './conf:/conf:ro']
volumes:
  orders:
END
echo 'services: { web: { environment: { COLOR: blue } } }' >compose.override.yaml
echo SECRET=tiger >.env; chmod 600 .env
echo one >conf/site; chown -R 1234:1234 conf; chmod 700 conf
cat >/etc/systemd/system/shop.service <<'END'
[Service]
Type=oneshot
RemainAfterExit=yes
WorkingDirectory=/opt/shop
ExecStart=/usr/bin/docker compose -p store up -d
ExecStop=/usr/bin/docker compose -p store down -v
[Install]
WantedBy=multi-user.target
END
docker create --name base localhost/shop:1; docker export -o /root/image.tar base; docker rm base
docker import -c 'CMD ["/bin/app"]' -c 'ENV VERSION=1' /root/image.tar localhost/shop:live
systemctl enable --now shop
docker exec store-web-1 /bin/sh -c 'echo named >/data/index.html; echo anonymous >/cache/a; echo bind >/uploads/b'`;

const SETUP = `setup service --compose /opt/shop/compose.yaml --disk ${MOCK_DISK} --data new --mount /srv/shop --address 10.78.0.100 --check http://10.78.0.100:8080/ --yes`;
const DEPLOY = 'setup deploy shop --yes';
const READ =
  "docker exec store-web-1 /bin/sh -c 'echo $COLOR $SECRET $(cat /data/index.html /cache/a /uploads/b /conf/*)'";
const DATA = 'blue tiger named anonymous bind';

async function takeOver(t: Test, { one, two }: SystemdHosts): Promise<void> {
  await one.must(PROJECT);
  await two.must('mkdir -p /opt/shop/conf; echo surplus >/opt/shop/conf/extra');
  t.match((await two.crm(SETUP)).err, /shop.service deletes the project's volumes/);
  await one.must(
    "sed -i 's/down -v/down/' /etc/systemd/system/shop.service; systemctl daemon-reload",
  );
  const output = await two.must(`crm ${SETUP} 2>&1`);
  t.match(output, /and can fail over/);
  t.notMatch(output, /tiger/);
  t.equal((await one.run('systemctl is-enabled shop')).out, 'disabled\n');
  t.equal(await two.must('stat -c %a:%u /opt/shop/{.env,conf}'), '600:0\n700:1234\n');
  await two.must('crm --wait resource move shop hatwo; crm --wait resource clear shop');
  t.equal(await two.must(READ), `${DATA} one\n`);
}

async function failToStart(t: Test, { one, two }: SystemdHosts): Promise<void> {
  const configuration = await one.must('crm configure show shop-service');
  await one.must(`docker import -c 'CMD ["/bin/absent"]' /root/image.tar localhost/shop:live
    echo two >/opt/shop/conf/site; echo new >/opt/shop/conf/new`);
  t.match((await two.crm(DEPLOY)).err, /add --overwrite haone:changes/);
  await two.must('systemd-run --unit holder --working-directory /srv/shop sleep infinity');
  t.match(await one.crm(DEPLOY), { code: 1, out: /previous version runs on hatwo/ });
  t.equal(
    (await two.run('systemctl is-active holder')).out,
    'active\n',
    'the volume stayed mounted',
  );
  await two.must('systemctl stop holder');
  t.equal(await two.must(READ), `${DATA} one\n`);
  t.equal(await one.must('crm configure show shop-service'), configuration);
}

async function breakSidecar(t: Test, { one }: SystemdHosts): Promise<void> {
  const sidecar =
    "  side: { image: localhost/shop:live, restart: always, network_mode: host, command: 'false' }";
  await one.must(`sed "/^services:/a\\${sidecar}" /opt/shop/compose.yaml >/root/new.yaml`);
  t.match(await one.crm(`${DEPLOY} --compose /root/new.yaml`), {
    code: 1,
    err: /store-side-1 exited with status 1/,
    out: /The deployment was rolled back/,
  });
}

async function interrupt(t: Test, { one, two }: SystemdHosts): Promise<void> {
  await one.must(`echo three >/opt/shop/conf/site; systemd-run --unit deploy crm ${DEPLOY}`);
  await one.until('crm configure show shop-service', /critical=false/);
  await one.must('systemctl kill --signal STOP deploy');
  t.match((await two.crm(DEPLOY)).err, /already running on haone/);
  await one.must('systemctl kill --signal KILL deploy');
  t.match(await two.must(`crm ${DEPLOY}`), /interrupted deployment[^]*new version runs on hatwo/);
  t.equal(await two.must(READ), `${DATA} three\n`);
}

async function repair(t: Test, hosts: SystemdHosts): Promise<void> {
  const { one, two } = hosts;
  const container = await two.must('docker ps -q');
  await hosts.each((host) => host.must('docker system prune -af'));
  t.match(await two.must(`crm ${DEPLOY}`), /Both nodes have the deployed version/);
  t.equal(await two.must('docker ps -q'), container);

  await one.must(`crm --wait node standby haone; docker rmi localhost/shop:live; docker image prune -af
    rm -r /opt/shop /var/lib/holdfast-setup/compose
    crm setup node haone --yes`);
  await one.must('crm --wait node online haone; crm --wait resource move shop haone');
  t.equal(await one.must(READ), `${DATA} three\n`);
}

async function remove(t: Test, { one, two }: SystemdHosts): Promise<void> {
  t.match(await one.crm('setup remove shop --yes'), { code: 0, err: /outdated or empty volumes/ });
  const leftovers = "docker ps -aq; docker images --format '{{.Repository}}:{{.Tag}}'";
  for (const host of [one, two]) t.equal(await host.must(leftovers), 'localhost/shop:live\n');
}

void t.test('a Compose project keeps its data', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  await installMockDrbd(hosts);
  await startEngine(hosts, 'docker');
  for (const stage of [takeOver, failToStart, breakSidecar, interrupt, repair, remove])
    await stage(t, hosts);
});
