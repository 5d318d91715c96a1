/** Installs the services on a host, without any command of the cluster. The nodes and the control get the same files. */
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import { readSource } from '../application.ts';
import { projectOf } from '../compose.ts';
import { SMALL_MARIADB } from '../databases.ts';
import {
  faultsOf,
  feedCommand,
  ordersOf,
  SERVICES,
  SITE_TLS_PORT,
  UPSTREAM_ADDRESS,
  UPSTREAM_PORTS,
} from './services.ts';

export const PACKAGES: readonly string[] = ['nginx', 'openssl', 'dnsmasq-base'];
/** The clients send this user and password with every request. The checks do not. */
export const LOGIN = 'anna:tea';
/** nginx includes this file in its server block. */
export const SITE_RULES = '/etc/nginx/rules.conf';
export const NO_RULES = '# No rules.';
/** A start of MariaDB first waits for the number of seconds in this file, and then deletes it. */
export const RECOVERY_FILE = '/var/lib/mysql/recovery-seconds';

const { site, api, shop, cart, wiki, ledger } = SERVICES;
const PAGES_PORT = 8100;

const NGINX_SITE = `map $remote_user $anonymous { "" all; default ""; }
limit_req_zone $anonymous zone=anonymous:1m rate=1r/m;
server {
  listen ${site.port};
  listen ${SITE_TLS_PORT} ssl;
  ssl_certificate /etc/nginx/site.crt;
  ssl_certificate_key /etc/nginx/site.key;
  include ${SITE_RULES};
  location / { proxy_pass http://127.0.0.1:${PAGES_PORT}; }
}
`;

const SLOW_RECOVERY = `[Service]
ExecStartPre=sh -c 'if [ -e ${RECOVERY_FILE} ]; then xargs sleep <${RECOVERY_FILE} && rm ${RECOVERY_FILE}; fi'
`;

const RESOLVER = `/usr/sbin/dnsmasq --keep-in-foreground --no-resolv --listen-address=127.0.0.1 --bind-interfaces \
--local=/test/ --host-record=upstream.test,${UPSTREAM_ADDRESS} --host-record=cart.test,${cart.address}`;

/** debhelper generates these commands for a package with a unit. */
const POSTINST = `#!/bin/sh
systemctl daemon-reload
[ -z "$2" ] || deb-systemd-invoke restart api.service
`;

/** Returns the command that replaces the site's certificate. `validity` has options of `openssl req`. */
export function certificateCommand(validity = '-days 365'): string {
  return `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=site.test ${validity} \
    -keyout /etc/nginx/site.key -out /etc/nginx/site.crt`;
}

function unitOf(command: string, ...settings: readonly string[]): string {
  const lines = [`ExecStart=${command}`, 'Restart=always', ...settings];
  return `[Service]\n${lines.join('\n')}\n[Install]\nWantedBy=multi-user.target\n`;
}

/** The web container needs neither of the others. The worker exits with 0 when it finds the file /limit. */
function cartProject(host: SystemdHost): string {
  const common = 'image: localhost/orders:1\n    restart: always\n    network_mode: host';
  const upload = `nc -w 1 ${UPSTREAM_ADDRESS} ${UPSTREAM_PORTS.uploader} </dev/null`;
  return `services:
  web:
    ${common}
    command: [serve, -p, "${cart.port}", -e, /bin/store]
    volumes: ["${ordersOf('cart', host)}:/data", "${faultsOf('cart')}:/etc/served:ro"]
  worker:
    ${common}
    command: [sh, -c, 'trap "exit 0" TERM; while [ ! -e /limit ]; do sleep 0.5; done; rm /limit']
  uploader:
    ${common}
    command: [sh, -c, 'trap "exit 0" TERM; while ${upload}; do sleep 0.5; done; exit 1']
`;
}

function filesOf(host: SystemdHost): Readonly<Record<string, string>> {
  const units = '/etc/systemd/system';
  const shared = [site, api, SERVICES.feed, cart].map(({ name }) => `d ${ordersOf(name, host)}\n`);
  return {
    '/opt/shop.py': readSource('shop.py'),
    '/opt/app.py': readSource('week/app.py'),
    '/opt/cart/compose.yaml': cartProject(host),
    '/opt/wiki/compose.yaml': projectOf(wiki.port, faultsOf('wiki')),
    '/etc/tmpfiles.d/orders.conf': shared.join(''),
    '/etc/resolv.conf': 'nameserver 127.0.0.1\n',
    '/etc/nginx/sites-available/default': NGINX_SITE,
    [SITE_RULES]: NO_RULES,
    '/etc/nginx/passwords': `${LOGIN.replace(':', ':{PLAIN}')}\n`,
    '/etc/mysql/mariadb.conf.d/90-small.cnf': SMALL_MARIADB,
    [`${units}/mariadb.service.d/recovery.conf`]: SLOW_RECOVERY,
    [`${units}/resolver.service`]: unitOf(RESOLVER),
    [`${units}/pages.service`]: unitOf(
      `/opt/app.py site ${PAGES_PORT} ${ordersOf('site', host)}`,
      'Type=notify',
      'TimeoutStartSec=infinity',
    ),
    [`${units}/shop.service`]: unitOf(`/opt/app.py shop ${shop.port} mariadb`, 'User=mysql'),
    [`${units}/ledger.service`]: unitOf(
      `/opt/app.py ledger ${ledger.port} /srv/wiki/ledger`,
      'ExecStartPre=mkdir -p /srv/wiki/ledger',
    ),
    '/root/api/DEBIAN/postinst': POSTINST,
    '/root/api/usr/lib/systemd/system/api.service': unitOf(
      `/opt/app.py api ${api.port} ${ordersOf('api', host)} ${UPSTREAM_ADDRESS} ${UPSTREAM_PORTS.api}`,
      'ExecReload=kill -HUP $MAINPID',
    ),
  };
}

/** Leaves the next version of the package `api` in /root/api-2.deb. */
export async function installServices(host: SystemdHost): Promise<void> {
  await host.install(...PACKAGES);
  for (const [path, text] of Object.entries(filesOf(host))) await host.write(path, text);
  await host.must(`chmod +x /opt/app.py api/DEBIAN/postinst
    mkdir -p ${Object.values(SERVICES)
      .map(({ name }) => faultsOf(name))
      .join(' ')}
    for version in 1 2; do
      printf '%s\\n' 'Package: api' "Version: $version" 'Architecture: all' 'Maintainer: anna' 'Description: API' \
        >api/DEBIAN/control
      dpkg-deb --build api api-$version.deb
    done
    dpkg --install api-1.deb
    ${certificateCommand()}
    sed -i 's/^hosts:.*/hosts: files dns/' /etc/nsswitch.conf
    systemd-tmpfiles --create orders.conf
    systemctl stop nginx
    systemctl enable --now resolver`);
}

/** The control runs the command as a unit. */
export async function installFeedUnit(control: SystemdHost): Promise<void> {
  await control.write('/etc/systemd/system/feed.service', unitOf(feedCommand(control)));
}
