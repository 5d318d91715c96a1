/** Follows unusual names through real daemons, agents, files, metrics and the dashboard. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { logIn, send } from '@holdfast/web/test/support/https.js';
import t from 'tap';
import { enableWeb } from './monitoring/web-pair.ts';

const PROPERTIES = ['__proto__', 'constructor'];
const NAMES = ['büro', 'हिंदी', ...PROPERTIES, 'a'.repeat(239), 'ü'.repeat(300)];

const AGENT = `state="\${0%/*}/$OCF_RESOURCE_INSTANCE.on"
case $1 in
meta-data) echo '<resource-agent name="file"><parameters><parameter name="__proto__"/><parameter name="constructor"/></parameters><actions/></resource-agent>' ;;
start) echo "$OCF_RESKEY___proto__ $OCF_RESKEY_constructor" >"$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7 ;;
esac`;

const CONFIGURATION = `property stonith-enabled=false
${NAMES.map((id, index) => `primitive ${id} ocf:holdfast:service params command="/bin/sh -c 'echo hello; exec sleep 90${index}'" op monitor interval=10s`).join('\n')}
primitive 数据库 ocf:test:file params __proto__=one constructor=two
location home /./ 10: haone
commit
`;

void t.test('unusual names', async (t) => {
  const cluster = clusterFor(t);
  cluster.install('usr/lib/ocf/resource.d/test/file', AGENT);
  await cluster.start({ tokenMs: 5000 });
  const node = cluster.node('haone');
  const crm = async (line: string, input = ''): Promise<string> => {
    const { code, out, err } = await node.crm(line, input);
    t.equal(code, 0, line.slice(0, 60), { err });
    return out;
  };
  await crm('--wait configure', CONFIGURATION);
  const received = (): string => node.read('usr/lib/ocf/resource.d/test/数据库.on');
  t.equal(received(), 'one two\n');
  await crm('--force resource secret 数据库 set __proto__ hidden');
  await eventually('the agent has the secret', () => received() === 'hidden two\n');

  for (const name of PROPERTIES) {
    t.match(await node.crm(`node status-attr hatwo show ${name}`), { code: 105 });
    await crm(`node status-attr hatwo set ${name} blue`);
    t.match(await crm(`node status-attr hatwo show ${name}`), 'blue');
  }

  const web = await enableWeb(t, node);
  const headers = await logIn(web.port, (await crm('web login')).trim().replace(/.*=/, ''));
  for (const name of NAMES) {
    const id = encodeURIComponent(name);
    await web.until(`/health/resource/${id}`, /^200/);
    t.match(await web.get('/metrics'), `resource="${name}"`);
    t.match(await send(web.port, `GET /api/resource?id=${id}`, { headers }), {
      status: 200,
      text: name,
    });
    t.match(await crm(`resource log ${name}`), 'hello');
  }
  await crm(`--wait resource stop ${NAMES.join(' ')}`);
  t.notMatch(await crm('status'), /failed/i);
});
