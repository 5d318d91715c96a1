/** Copies the settings of a real nginx, directly after its setup. */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const SETUP = 'crm setup service --name shop --service nginx.service --address 10.78.0.100';
const SITE = '/etc/nginx/conf.d/shop.conf';
const OWN = '/etc/nginx/conf.d/license.conf';

void t.test('a copy does not harm the standby', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await hosts.each(async (host) => {
    await host.install('nginx');
    await host.must(`echo 'keepalive_timeout 10;' >${SITE}
      echo "add_header License $(cat /etc/machine-id);" >${OWN}`);
  });
  await two.must(`echo '# A comment is not a difference.' >>${SITE}`);
  for (const command of ['nginx', '/sbin/nginx']) {
    t.match(await one.run(`${SETUP.replace('nginx.service', command)} --yes`), {
      code: 1,
      err: `hatwo: nginx.service also runs ${command}, so both`,
    });
  }
  const note = await one.must(`${SETUP} --dry-run`);
  t.match(
    note,
    `already: ${OWN}. crm resource sync-files shop leaves them alone; to replace one, add --overwrite --only PATH.`,
  );
  await two.must(`sed -i /comment/d ${SITE}`);
  const license = await two.read(OWN);
  t.match(
    await one.must(`${SETUP} --yes`),
    new RegExp(`settings in /etc/default/nginx, /etc/nginx\\.[^]*already: ${OWN}\\.`),
  );
  t.match(await one.crm('resource diff shop'), { code: 0, out: `(see --all): ${OWN}` });
  t.match(await one.crm('resource diff shop --all'), { code: 1, out: '+add_header License' });

  const unpackaged = `crm setup service --name till --disk none --address 10.78.0.101 --check none --ready none --service '/bin/sleep 99' --dry-run`;
  t.match(await one.must(unpackaged), 'No package has settings for /bin/sleep 99');
  t.match(
    await one.must(`(sleep 10; echo /etc/nginx/snippets) | script -qec "${unpackaged}" /dev/null`),
    /file with the service's settings[^]*compare the settings in \/etc\/nginx\/snippets/,
  );

  await one.must(`echo 'keepalive_timeout 20;' >${SITE}`);
  t.match(await one.crm('resource sync-files shop --yes'), {
    code: 0,
    out: 'nginx -t has passed',
    err: `${OWN} has never been equal`,
  });

  await one.must(`echo 'no_such_directive;' >${SITE}`);
  t.match(await one.crm('resource sync-files shop --yes'), {
    code: 1,
    err: /old ones were restored.*no_such_directive/,
  });
  t.equal(await two.read(SITE), 'keepalive_timeout 20;\n');

  await one.must(`echo 'keepalive_timeout 30;' >${SITE}; echo 'gzip_vary on;' >>${OWN}`);
  await two.reboot();
  await one.until('crm_mon -1', /Online: \[ haone hatwo/);
  t.match(await one.until(`crm resource sync-files shop --yes 2>&1; true`, /has passed/), OWN);
  t.same([await two.read(SITE), await two.read(OWN)], ['keepalive_timeout 30;\n', license]);

  await one.must('truncate -s 700M /etc/nginx/conf.d/huge.conf');
  t.match(await one.crm('resource sync-files shop --dry-run'), {
    code: 1,
    err: /largest is .*huge/,
  });
});
