/** Tests the setup's advice and the standby's preflight check with the distributions' firewalls. */
import { hostsFor, missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { drop } from './shop.ts';

const ADDRESS = '10.78.0.100';
const FIREWALLS = {
  firewalld: {
    enable: 'systemctl start firewalld; firewall-cmd --add-service=holdfast',
    advice: /firewall-cmd --permanent --add-service=holdfast/,
    open: 'firewall-cmd --add-port=80/tcp',
  },
  ufw: {
    enable: 'ufw allow 22/tcp; ufw allow 5405:5412/udp; ufw --force enable',
    advice: /ufw allow 5405:5412/,
    open: 'ufw allow 80/tcp',
  },
};

for (const [name, { enable, advice, open }] of Object.entries(FIREWALLS))
  void t.test(
    `${name} closes the port on the standby`,
    { skip: missingSystemdHosts([name, 'nginx'], 'trixie') },
    async (t) => {
      const hosts = await hostsFor(t, { suite: 'trixie' });
      const { one, two, client } = hosts;
      await hosts.each(async (host) => {
        await host.install(name, 'nginx');
        await host.must(`systemctl disable --now nginx; ${enable}`);
      });
      await two.authorizeOn(one);
      t.match(await one.must(`crm cluster init --name pair ${one.pduOptions} 2>&1`), advice);
      await two.must(`crm cluster join haone ${two.pduOptions}`);
      await one.must(
        `${open}; crm --wait configure load update -`,
        `primitive ip ocf:holdfast:address params ip=${ADDRESS}
primitive web systemd:nginx
group site ip web
location home site 1: haone
`,
      );
      await one.until(
        'crm resource preflight || true',
        /web on hatwo: FAILED\n.*TCP port 80.*port-blocked/,
      );
      await one.until('crm status || true', /NOT ready/);
      await two.must(open);
      t.notMatch(await one.until('crm resource preflight'), /firewall/);
      await one.must('crm --wait resource move site hatwo');
      await t.resolves(client.until(`curl --noproxy '*' -fsS -m 1 http://${ADDRESS}/`));
    },
  );

void t.test(
  'the port of a running clone instance is tested too',
  { skip: missingSystemdHosts(['nginx']) },
  async (t) => {
    const hosts = await pairFor(t);
    const { one, two } = hosts;
    await hosts.each((host) =>
      host.install('nginx').then(() => host.must('systemctl disable --now nginx')),
    );
    await one.must(
      'crm --wait configure load update -',
      `primitive ip ocf:holdfast:address params ip=${ADDRESS}
primitive web systemd:nginx
clone webs web
colocation with-web inf: ip webs
location home ip 1: haone
`,
    );
    const verdict = 'crm resource preflight >/dev/null; crm status';
    await one.until('crm resource preflight --json', /tcp 0.0.0.0 80/);
    await two.must(drop('tcp dport 80'));
    t.match(
      await one.until(`set +e; ${verdict}`, /port-blocked/),
      /NOT ready: web would fail on hatwo/,
    );
    await one.must(drop('tcp dport 80'));
    await two.must('crm --wait resource restart webs');
    t.match(
      await one.until(`set +e; ${verdict} services`, /Not examined:/),
      /the preflight test of web/,
    );
    await one.must('crm --wait resource meta web set harmless-warnings port-blocked');
    await t.resolves(one.until('crm resource preflight'));
  },
);
