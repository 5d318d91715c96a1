/** Eight services from Debian 13, each with the settings that open it to the network, and with a client. */
import { MOCK_DISK, SECOND_MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { PDU_ADDRESS } from '@holdfast/harness/systemd-hosts.js';

/** All scripts get the service's address in `$address`. */
export type Service = {
  /** The name of the setup. */
  readonly name: string;
  readonly unit: string;
  readonly packages: readonly string[];
  readonly clientPackages: readonly string[];
  readonly address: string;
  readonly port: number;
  /** The number of slow clients a second that overflows the service's queue. */
  readonly floodRate: number;
  /** A request in hexadecimal, if the service uses UDP. */
  readonly datagram?: string;
  /** Runs on both nodes after the installation. */
  readonly settings: string;
  readonly volume?: { readonly disk: string; readonly mounts: readonly string[] };
  readonly check?: string;
  /** The setup must refuse the data at first. This heading of the manual has the remedy for each node. */
  readonly remedyHeading?: string;
  /** The service acknowledges data before it has flushed it, so any power cut may lose the latest. */
  readonly skipsFlush?: boolean;
  /** Stores the item `$id`, and prints a receipt of one line. */
  readonly write: string;
  /** Prints the receipts of the items `$ids` from what the service has stored. It may print further lines. */
  readonly read: string;
};

export const BACKEND_PORT = 8080;

/** A script that prints the receipt of `$id` serves as both operations. */
const repeatable = (script: string): Pick<Service, 'write' | 'read'> => ({
  write: script,
  read: `for id in $ids; do ${script}; done`,
});

const orders = (port: number): Pick<Service, 'port' | 'write' | 'read'> => ({
  port,
  write: `curl -fsS -o /dev/null -X PUT -d $id http://$address:${port}/orders/$id && echo $id`,
  read: `for id in $ids; do curl -fsS -o /dev/null http://$address:${port}/orders/$id && echo $id; done`,
});

const amqp = (statements: string): string => `python3 - <<END
import pika
channel = pika.BlockingConnection(pika.URLParameters("amqp://shop:secret@$address?stack_timeout=60")).channel()
${statements}
channel.connection.close()
END`;

const UNBOUND: Service = {
  name: 'unbound',
  unit: 'unbound.service',
  packages: ['unbound'],
  clientPackages: ['bind9-dnsutils'],
  address: '10.78.0.101',
  floodRate: 300,
  port: 53,
  datagram: '0001010000010000000000000473686f70076578616d706c650000010001',
  settings: `rm /etc/unbound/unbound.conf.d/root-auto-trust-anchor-file.conf
    echo "server:
      interface: $address
      access-control: 10.78.0.0/24 allow
      local-zone: . refuse
      local-zone: shop.example redirect
      local-data: 'shop.example A 192.0.2.7'" >/etc/unbound/unbound.conf.d/shop.conf`,
  check: 'dns://10.78.0.101/shop.example',
  ...repeatable(
    `dig +short +time=3 +tries=7 @$address $id.shop.example | grep -x 192.0.2.7 | sed "s/^/$id /"`,
  ),
};

const POSTFIX: Service = {
  name: 'postfix',
  unit: 'postfix.service',
  packages: ['postfix'],
  clientPackages: [],
  address: '10.78.0.102',
  floodRate: 60,
  port: 25,
  settings: `postconf inet_interfaces=all inet_protocols=ipv4 myhostname=mail.shop.example \
      mydestination=shop.example 'mynetworks=127.0.0.0/8 10.78.0.0/24' default_transport=error \
      smtpd_peername_lookup=no mail_spool_directory=/var/spool/postfix/mail/
    install -d -m 1777 /var/spool/postfix/mail
    systemctl restart postfix`,
  volume: { disk: MOCK_DISK, mounts: ['/var/spool/postfix'] },
  check: '10.78.0.102:25#expect=ESMTP',
  write: `printf 'Subject: order\\r\\n\\r\\norder %s\\r\\n' $id |
    curl -sS -T - --mail-from anna@shop.example --mail-rcpt anna@shop.example smtp://$address/client && echo order $id`,
  read: 'ssh -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null $address cat "/var/spool/postfix/mail/anna/new/*"',
};

const KEA_SETTINGS = {
  'interfaces-config': { interfaces: ['eth0'] },
  'lease-database': { type: 'memfile' },
  // A server that has lost its leases then offers other addresses.
  allocator: 'random',
  subnet4: [{ id: 1, subnet: '10.78.0.0/16', pools: [{ pool: '10.78.16.0/20' }] }],
  loggers: [{ name: 'kea-dhcp4', severity: 'WARN', 'output-options': [{ output: 'stdout' }] }],
};

const KEA: Service = {
  name: 'kea',
  unit: 'kea-dhcp4-server.service',
  packages: ['kea-dhcp4-server'],
  clientPackages: ['udhcpc'],
  address: '10.78.0.103',
  floodRate: 300,
  port: 67,
  // A DHCPRELEASE of an address without a lease.
  datagram: `01010600${'00'.repeat(24)}020000000001${'00'.repeat(202)}63825363350107ff`,
  settings: `echo '${JSON.stringify({ Dhcp4: KEA_SETTINGS })}' >/etc/kea/kea-dhcp4.conf
    systemctl restart kea-dhcp4-server`,
  volume: { disk: SECOND_MOCK_DISK, mounts: ['/var/lib/kea'] },
  skipsFlush: true,
  ...repeatable(
    `busybox udhcpc -fnq -i eth0 -t 20 -T 1 -s /bin/true -x 0x3d:$(printf 00%08x $id) 2>&1 |
      grep -o 'lease of [0-9.]*' | sed "s/^/$id /"`,
  ),
};

const VARNISH: Service = {
  name: 'varnish',
  unit: 'varnish.service',
  packages: ['varnish'],
  clientPackages: [],
  address: '10.78.0.104',
  floodRate: 500,
  settings: `echo 'vcl 4.1; backend shop { .host = "${PDU_ADDRESS}"; .port = "${BACKEND_PORT}"; }' >/etc/varnish/default.vcl`,
  check: 'http://10.78.0.104:6081/health',
  ...orders(6081),
};

const RABBITMQ: Service = {
  name: 'rabbitmq',
  unit: 'rabbitmq-server.service',
  packages: ['rabbitmq-server'],
  clientPackages: ['python3-pika'],
  address: '10.78.0.105',
  floodRate: 100,
  port: 5672,
  settings: `rabbitmqctl add_user shop secret; rabbitmqctl set_permissions shop '.*' '.*' '.*'`,
  volume: { disk: MOCK_DISK, mounts: ['/var/lib/rabbitmq'] },
  check: '5672',
  remedyHeading: '#### RabbitMQ',
  // The remedy keeps only a classic queue's messages, and only a quorum queue flushes a message before it confirms it.
  write:
    amqp(`for kind in "classic", "quorum": channel.queue_declare(kind, durable=True, arguments={"x-queue-type": kind})
channel.confirm_delivery()
channel.basic_publish("", "classic" if $id == 1 else "quorum", "$id", pika.BasicProperties(delivery_mode=2))
print($id)`),
  // Messages that are not acknowledged return to the queue.
  read: amqp(`for queue in "classic", "quorum":
    while body := channel.basic_get(queue)[2]: print(body.decode())`),
};

const CUPS: Service = {
  name: 'cups',
  unit: 'cups.service',
  packages: ['cups-daemon', 'cups-client'],
  clientPackages: ['cups-client'],
  address: '10.78.0.106',
  floodRate: 1800,
  port: 631,
  settings: `systemctl start cups
    lpadmin -p office -v file:/dev/null -o printer-is-shared=true; cupsaccept office
    systemctl stop cups
    sed -i -e 's/^Listen localhost:631/Port 631\\nMaxJobs 0\\nDirtyCleanInterval 0/' -e 's/^Browsing .*/Browsing No/' -e '/^IdleExitTimeout/d' \
      -e 's|^<Location />|&\\nAllow all|' -e 's/JobPrivateValues default/JobPrivateValues none/' /etc/cups/cupsd.conf
    systemctl disable --now cups.socket cups.path`,
  volume: { disk: SECOND_MOCK_DISK, mounts: ['/var/spool/cups', '/var/cache/cups'] },
  check: '631',
  skipsFlush: true,
  write: 'echo $id | lp -s -h $address -U user$id -d office && echo user$id',
  read: `lpstat -h $address -o office | awk '{ print $2 }'`,
};

const APACHE: Service = {
  name: 'apache',
  unit: 'apache2.service',
  packages: ['apache2'],
  clientPackages: [],
  address: '10.78.0.107',
  floodRate: 300,
  settings: `install -d -o www-data /srv/share/apache
    printf '%s\\n' 'Alias /orders /srv/share/apache' '<Directory /srv/share/apache>' 'Dav On' 'Require all granted' \
      '</Directory>' >/etc/apache2/conf-enabled/orders.conf
    a2enmod dav_fs`,
  check: 'http://10.78.0.107/',
  ...orders(80),
};

const GUNICORN: Service = {
  name: 'gunicorn',
  unit: 'shop.service',
  packages: ['gunicorn'],
  clientPackages: [],
  address: '10.78.0.108',
  floodRate: 70,
  settings: `install -d -o www-data /srv/share/gunicorn /opt/shop
    cat >/opt/shop/shop.py <<END
from pathlib import Path
def application(request, respond):
    order = Path("/srv/share/gunicorn", Path(request["PATH_INFO"]).name)
    if request["REQUEST_METHOD"] == "PUT":
        order.write_bytes(request["wsgi.input"].read())
    respond("200 OK" if order.exists() else "404 Not Found", [])
    return [b"the shop is open"]
END
    printf '%s\\n' [Service] Type=notify User=www-data WorkingDirectory=/opt/shop KillMode=mixed \
      'ExecStart=/usr/bin/gunicorn --workers 2 --backlog 128 --bind 0.0.0.0:8000 shop' >/etc/systemd/system/shop.service
    systemctl daemon-reload`,
  check: 'http://10.78.0.108:8000/#expect=shop is open',
  ...orders(8000),
};

/** The services that share a pair. A pair has two disks. */
export const PAIRS: readonly (readonly Service[])[] = [
  [UNBOUND, POSTFIX, KEA, VARNISH],
  [RABBITMQ, CUPS, APACHE, GUNICORN],
];

export const PACKAGES = PAIRS.flat().flatMap((each) => [...each.packages, ...each.clientPackages]);
