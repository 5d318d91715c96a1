/** A whole shop on one pair: PostgreSQL, an application behind nginx with TLS, a Samba share and a job. */
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { readGuide } from '../../../acceptance/guide/transcript.ts';
import { codeBlocks } from '../../../acceptance/install/pages.ts';

export const SERVERS = ['postgresql', 'nginx', 'samba'];
export const PACKAGES = [...SERVERS, 'smbclient', 'certbot', 'pebble', 'cron'];
export const [SHOP, FILES] = ['10.78.0.110', '10.78.0.111'];
export const LIVE = '/etc/letsencrypt/live/shop.example';
export const PSQL = `PGPASSWORD=tiger PGCONNECT_TIMEOUT=5 psql -XAt -h ${SHOP} -U postgres`;
export const JOB_PERIOD_S = 120;

const CERTBOT = 'certbot --non-interactive --no-verify-ssl';
export const RENEW = `${CERTBOT} renew --force-renewal --no-random-sleep-on-renew`;

const guideBlock = (heading: string, language: string): string =>
  codeBlocks(readGuide('files', heading), language).join('');

const SOFTWARE = {
  '/opt/shop.py': `import http.server, os, subprocess
class Orders(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        orders = subprocess.check_output(["psql", "-XAtc", "table orders"]) if self.path == "/orders" else b""
        self.send_response(500 if os.path.exists("/run/shop.broken") else 200)
        self.end_headers()
        self.wfile.write(orders)
http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Orders).serve_forever()
`,
  '/etc/shop.env': `PGHOST=${SHOP}\nPGUSER=postgres\nPGPASSWORD=tiger\n`,
  '/etc/systemd/system/shop.service':
    '[Service]\nEnvironmentFile=/etc/shop.env\nExecStart=/usr/bin/python3 /opt/shop.py\n',
  '/etc/systemd/system/invoices.service':
    '[Service]\nType=oneshot\nEnvironmentFile=/etc/shop.env\nExecStart=/usr/bin/psql -Xc "insert into runs values (now())"\n',
  '/etc/systemd/system/invoices.timer': `[Timer]\nOnCalendar=*:0/${JOB_PERIOD_S / 60}\nAccuracySec=1s\nPersistent=true\n`,
  '/etc/nginx/sites-available/default': `server {
  listen 443 ssl;
  ssl_certificate ${LIVE}/fullchain.pem;
  ssl_certificate_key ${LIVE}/privkey.pem;
  location / { proxy_pass http://127.0.0.1:8080; }
}
`,
};

/** Starts Let's Encrypt's test server, which then validates nothing. */
const START_PEBBLE = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=acme -keyout /run/acme.key -out /run/acme.crt
echo '{"pebble": {"listenAddress": ":14000", "certificate": "/run/acme.crt", "privateKey": "/run/acme.key"}}' >/run/acme.json
systemd-run -E PEBBLE_VA_ALWAYS_VALID=1 -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 pebble -config /run/acme.json`;

export async function installSoftware(
  host: SystemdHost,
  ...more: readonly string[]
): Promise<void> {
  await host.install(...SERVERS, ...more);
  for (const [path, text] of Object.entries(SOFTWARE)) await host.write(path, text);
  await host.write(
    '/etc/systemd/system/certbot.service.d/override.conf',
    guideBlock('Certificates', 'ini'),
  );
  await host.must(
    'systemctl disable --now smbd nmbd; cat >>/etc/samba/smb.conf',
    `${guideBlock('File servers', 'ini')}[files]\npath = /srv/files/share\nread only = no\n`,
  );
}

/** The rule without a password stands in for the passwords that are typed during the setup. */
async function formPairWithSudo({ one, two, pair }: SystemdHosts): Promise<void> {
  await two.authorizeOn(one);
  await pair.each((host) =>
    host.must(`echo 'PermitRootLogin no' >/etc/ssh/sshd_config.d/root.conf; systemctl reload ssh
      echo 'anna ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/typed; cp -r .ssh ~anna; chown -R anna ~anna/.ssh`),
  );
  await one.must(`runuser -u anna -- sudo crm cluster init --name store ${one.pduOptions}
    crm corosync set totem.token 8000; crm corosync reload`);
  await two.must(`runuser -u anna -- sudo crm cluster join anna@haone ${two.pduOptions}`);
}

/** The third host is the certificate authority and the share's client. */
export async function openWholeShop(hosts: SystemdHosts): Promise<void> {
  const { three, pair } = hosts;
  await installMockDrbd(pair);
  await Promise.all([
    pair.each((host) => installSoftware(host, 'certbot', 'cron')),
    three.install('pebble', 'smbclient', 'openssl'),
  ]);
  await three.must(START_PEBBLE);
  await setUpShop(
    hosts,
    `${CERTBOT} certonly --server https://${three.address}:14000/dir --agree-tos --register-unsafely-without-email --webroot -w /var/www/html -d shop.example`,
  );
  await pair.each((host) => host.must('rm /etc/sudoers.d/typed'));
  const active = await hostOf(hosts, 'nginx');
  await active.write(
    '/etc/letsencrypt/renewal-hooks/deploy/holdfast',
    guideBlock('Certificates', 'sh'),
    0o755,
  );
}

/** `certify` is a command that creates the certificate in `LIVE`. */
export async function setUpShop(hosts: SystemdHosts, certify: string): Promise<void> {
  await formPairWithSudo(hosts);
  await hosts.one.must(`${certify}
    crm cluster copy /etc/letsencrypt
    install -d -o anna /srv/files/share; cp -a /var/lib/samba /srv/files/
    echo tiger | crm setup postgres --address ${SHOP} --data new --password-file - --yes
    ${PSQL} -c "create table orders as values ('tea'); create table runs (at timestamptz)"
    crm setup service --name shop --with db --service shop.service --service nginx.service --check https://${SHOP}/ --yes
    crm setup service --name files --service smbd.service --address ${FILES} --check 445 --disk ${MOCK_DISK} --mount /srv/files --data new --yes
    crm setup service --with db --service invoices.timer --yes`);
}

export async function hostOf({ one, two }: SystemdHosts, unit: string): Promise<SystemdHost> {
  return (await one.run(`systemctl is-active ${unit}`)).code === 0 ? one : two;
}
