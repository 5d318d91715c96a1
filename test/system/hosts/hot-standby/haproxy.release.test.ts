/** Tests a program that binds the floating address. Only hosts with their own kernels can set `ip_nonlocal_bind`. */
import { missingKernelHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { rolesOf, untilServedBy } from './support.ts';

const PLACE = '10.78.0.100:8080';
const QUIET = 'http-request set-log-level silent if { req.hdr(user-agent) -m str holdfast }';
const CONFIGURATION = '/etc/haproxy/haproxy.cfg';

void t.test('HAProxy binds the floating address', { skip: missingKernelHosts() }, async (t) => {
  const hosts = await pairFor(t, { hasOwnKernel: true });
  const { one } = hosts;
  await hosts.each((host) =>
    host.must(
      `cat >>${CONFIGURATION}`,
      `frontend shop\n  bind ${PLACE}\n  ${QUIET}\n  http-request return status 200 content-type text/plain lf-string %H\n`,
    ),
  );
  const setup = `crm setup service --hot-standby --address 10.78.0.100 --service haproxy.service --check http://${PLACE}/ --yes`;
  t.match(await one.run(setup), { code: 1, err: /HAProxy: bind 127\.0\.0\.1:8080/ });
  await hosts.each((host) =>
    host.must(
      `echo '  bind 127.0.0.1:8080' >>${CONFIGURATION}; systemctl try-reload-or-restart haproxy`,
    ),
  );
  await one.must(setup);
  const { active, standby } = await rolesOf(hosts, 'haproxy');
  await untilServedBy(hosts, active.name, PLACE);

  const log = await active.until('journalctl -u haproxy -t haproxy', /10\.78\.0\.254:\d+ /);
  t.notMatch(log, /: 127\.0\.0\.1:\d+ /, 'the checks are not logged');

  await standby.reboot();
  await standby.until('systemctl is-active haproxy');
  await active.must(`crm --wait node standby ${active.name}`);
  await untilServedBy(hosts, standby.name, PLACE);
  t.same(await hosts.fencings(), []);
});
