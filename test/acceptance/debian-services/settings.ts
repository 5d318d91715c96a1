/** Changes a setting as each program's manual describes, copies it, and lets a client look for it after a power cut. */
import assert from 'node:assert/strict';
import { errorMessage } from '@holdfast/base';
import { cutPower } from '@holdfast/harness/mock-drbd.js';
import { type SystemdHosts, withHosts } from '@holdfast/harness/systemd-hosts.js';
import { statusOf } from '../host-pool.ts';
import { print } from '../install/hosts.ts';
import type { Service } from './services.ts';
import { moveAll, scriptOf, setUp, untilOk } from './setup.ts';

/** `change` runs on the active node, and changes `path`. `look` runs on the client, and fails without the change. */
type Setting = { readonly change: string; readonly path: string; readonly look: string };

const SETTINGS: Readonly<Record<string, Setting>> = {
  unbound: {
    change: `echo "server: local-data: 'till.example A 192.0.2.9'" >/etc/unbound/unbound.conf.d/till.conf
      systemctl reload unbound`,
    path: '/etc/unbound/unbound.conf.d/till.conf',
    look: 'dig +short +time=1 @$address till.example | grep 192.0.2.9',
  },
  postfix: {
    change: 'postconf -e message_size_limit=12345678; postfix reload',
    path: '/etc/postfix/main.cf',
    look: 'curl -sv --max-time 5 smtp://$address/client -X NOOP 2>&1 | grep "SIZE 12345678"',
  },
  kea: {
    change: `sed -i 's/"Dhcp4":{/&"valid-lifetime":4321,/' /etc/kea/kea-dhcp4.conf
      systemctl kill -s HUP kea-dhcp4-server`,
    path: '/etc/kea/kea-dhcp4.conf',
    look: 'busybox udhcpc -fnq -i eth0 -t 3 -T 1 -s /bin/true 2>&1 | grep "lease time 4321"',
  },
  varnish: {
    change: `echo 'sub vcl_deliver { set resp.http.X-Shop = "open"; }' >>/etc/varnish/default.vcl
      systemctl reload varnish`,
    path: '/etc/varnish/default.vcl',
    look: 'curl -si --max-time 5 http://$address:6081/health | grep -i x-shop',
  },
  rabbitmq: {
    change: "echo 'channel_max = 99' >/etc/rabbitmq/rabbitmq.conf",
    path: '/etc/rabbitmq/rabbitmq.conf',
    look: `python3 -c "import pika
print(pika.BlockingConnection(pika.URLParameters('amqp://shop:secret@$address'))._impl.params.channel_max)" | grep -x 99`,
  },
  cups: {
    change: `lpadmin -p labels -E -v file:/dev/null -o printer-is-shared=true
      timeout 60 sh -c 'until grep -q labels /etc/cups/printers.conf; do sleep 1; done'`,
    path: '/etc/cups/printers.conf',
    look: 'lpstat -h $address -v | grep labels',
  },
  apache: {
    change: `echo 'Header set X-Shop open' >/etc/apache2/conf-available/shop.conf
      a2enmod headers; a2enconf shop; systemctl reload apache2`,
    path: '/etc/apache2/mods-enabled/headers.load',
    look: 'curl -si --max-time 5 http://$address/ | grep -i x-shop',
  },
};

type Case = Service & Setting;

/** Neither a rehearsal nor a client's work may leave a difference to report. */
async function assertClean(hosts: SystemdHosts, cases: readonly Case[]): Promise<void> {
  await untilOk(hosts);
  // CUPS has given the printer from before the setup another UUID on each node, so the user has to choose once.
  if (cases.some(({ name }) => name === 'cups'))
    await hosts.one.must(
      'crm resource sync-files --yes --overwrite --only /etc/cups/printers.conf',
    );
  await hosts.one.must('crm cluster rehearse --yes');
  await moveAll(hosts, cases, 'haone');
  for (const each of cases) {
    await hosts.three.until(`id=2 ${scriptOf(each, each.write)}`);
    assert.notEqual((await hosts.three.run(scriptOf(each, each.look))).code, 0, each.name);
  }
  await hosts.one.must('crm resource preflight');
  await untilOk(hosts);
  const { out } = await hosts.one.run('crm explain readiness');
  assert.doesNotMatch(out, /has not been (started|examined)|files of .* differ/);
  print(await hosts.one.must('crm resource diff'));
}

async function changeAndCopy({ one }: SystemdHosts, each: Case): Promise<void> {
  await one.must(scriptOf(each, each.change));
  const diff = await one.run(`crm resource diff ${each.name}`);
  assert.ok(diff.code === 1 && diff.out.includes(each.path), diff.out + diff.err);
  print(await one.must(`crm resource sync-files ${each.name} --yes`));
  await one.must(`crm resource diff ${each.name}`);
}

async function testPair(hosts: SystemdHosts, cases: readonly Case[]): Promise<void> {
  await setUp(hosts, cases);
  await assertClean(hosts, cases);
  for (const each of cases) await changeAndCopy(hosts, each);
  await hosts.two.must('sync');
  await cutPower(hosts, hosts.one);
  for (const each of cases) {
    await hosts.two.until(`systemctl is-active ${each.unit}`);
    await hosts.three.until(scriptOf(each, each.look));
    print(`${each.name}: a client sees the change to ${each.path} after the failover`);
  }
}

/** Returns true if all services have passed. */
export async function testSettings(pairs: readonly (readonly Service[])[]): Promise<boolean> {
  let hasPassed = true;
  for (const services of pairs) {
    const cases = services.flatMap((each) => {
      const setting = SETTINGS[each.name];
      return setting === undefined ? [] : { ...each, ...setting };
    });
    if (cases.length === 0) continue;
    await withHosts({ count: 3, suite: 'trixie' }, (hosts) =>
      testPair(hosts, cases).catch(async (cause: unknown) => {
        hasPassed = false;
        print(`FAILED: ${errorMessage(cause)}\n${await statusOf(hosts.pair)}`);
      }),
    );
  }
  return hasPassed;
}
