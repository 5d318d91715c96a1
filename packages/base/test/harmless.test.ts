import t from 'tap';
import { doubtfulWords, harmlessShellCommand, harmlessUrls, harmlessValue } from '@holdfast/base';

const shownOf = (name: string, value: string, isParameter = true): string =>
  harmlessValue({ name, value, isParameter });

const HIDDEN: readonly (readonly [name: string, value: string, shown: string])[] = [
  ['service-check', '/usr/bin/mysqladmin -uroot -pZeh ping', '/usr/bin/mysqladmin ******'],
  ['monitor_command', 'redis-cli -a Zeh ping', 'redis-cli ******'],
  ['command', 'A=Zeh "B=Zeh 2" /opt/shop 123456', 'A=****** "B=******" /opt/shop ******'],
  ['command', "sh -c 'login Zeh", 'sh ******'],
  ['password_script', 'echo Zeh', 'echo ******'],
  ['probe', '/opt/probe Zeh', '/opt/probe ******'],
  ['service-check', 'https://192.0.2.1:8443/ping/Zeh', 'https://192.0.2.1:8443/******'],
  ['monitor_url', 'http://[::1]:80?Zeh', 'http://[::1]:80?******'],
  ['host', 'https://Zeh@git.example/', 'https://******@git.example/'],
  ['endpoint', 'postgres://shop:Zeh@db:5432/shop', 'postgres://******@db:5432/******'],
  ['endpoint', 'postgres://shop:12/Zeh@db/shop', 'postgres://******'],
  ['endpoint', 'mysql://shop:Zeh@tcp(db:3306)/shop', 'mysql://******'],
  ['url', 'jdbc:sqlserver://db:1433;pw=Zeh', 'jdbc:sqlserver://db:1433;******'],
  ['recipient', 'tgram://Zeh/12', 'tgram://******'],
  ['recipient', 'Zeh', '******'],
  ['uri', '/ping/Zeh', '******'],
  ['dsn', 'shop:Zeh@tcp(db:3306)/shop', '******'],
  ['database', 'shop/Zeh@db', '******'],
  ['dsn', 'host=db port=5432 pw=Zeh Zeh', 'host=db port=5432 pw=****** ******'],
  ['dsn', 'Server=db;Credential=Zeh', 'Server=******'],
  ['env', 'DB=Zeh TZ=Zeh', 'DB=****** TZ=******'],
  ['cmdline_options', 'Zeh --all', '******'],
  ['options', 'rw,username=ann,pw=Zeh', '******'],
  ['user', 'ann:Zeh', '******'],
  ['pin', '4711', '******'],
  ['flavor', 'Zeh', '******'],
  ['flavor', 'ZehZeh==', '******'],
  ['password', '/Zeh', '******'],
];

void t.test(
  'a parameter shows only its program, its server and the names of its variables',
  (t) => {
    for (const [name, value, shown] of HIDDEN) {
      t.equal(shownOf(name, value), shown, `${name}=${value}`);
      t.equal(shownOf(name, shown), shown, 'masking again changes nothing');
    }
    t.end();
  },
);

void t.test('addresses, devices, paths, quantities and choices stay readable', (t) => {
  for (const line of [
    'ip=2001:db8::10',
    'ipaddr=pdu-1',
    'nic=eth0.12',
    'cidr_netmask=255.255.255.0',
    'device=UUID=0b1c2d3e-aa',
    'device=-L data',
    'device=nas:/export/shop',
    'directory=/srv/my shop',
    'fstype=ext4',
    'options=noatime,rw',
    'drbd_resource=r0',
    'pcmk_host_map=haone:1;hatwo:2,3',
    'node_list=haone hatwo',
    'rep_mode=sync',
    'stop_timeout=2min',
    'service-check=8080',
    'service-check=localhost:8080',
    'service-check=http://192.0.2.10/',
    'hypervisor=qemu:///system',
    'command=/usr/sbin/shopd',
    'recipient=ops@example.org',
    'ssl_key=/etc/shop/key.pem',
    'flavor=/etc/a /etc/b',
    'flavor=lrm://',
  ]) {
    const [name = '', value = ''] = line.split(/=(.*)/);
    t.equal(shownOf(name, value), value, line);
  }
  t.end();
});

void t.test('options and node attributes keep their plain words under any name', (t) => {
  for (const value of ['berlin', '-INFINITY', '1767100000', 'STREAMING|SYNC', '%H:%M', 'rack 2'])
    t.equal(shownOf('flavor', value, false), value);
  for (const value of ['mysql -pZeh', 'https://a.example/Zeh', 'shop:Zeh@db', '/opt/probe Zeh'])
    t.notMatch(shownOf('flavor', value, false), /Zeh/, value);
  t.end();
});

void t.test('a message may quote one word of a hidden part, but keeps ordinary words', (t) => {
  const words = (value: string): readonly string[] =>
    doubtfulWords({ name: 'command', value, isParameter: true });
  for (const value of [
    'mysql -pZeh-1234',
    'app --db=shop:Zeh-1234@db',
    `sh -c 'curl "https://a.example/ping/Zeh-1234?x=1"'`,
    'A=Zeh-1234 app',
  ])
    t.ok(words(value).includes('Zeh-1234'), value);
  const rest = '--force status /etc/app2.conf --to=db.example.org 192.0.2.1';
  t.same(words(`app ${rest}`), [rest]);
  t.end();
});

void t.test('URLs in a log and recorded commands are reduced without knowing the values', (t) => {
  t.equal(
    harmlessUrls('{"msg":"GET https://a.example/Zeh: 404, see http://b:80/."}'),
    '{"msg":"GET https://a.example/******: 404, see http://b:80/."}',
  );
  for (const line of [
    "configure primitive a service params 'command=sh -c 'login Zeh now'' op monitor",
    "configure primitive a service params 'command=mysql -pZeh and so…",
    'resource param a set dsn shop:Zeh@db',
    'configure primitive a anything params cmdline_options=-pZeh',
  ])
    t.notMatch(harmlessShellCommand(line), /Zeh/, line);
  const plain = 'configure primitive ip address params ip=192.0.2.1 meta target-role=Stopped --yes';
  t.equal(harmlessShellCommand(plain), plain);
  t.end();
});
