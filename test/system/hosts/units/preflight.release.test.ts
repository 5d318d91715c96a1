/** Breaks a standby with real systemd in one way at a time, and reads what its preflight checks find. */
import { missingSystemdHosts, pairFor, type SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import type { PreflightRecord } from '@holdfast/ipc';
import t from 'tap';
import { configure, installUnits } from './support.ts';

const UNITS = '/etc/systemd/system';
const SETUP = String.raw`
useradd -r -u 701 shop; groupadd -g 702 tills
install -d -o shop /opt/shop /var/log/shop /srv/source; mkdir /srv/other
echo 'PORT=8080' >/etc/default/shop; echo 'log = /var/log/shop/shop.log' >/etc/shop.ini
touch /etc/shop.enabled
install /dev/stdin /opt/shop/run <<'END'
#!/bin/sh
[ -f /etc/shop.local ] && . /etc/shop.local
exec perl /opt/shop/server.pl "$@"
END
cat >/opt/shop/server.pl <<'END'
use IO::Socket::INET;
my $socket = IO::Socket::INET->new(LocalPort => $ARGV[0], Listen => 5, ReuseAddr => 1) or die;
sleep;
END`;

const FILES = {
  'shop.service': `[Unit]\nRequires=helper.service\nConditionPathExists=/etc/shop.enabled\nAssertFileNotEmpty=/etc/shop.ini
[Service]\nUser=shop\nSupplementaryGroups=tills\nEnvironmentFile=/etc/default/shop\nEnvironmentFile=-/etc/absent
WorkingDirectory=/opt/shop\nRuntimeDirectory=shop\nExecStartPre=-/opt/absent\nExecStartPre=+/bin/mkdir -p /var/spool/shop
ExecStart=/opt/shop/run $PORT --config /etc/shop.ini /srv/volume/data /run/shop/pid /var/spool/shop`,
  'helper.service':
    '[Service]\nDynamicUser=yes\nUser=nosuch\nStateDirectory=helper\nExecStart=/usr/bin/tail -f /dev/null',
  'srv-extra.mount': '[Mount]\nWhat=/srv/other\nWhere=/srv/extra\nOptions=bind',
  'echo.socket': '[Socket]\nListenStream=7007\nAccept=yes',
  'echo@.service': '[Service]\nExecStart=/bin/cat\nStandardInput=socket',
};

type Change = readonly [apply: string, undo: string];

const without = (path: string): Change => [`mv ${path} /root/kept`, `mv /root/kept ${path}`];
const edited = (path: string, script: string): Change => [
  `cp -p ${path} /root/kept; sed -i '${script}' ${path}`,
  `mv /root/kept ${path}`,
];
const setting = (line: string): Change => edited(`${UNITS}/shop.service`, `$a ${line}`);
const listener = (port: number): Change => [
  `systemd-run -u rival perl /opt/shop/server.pl ${port}; until ss -ltn | grep :${port}; do sleep 0.1; done`,
  'systemctl stop rival',
];
const logDisk = (options: string): Change => [
  `mount -t tmpfs -o size=64k,${options} none /var/log/shop; cat /dev/zero >/var/log/shop/old || true`,
  'umount /var/log/shop',
];

const SITE = '/etc/nginx/sites-available/default';
const NGINX = '/etc/nginx/nginx.conf';
const HBA = '$(echo /etc/postgresql/*/main)/pg_hba.conf';

const CASES: readonly (readonly [Change, RegExp])[] = [
  [edited(HBA, '/samenet/d'), /rejects clients that haone accepts.*host all all samenet/],
  [edited(HBA, '$a host all all 192.0.2.0/24 md5'), /^$/],
  [without('/etc/ssl/private/ssl-cert-snakeoil.key'), /snakeoil.key does not exist/],
  [
    [
      `nft 'add table inet test; add chain inet test in { type filter hook input priority 0; }; add rule inet test in tcp dport 5432 drop'`,
      'nft delete table inet test',
    ],
    /blocks TCP port 5432/,
  ],
  [edited(SITE, 's/listen 80/listen 192.0.2.1:80/'), /listens on 192.0.2.1/],
  [edited(SITE, '$a server {'), /closing brace is missing/],
  [edited(NGINX, 's/^user .*/user nginx;/'), /user nginx does not exist/],
  [edited(NGINX, 's,log/nginx/access,log/web/access,'), /log\/web does not exist/],
  [['chmod 700 /var/www/html', 'chmod 755 /var/www/html'], /www-data has no permission to enter/],
  [without('/var/lib/nginx'), /lib\/nginx does not exist/],
  [
    ['ip address add 10.79.0.9/24 dev lan', 'ip address del 10.79.0.9/24 dev lan'],
    /already configured on lan/,
  ],
  [without('/opt/shop/run'), /program \/opt\/shop\/run does not exist/],
  [without('/opt/shop/server.pl'), /server.pl does not exist/],
  [without('/etc/default/shop'), /default\/shop does not exist/],
  [without('/etc/shop.ini'), /AssertFileNotEmpty.*shop.ini does not exist/],
  [without('/etc/shop.enabled'), /ConditionPathExists/],
  [without('/var/log/shop'), /directory \/var\/log\/shop does not exist/],
  [without('/srv/source'), /mount source \/srv\/source/],
  [without('/srv/other'), /mount source \/srv\/other/],
  [without('/usr/bin/tail'), /tail does not exist/],
  [without(`${UNITS}/helper.service`), /required unit helper.service is not installed/],
  [without('/etc/nginx/nginx.conf'), /nginx.conf does not exist/],
  [without('/var/log/nginx'), /log\/nginx does not exist/],
  [['systemctl mask nginx', 'systemctl unmask nginx'], /nginx.service is masked/],
  [['chmod 600 /etc/shop.ini', 'chmod 644 /etc/shop.ini'], /no permission to read/],
  [['chown root /var/log/shop', 'chown shop /var/log/shop'], /no permission to write/],
  [edited('/etc/passwd', '/^shop/d'), /user shop does not exist/],
  [edited('/etc/passwd', 's/shop:x:701/shop:x:703/'), /belong to UID 701/],
  [edited('/etc/group', '/^tills/d'), /group tills does not exist/],
  [edited('/etc/default/shop', 's/8080/8081/'), /has port 8080/],
  [setting('ExecStart=/bin/true'), /cannot be loaded/],
  [setting('ReadWritePaths=/var/absent'), /\/var\/absent does not exist/],
  [setting('StandardOutput=append:/var/absent/out'), /\/var\/absent does not exist/],
  [listener(8080), /port 8080 is in use by perl/],
  [listener(80), /port 80 is in use/],
  [listener(7007), /port 7007 is in use/],
  [logDisk('rw'), /no space left/],
  [logDisk('nr_inodes=1'), /no inodes left/],
  [logDisk('ro'), /read-only/],
  [['ip link set switch down', 'ip link set switch up'], /lan has no link/],
  [
    [
      'ip link set lan down; ip link set lan name wan',
      'ip link set wan name lan; ip link set lan up',
    ],
    /lan does not exist/,
  ],
  [listener(8081), /^$/],
  [without('/var/log/nginx/access.log'), /^$/],
];

async function examine(host: SystemdHost): Promise<readonly PreflightRecord[]> {
  const json = await host.must('crm resource preflight --json || true');
  return (JSON.parse(json) as { records: PreflightRecord[] }).records;
}

function problemsIn(records: readonly PreflightRecord[]): string {
  return records.flatMap(({ problems }) => problems.map(({ message }) => message)).join('; ');
}

void t.test(
  'preflight names the fault of a standby',
  { skip: missingSystemdHosts() },
  async (t) => {
    const hosts = await pairFor(t);
    const { one, two } = hosts;
    await hosts.each(async (host) => {
      await host.install('nginx', 'postgresql');
      await host.must(`${SETUP}\nsystemctl disable --now nginx
ip link add lan type veth peer name switch; ip link set lan up; ip link set switch up`);
    });
    await one.must('echo A=1 >/etc/shop.local');
    await one.must(`echo host all all samenet scram-sha-256 >>${HBA}`);
    await one.must(
      'crm setup postgres --address 10.78.0.110 --data haone --password-file - --yes',
      'tiger\n',
    );
    await installUnits(hosts, FILES);
    await configure(
      one,
      'primitive volume ocf:holdfast:filesystem params device=/srv/source directory=/srv/volume options=bind',
      'primitive address ocf:holdfast:address params ip=10.79.0.9 nic=lan cidr_netmask=24',
      'primitive extra systemd:srv-extra.mount',
      'primitive echo systemd:echo.socket',
      'primitive shop systemd:shop op monitor interval=10s',
      'primitive web systemd:nginx meta shared-files=/etc/nginx',
      'group all volume address extra echo shop web',
      'location home all 1: haone',
    );
    await one.until('crm resource preflight --json || true', /tcp 0.0.0.0 8080/);
    const healthy = await examine(one);
    t.equal(problemsIn(healthy), '');
    const files = (node: string): unknown =>
      healthy.flatMap((each) => (each.node === node && each.resource !== 'db' ? each.files : []));
    t.same(files('hatwo'), files('haone'), 'the digests do not depend on where the resources run');
    await two.must(`touch /etc/nginx/{extra,extra~}; echo local all shop peer >>${HBA}
mkdir -p ${UNITS}/nginx.service.d; printf '[Service]\\nExecStartPre=/bin/true' >${UNITS}/nginx.service.d/a.conf
systemctl daemon-reload`);
    const { out } = await one.crm('resource diff');
    t.match(out, /the use of \/bin\/true differs.*extra exists.*\+local all shop peer/s);
    t.notMatch(out, /extra~|PRIVATE KEY/);
    for (const [[apply, undo], expected] of CASES) {
      await two.must(apply.includes(UNITS) ? `${apply}\nsystemctl daemon-reload` : apply);
      t.match(problemsIn(await examine(one)), expected, apply);
      await two.must(undo.includes(UNITS) ? `${undo}\nsystemctl daemon-reload` : undo);
    }
  },
);
