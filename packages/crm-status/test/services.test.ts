import { lengthText } from '@holdfast/base/length-text';
import { parseXml } from '@holdfast/cib';
import { readClusterFromXml, serviceOverview } from '@holdfast/crm-status';
import { newFinding } from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import t from 'tap';
import { outagesText, servicesTable } from '#src/services/table.js';

function primitive(id: string, agent = 'heartbeat:apache', ip?: string): string {
  const [provider, type] = agent.split(':');
  const parameters =
    ip &&
    `<instance_attributes id="${id}-p"><nvpair id="${id}-ip" name="ip" value="${ip}"/></instance_attributes>`;
  return `<primitive id="${id}" class="ocf" provider="${provider ?? ''}" type="${type ?? ''}">${parameters ?? ''}</primitive>`;
}

const clone = (id: string, inner: string): string => `<clone id="${id}">${inner}</clone>`;
const tie = (one: string, other: string): string =>
  `<rsc_colocation id="${one}-with" score="INFINITY" rsc="${one}" with-rsc="${other}"/>`;

function overviewOf(
  resources: readonly string[],
  constraints = '',
  findings: readonly Finding[] = [],
) {
  const cib = parseXml(
    `<cib><configuration><crm_config/><nodes/><resources>${resources.join('')}</resources><constraints>${constraints}</constraints></configuration><status/></cib>`,
  );
  if (!cib.ok) throw new Error(cib.fault.what);
  return serviceOverview({ found: readClusterFromXml(cib.value, 0), findings, now: new Date(0) });
}

void t.test('the resources of a cluster from Pacemaker form services', (t) => {
  const { services } = overviewOf(
    [
      primitive('vip', 'heartbeat:IPaddr2', '192.0.2.9'),
      primitive('site'),
      clone('ms-data', primitive('data', 'linbit:drbd')),
      primitive('fs', 'heartbeat:Filesystem'),
      clone('pings', primitive('ping', 'pacemaker:ping')),
      primitive('router', 'heartbeat:IPaddr2', '192.0.2.1'),
      '<primitive id="pdu" class="stonith" type="fence-pdu"/>',
      clone('k-nodes', primitive('k-node', 'holdfast:kubernetes')),
      clone('k-kines', primitive('k-kine', 'holdfast:kine')),
    ],
    tie('vip', 'site') + tie('site', 'fs') + tie('fs', 'ms-data'),
    [newFinding('resource-down', 'fs is not running', { subject: 'fs' })],
  );
  t.same(
    services.map(({ name, state, address, resources }) => [
      name,
      state,
      address,
      resources.join(' '),
    ]),
    [
      ['site', 'down', '192.0.2.9', 'site vip fs ms-data data'],
      ['router', 'stopped', '192.0.2.1', 'router'],
      ['k', 'stopped', null, 'k-nodes k-node k-kines k-kine'],
    ],
  );
  t.end();
});

void t.test('names in any script are aligned', (t) => {
  const overview = overviewOf(['収銀台一号', 'касса', 'cafe\u0301'].map((name) => primitive(name)));
  t.same(
    servicesTable(overview, 0)
      .split('\n')
      .slice(1, 4)
      .map((line) => line.split('stopped')[0]),
    ['収銀台一号  ', 'касса       ', 'cafe\u0301        '],
  );
  t.end();
});

void t.test('of 200 services, those that are down come first, and the verdict stays short', (t) => {
  const names = Array.from({ length: 200 }, (_, index) => `s${index}`);
  const down = names.slice(100).map((subject) => newFinding('resource-down', '', { subject }));
  const lines = servicesTable(
    overviewOf(
      names.map((name) => primitive(name)),
      '',
      down,
    ),
    0,
  ).split('\n');
  t.match(lines[1], /^s100 +DOWN/);
  t.same(lines.slice(201), ['', 'DOWN: s100, s101, s102 and 97 more.', '']);
  t.end();
});

void t.test('the record gives each outage with its length and cause', (t) => {
  const outages = [
    { state: 'down', beganAtMs: 0, endedAtMs: 85_000, cause: 'haone hung' },
  ] as const;
  const record = { service: 'shop', sinceMs: 0, count: 1, downMs: 85_000, unknownMs: 0, outages };
  t.match(
    outagesText([record], 90 * 86_400_000),
    /^shop: 1 outage in 90 d, lasting 1 min 25 s in total\n.*down for 1 min 25 s: haone hung\n$/,
  );
  t.same([0, 20_000, 3_601_000].map(lengthText), ['0 s', '20 s', '1 h']);
  t.end();
});
