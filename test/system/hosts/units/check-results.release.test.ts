/** Tests the three results of a service check from the setup to the status, with a real nginx. */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const ADDRESS = '10.78.0.110';
const SITE = `server { listen 80 default_server; return 301 http://shop.example$request_uri; }
server {
  listen 80;
  server_name shop.example;
  add_header Policy "a;\n  b";
  add_header Retry-After 600 always;
  set $share /srv/share;
  if (-e $share/upgrade) { return 503; }
  if (-e $share/login) { return 302 http://10.78.0.111/; }
  return 200 "the shop is open";
}
`;

void t.test('a site behind a redirect', { skip: missingSystemdHosts(['nginx']) }, async (t) => {
  const hosts = await pairFor(t);
  const { one } = hosts;
  await hosts.each(async (host) => {
    await host.install('nginx');
    await host.write('/etc/nginx/sites-available/default', SITE);
    await host.must(`echo ${ADDRESS} shop.example >>/etc/hosts`);
  });
  const setup = `crm setup service --yes --service nginx.service --address ${ADDRESS} 2>&1 --check`;
  const check = `'http://${ADDRESS}/#expect=is open'`;
  const untilStatus = (pattern: RegExp) => one.until('crm status services', pattern);

  t.match((await one.run(`${setup} udp:53`)).out, 'dns://127.0.0.1/NAME');
  await one.must('touch /srv/share/login');
  t.match((await one.run(`${setup} ${check}`)).out, /has no result: it redirects to/);
  await one.must('rm /srv/share/login');
  await untilStatus(/nginx +serving/);
  await one.must(`${setup} ${check}`);
  t.notMatch(await untilStatus(/^OK/m), /Not examined/);
  await one.must('crm resource meta nginx-service set service-check-timeout 5s');
  const invocations = () => hosts.each((host) => host.must('systemctl show -p InvocationID nginx'));
  const before = await invocations();

  await one.must('touch /srv/share/login');
  t.match(await untilStatus(/^Not examined: the service check of/m), /nginx +unknown/);
  await one.must('rm /srv/share/login; touch /srv/share/upgrade');
  await untilStatus(/nginx +DOWN.*503 with\s+Retry-After/s);
  await one.must('sleep 15; rm /srv/share/upgrade');
  await untilStatus(/^OK/m);
  t.same(await invocations(), before, 'nginx was neither restarted nor moved');
});
