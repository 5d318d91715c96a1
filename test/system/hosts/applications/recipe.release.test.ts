/** Four commands lead from installed packages to a proven failover of nginx, and each prints the next. */
import { hostsFor, missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const ADDRESS = '10.78.0.100';
const skip = missingSystemdHosts(['nginx']);

const nextCommand = (output: string): string =>
  /^ {4}(crm (?:cluster|setup) .*)$/m.exec(output)?.[1] ?? 'false';

void t.test('init, join, setup and rehearse each print the next command', { skip }, async (t) => {
  const hosts = await hostsFor(t);
  const { one, two, client } = hosts;
  await hosts.each((host) => host.install('nginx'));
  await two.authorizeOn(one);

  const join = nextCommand(await one.must(`crm cluster init ${one.pduOptions}`));
  t.equal(join, `crm cluster join ${one.address}`);
  const setup = nextCommand(await two.must(`${join} ${two.pduOptions}`));
  t.equal(setup, 'crm setup service');
  const options = `--address ${ADDRESS} --service nginx.service --check http://${ADDRESS}/ --yes`;
  const rehearse = nextCommand(await two.must(`${setup} ${options}`));
  t.equal(rehearse, 'crm cluster rehearse --power-cycle');
  t.match((await two.run(`${rehearse} --yes`)).out, 'crm status shows the result');

  await one.until('sleep 1; crm status', /Last rehearsal: /);
  t.match(await one.until('crm status', /Failover: ready and proven/), 'Last rehearsal: passed');
  t.match(await client.must(`curl -sS --noproxy '*' ${ADDRESS}`), 'Welcome to nginx');
  const states = await Promise.all([one, two].map((host) => host.run('systemctl is-active nginx')));
  t.same(states.map(({ out }) => out.trim()).sort(), ['active', 'inactive']);
  t.match(await one.run(`${setup} ${options} --json`), { code: 0, out: /"changed": false/ });

  await two.write('/opt/up.sh', 'docker compose up -d\n');
  await two.write(
    '/etc/systemd/system/shop.service',
    '[Service]\nWorkingDirectory=/opt\nExecStart=/bin/sh up.sh\n',
  );
  const refused = await two.crm('setup service --address 10.78.0.101 --service shop.service --yes');
  t.match(refused.err, /ERROR: shop.service starts a Compose project.* --compose FILE/);
  t.notMatch(refused.out, '[1/');
});
