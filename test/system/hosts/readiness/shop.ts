/** A pair that runs a small web service with the dependencies of a typical one: a volume, an address and a unit. */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  formPair,
  HOST_WAIT,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import type { FailoverReadiness } from '@holdfast/ipc';

export const ADDRESS = '10.79.0.100';
export const SHOP_URL = `http://${ADDRESS}:8080/`;
/** Prints the name of the host that responds. */
export const ASK = `curl --noproxy '*' -fsS -m 1 ${SHOP_URL}`;
export const PROGRAM = '/opt/shop/shop';
export const CONF = '/etc/shop/shop.conf';
export const UNIT = '/etc/systemd/system/shop.service';

const FILES = {
  [PROGRAM]: `#!/usr/bin/python3
import configparser, os, socket, sys
import shoplib

parser = configparser.ConfigParser()
parser.read_file(open(sys.argv[2]))
conf = parser["shop"]
socket.gethostbyname(conf["backend"])
for name in ("pid_file", "log_file", "spool_file", "data_file"):
    with open(conf[name], "a") as file:
        print(os.getpid(), os.environ["LOG_LEVEL"], file=file)
server = socket.create_server((conf["listen"], int(conf["port"])))
while True:
    try:
        with server.accept()[0] as client:
            client.recv(4096)
            client.sendall(shoplib.HEADER + socket.gethostname().encode())
    except OSError:
        pass
`,
  '/usr/lib/python3/dist-packages/shoplib.py': 'HEADER = b"HTTP/1.0 200 OK\\r\\n\\r\\n"\n',
  '/opt/shop/warm-cache': '#!/bin/sh\n[ -e /var/cache/shop-index ] || sleep 60\n',
  '/var/cache/shop-index': '',
  [CONF]: `[shop]
listen = 0.0.0.0
port = 8080
backend = payments
pid_file = /run/shop/shop.pid
log_file = /var/log/shop/shop.log
spool_file = /var/spool/shop/queue
data_file = /srv/shop/orders
`,
  '/etc/default/shop': 'LOG_LEVEL=info\n',
  '/etc/default/shop-extra': 'COLOR=no\n',
  '/etc/shop/license': '',
  // A snapshot does not include the shared directory.
  '/etc/tmpfiles.d/volume.conf': 'd /srv/share/volume 700 700 700\n',
  '/etc/systemd/system/shop-license.service':
    '[Service]\nType=oneshot\nExecStart=/usr/bin/test -e /etc/shop/license\n',
  [UNIT]: `[Unit]
Requires=shop-license.service
After=shop-license.service

[Service]
User=shop
EnvironmentFile=/etc/default/shop
EnvironmentFile=-/etc/default/shop-extra
RuntimeDirectory=shop
ExecStartPre=/opt/shop/warm-cache
ExecStart=${PROGRAM} --config ${CONF}
`,
};

/** Forms the cluster, and starts the group `store` on haone. The hosts need `hasClientNetwork`. */
export async function installShop(hosts: SystemdHosts): Promise<void> {
  await formPair(hosts);
  await hosts.each(async (host) => {
    for (const [path, text] of Object.entries(FILES))
      await host.write(path, text, text.startsWith('#!') ? 0o755 : 0o644);
    await host.must(`groupadd -g 700 shop; useradd -r -u 700 -g shop shop
      install -d -o shop -g shop -m 700 /var/log/shop /var/spool/shop /srv/share/volume
      mkdir /srv/disks /srv/shop; ln -s /srv/share/volume /srv/disks/shop
      echo 10.79.0.254 payments >>/etc/hosts; systemctl daemon-reload`);
  });
  await hosts.one.must(
    'crm --wait configure load update -',
    `primitive data ocf:holdfast:filesystem params device=/srv/disks/shop directory=/srv/shop options=bind op monitor interval=10s
primitive ip ocf:holdfast:address params ip=${ADDRESS} op monitor interval=10s
primitive shop systemd:shop meta harmless-warnings=no-service-check shared-files=${CONF} op monitor interval=2s timeout=20s op start timeout=8s
group store data ip shop
location store-at-home store 1: haone
`,
  );
  await untilShopAtHome(hosts);
}

export async function untilShopAtHome(hosts: SystemdHosts): Promise<void> {
  await untilPairOnline(hosts);
  if ((await hosts.client.until(ASK)) === 'haone') return;
  await hosts.one.must(
    'crm --wait resource ban store hatwo; crm --force --wait resource clear store',
  );
  await hosts.client.until(ASK, /haone/);
}

export async function readinessOn(
  host: SystemdHost,
  accept: (readiness: FailoverReadiness) => boolean = () => true,
): Promise<FailoverReadiness> {
  const read = async () =>
    (JSON.parse((await host.crm('status --json')).out) as { failover: FailoverReadiness }).failover;
  return eventuallyValue('the expected verdict', read, (each) => each.isCurrent && accept(each), {
    ...HOST_WAIT,
    intervalMs: 1000,
  });
}

/** Rehearses while the shop runs on haone. The command returns before the last step, the power cycle of its own host. */
export async function provePair({ one, two }: SystemdHosts): Promise<void> {
  await two.reboot(() => two.must('crm cluster rehearse --yes --power-cycle'));
  for (const host of [one, two]) await readinessOn(host, ({ isProven }) => isProven);
}

/** Returns the command that drops the matching packets. */
export function drop(match: string, hook = 'input', family = 'inet'): string {
  return `nft 'add table ${family} fault; add chain ${family} fault ${hook} { type filter hook ${hook} priority 0; }; add rule ${family} fault ${hook} ${match} drop'`;
}

/** Fails haone, and returns the time until hatwo responds to the client, or undefined if it does not within the limit. */
export async function failOver(
  { one, client }: SystemdHosts,
  failure: 'powerOff' | 'hang',
  limitSeconds: number,
): Promise<number | undefined> {
  one.holdBoot();
  await one[failure]();
  const failedAt = performance.now();
  const { code } = await client.run(
    `until [ "$(${ASK} --connect-timeout 0.1)" = hatwo ]; do [ $SECONDS -lt ${limitSeconds} ] || exit 1; sleep 0.1; done`,
  );
  return code === 0 ? Math.round(performance.now() - failedAt) : undefined;
}
