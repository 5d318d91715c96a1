/** The settings of a service are found through its packages, its environment files and its check. */
import { isHostFile, packagedSettings } from '@holdfast/base';
import t from 'tap';
import { parseEnvironmentFile } from '#src/preflight/environment-file.js';
import { listServiceFiles } from '#src/preflight/file-list.js';
import { examineCheck, examineSettings } from '#src/preflight/settings.js';
import { codes, inspect, place, request } from './support.ts';

const NOTHING = { kind: 'unknown', text: '' } as const;

void t.test("a package's own directories count whole, and shared ones do not", (t) => {
  const shared = '/etc/init.d/x /etc/logrotate.d/x /etc/cron.daily/x /etc/ufw/applications.d/x';
  const rows = [
    ['cups-daemon', '/etc/cups /etc/cups/ppd /etc/pam.d/cups', '/etc/cups'],
    [
      'rabbitmq-server',
      '/etc/default/rabbitmq-server',
      '/etc/default/rabbitmq-server /etc/rabbitmq',
    ],
    ['nginx', '/etc/default /etc/default/nginx', '/etc/default/nginx /etc/nginx'],
    ['php8.4', '/etc/php /etc/php/8.4/fpm/php-fpm.conf', '/etc/php /etc/php8.4'],
    [
      'dnsmasq',
      '/etc/dnsmasq.conf /etc/dnsmasq.d/README',
      '/etc/dnsmasq /etc/dnsmasq.conf /etc/dnsmasq.d',
    ],
    ['systemd-container systemd', '/etc/systemd/nspawn', '/etc/systemd-container'],
    ['gitweb', '/etc/apache2 /etc/apache2/conf-available/gitweb.conf', '/etc/gitweb'],
    ['openssh', '/etc/ssh/moduli /etc/ssl/openssl.cnf /etc/systemd/x.conf', '/etc/openssh'],
  ] as const;
  for (const [name, entries, expected] of rows)
    t.equal(
      packagedSettings(name.split(' '), `${entries} ${shared}`.split(' ')).join(' '),
      expected,
    );
  t.end();
});

void t.test("a service's file may be named like one of the host's", (t) => {
  const ofTheHost = 'pki/tls/certs ssl/certs/ca-certificates.crt resolv.conf pam.d/x hosts.allow';
  const others = 'pki/tls/certs/shop.crt ssl/certs/ca.pem hosts.dnsmasq ssh-tunnel/config';
  const all = `${ofTheHost} ${others}`.split(' ');
  t.equal(all.filter((path) => isHostFile(`/etc/${path}`)).join(' '), ofTheHost);
  t.end();
});

void t.test("another resource's local file in the same directory stays local", async (t) => {
  const { directory, sh } = place(t);
  sh('touch own');
  const localFiles = [`${directory}/own`, '/etc/unrelated'];
  const inspection = await inspect(NOTHING, { resources: [{ ...request(), localFiles }] });
  inspection.settings.add(directory);
  t.same(
    (await listServiceFiles(inspection)).map(({ kind, path }) => [kind, path]),
    [
      ['setting', directory],
      ['local', `${directory}/own`],
    ],
  );
});

void t.test('an environment file is read as systemd reads it', (t) => {
  const rows = [
    ['A = /a \n B\t=/b', { A: '/a', B: '/b' }],
    ['A=/a \\\n/b\nB=c', { A: '/a /b', B: 'c' }],
    ['A=/a\rB=/b\r\n', { A: '/a', B: '/b' }],
    [`A="/a\nB=\\"/b\\"" \nC='\\c'd"e"`, { A: '/a\nB="/b"', C: '\\cd"e"' }],
    ['#A=a\n;B=b\nexport C=c\nD', {}],
  ] as const;
  for (const [text, expected] of rows) t.same(parseEnvironmentFile(text), expected, text);
  t.end();
});

void t.test('a directory of settings is listed with the files that it names', async (t) => {
  const { directory, sh } = place(t);
  sh(`mkdir -p app/sites data; touch site.key data/row table.conf table.conf.db unused.key
    ln -s ../data app/data; ln -s /etc/hostname app/name
    echo "key $PWD/site.key; map hash:$PWD/table.conf; root $PWD/data; hosts /etc/hosts" >app/sites/one
    echo "# key $PWD/unused.key" >app/commented`);
  const examine = async () => {
    const inspection = await inspect(NOTHING);
    inspection.settingDirectories.add(`${directory}/app`).add(`${directory}/absent`);
    await examineSettings(inspection);
    return inspection;
  };
  const digest = async () => (await examine()).files.get(`${directory}/app`)?.digest;
  t.same(
    [...(await examine()).settings].map((path) => path.slice(directory.length + 1)),
    ['app', 'site.key', 'table.conf', 'table.conf.db'],
  );
  const before = await digest();
  sh('echo new >data/row; touch app/printers.conf.O');
  t.equal(await digest(), before, 'data and backup copies do not count');
  sh('touch app/new');
  t.not(await digest(), before);
});

void t.test("the check's script must exist, and is a setting", async (t) => {
  const { directory, sh } = place(t);
  const examine = async () => {
    const inspection = await inspect(NOTHING, { check: { command: ['./check'], directory } });
    await examineCheck(inspection);
    return inspection;
  };
  t.equal(codes(await examine()), 'program-missing');
  sh("printf '#!/bin/sh\\ntrue\\n' >check; chmod +x check");
  const found = await examine();
  t.same([codes(found), [...found.settings]], ['', [`${directory}/check`]]);
  t.match([...found.files.values()], [{ mustMatch: false }]);
});

void t.test('a file whose presence nginx tests is not required', async (t) => {
  const { directory, sh } = place(t);
  sh(`cp /bin/sleep nginx; touch closed.conf
    echo "server { if (-f $PWD/closed.conf) { return 503; } }" >nginx.conf`);
  const need = { kind: 'program', command: ['./nginx', '-c', 'nginx.conf'], directory } as const;
  const learned = [...(await inspect(need, { isActive: true })).confirmed];
  sh('rm closed.conf');
  t.equal(codes(await inspect(need, { learned })), '');
});

void t.test('only the programs that lead to the service choose its packages', async (t) => {
  const { directory, sh } = place(t);
  sh("printf '#!/bin/sh\\ntar -x\\nexec nice sleep 9\\necho never\\n' >start; chmod +x start");
  const { packaged } = await inspect({ kind: 'program', command: ['./start'], directory });
  t.same(
    [...packaged].map((path) => path.split('/').at(-1)),
    ['start', 'sleep'],
  );
});
