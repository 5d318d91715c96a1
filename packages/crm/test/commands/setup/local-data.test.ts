/** Tests that `crm setup service` refuses data that a move would leave behind. */
import { spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { ok } from '@holdfast/base';
import t from 'tap';
import type { RecipeNode } from '#src/change/nodes.js';
import { findLocalDataErrors } from '#src/workloads/units/local-data.js';
import { programApplication } from '#src/workloads/units/plan.js';
import { parseServiceProgram } from '#src/workloads/units/program.js';
import { cibWith, inspectedProgram } from '../../support/recipe-facts.js';
import type { ServiceAnswers } from '#src/workloads/service/questions.js';
import type { Given } from '#src/workloads/common/answers.js';

const run: RecipeNode['access']['run'] = ([program = '', ...args]) => {
  const { status, stdout, stderr } = spawnSync(program, args);
  return Promise.resolve(ok({ code: status ?? 1, stdout, stderr: stderr.toString() }));
};
const node = { name: 'haone', access: { run } } as RecipeNode;

async function errorsOf(
  service: string,
  launch: string,
  given: Given<ServiceAnswers> = {},
): Promise<string> {
  const program = inspectedProgram(parseServiceProgram(service, 'root'), { launch }, { launch });
  const context = { nodes: [node, node] as const, cib: cibWith(), name: 'shop', given };
  const answers = { disk: ['none'], ...given };
  const errors = await findLocalDataErrors({ ...context, answers, directory: given.mount?.[0] }, [
    program,
  ]);
  return errors.join();
}

const STATEFUL = [
  ['redis-server.service', '', '/var/lib/redis'],
  ['postgresql@15-main.service', '', '/var/lib/postgresql'],
  ['shop.service', 'StateDirectory=shop', '/var/lib/shop'],
  ['shop.service', 'text=/usr/sbin/mariadbd --user=mysql', '/var/lib/mysql'],
  ['redis-server --port 6380', 'text=redis-server --port 6380', '/var/lib/redis'],
  ['/opt/run.sh', 'text=/opt/run.sh\ntext=  exec /usr/bin/mongod', '/var/lib/mongodb'],
  ['shop.service', 'text=/opt/shop --db=/opt/shop.sqlite', '/opt/shop.sqlite'],
  ['shop.service', 'open=/opt/shop/orders.db\nopen=/var/log/shop.log', '/opt/shop/orders.db'],
  ['wiki.service', 'text=/usr/bin/podman run -v pages:/data -v /opt/a:/a:ro wiki', 'pages'],
] as const;

void t.test('known local data is refused unless the user has typed --disk none', async (t) => {
  for (const [service, launch, place] of STATEFUL) {
    t.match(await errorsOf(service, launch), `keeps data in ${place}, which`);
    t.equal(await errorsOf(service, launch, { disk: ['none'] }), '');
  }
});

void t.test('a service without known data is accepted', async (t) => {
  for (const [service, launch] of [
    ['nginx.service', 'StateDirectory=\ntext=/usr/sbin/nginx -g daemon on;'],
    ['haproxy.service', 'text=/usr/sbin/haproxy -f /etc/haproxy/haproxy.cfg'],
    ['redis-sentinel.service', 'text=/usr/bin/redis-sentinel /etc/redis/sentinel.conf'],
    ['shop.service', 'text=mysql -h db -e status\ntext=exec shop --driver postgres'],
    ['shop.service', 'text=shop --geo /usr/share/GeoIP/country.db'],
  ] as const)
    t.equal(await errorsOf(service, launch), '', launch);
});

void t.test('with a disk, the data must be on it', async (t) => {
  const top = t.testdir({ volume: {} });
  const mount = `${top}/volume`;
  const withDisk = (launch: string, more: Given<ServiceAnswers> = {}): Promise<string> =>
    errorsOf('valkey.service', launch, { disk: ['/dev/sdb'], mount: [mount], ...more });
  t.match(await withDisk(''), /configure it to use .*--local \/var\/lib\/valkey /);
  t.equal(await withDisk('', { mount: ['/var/lib/valkey'] }), '');
  t.equal(await withDisk('', { mount: [mount, '/var/lib/valkey'] }), '');
  t.equal(await withDisk('', { local: ['/var/lib/valkey'] }), '');
  t.equal(await withDisk('text=valkey-server --dir /srv/a', { mount: ['/srv/a'] }), '');
  symlinkSync(mount, `${top}/link`);
  t.equal(await withDisk(`open=${top}/link/a.db`, { local: ['/var/lib/valkey'] }), '');
});

void t.test('a database that is set up without a disk does not get the finding', (t) => {
  const objectsOf = (launch: string, directory?: string): string => {
    const program = inspectedProgram(
      parseServiceProgram('shop.service', 'root'),
      { launch },
      { launch },
    );
    const context = { cib: cibWith(), name: 'shop', answers: {}, directory };
    return JSON.stringify(programApplication(context, [program]));
  };
  t.match(objectsOf('text=/usr/bin/redis-server'), 'harmless-warnings=local-data');
  t.notMatch(objectsOf('text=/usr/bin/redis-server', '/var/lib/redis'), 'local-data');
  t.notMatch(objectsOf(''), 'local-data');
  t.end();
});
