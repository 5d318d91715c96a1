/** Tests the edits of `--update`. The trial of the new settings is tested on hosts with systemd. */
import { ok } from '@holdfast/base';
import { childElements, formatXml, type XmlElement } from '@holdfast/cib';
import { findResourceElement } from '@holdfast/crm-language';
import { findReplacedProgram } from '#src/recipes/settings-trial.js';
import { combinedEdit } from '#src/workloads/common/override.js';
import {
  addressUpdate,
  metaEdit,
  type PlannedUpdate,
} from '#src/workloads/common/setting-updates.js';
import { metaOf, parameterOf } from '#src/workloads/common/setting.js';
import { idOf } from '#src/workloads/common/setups.js';
import { planService, withoutStorage } from '#src/workloads/service/plan.js';
import { programApplication } from '#src/workloads/units/plan.js';
import { parseServiceProgram } from '#src/workloads/units/program.js';
import { agentCheckUpdate, programOf, programsUpdate } from '#src/workloads/units/update.js';
import t from 'tap';
import { configuredBy } from '../../support/finished-setup.js';
import { cibWith, errorsOf, inspectedProgram, valueOf } from '../../support/recipe-facts.js';
import { scriptedNode } from '../../support/scripted-node.js';
import { objectChanges, restoringEdit } from '#src/recipes/previous-settings.js';

const CHECK = 'http://192.0.2.9/';

function programsOf(list: string) {
  return list
    .split(',')
    .map((each) =>
      inspectedProgram(
        parseServiceProgram(each.startsWith('/') ? each : `${each}.service`, 'root'),
      ),
    );
}

function setUp(list: string, answers: Record<string, string> = {}): XmlElement {
  const all = { name: 'web', address: ['192.0.2.9'], check: CHECK, ...answers };
  const context = { cib: cibWith(), answers: all, name: 'web', directory: undefined };
  const application = programApplication(context, programsOf(list));
  return configuredBy(
    valueOf(
      planService({ ...context, application, storage: ok(withoutStorage(valueOf(application))) }),
    ),
  );
}

function programIds(cib: XmlElement): readonly string[] {
  const group = findResourceElement(cib, 'web') ?? cib;
  return childElements(group, 'primitive').map(idOf).slice(1);
}

function applied(cib: XmlElement, update: PlannedUpdate): XmlElement {
  return valueOf(combinedEdit(valueOf(update).edits)(cib));
}

void t.test('a new list of programs equals a new setup, apart from settings made by hand', (t) => {
  const rows = [
    ['a,b', 'a,c,b', undefined, 'b.service'],
    ['a,b', 'c,a,b', undefined, 'a.service and b.service'],
    ['a', 'a,b', 'web-service', 'a.service'],
    ['a,b', 'a', 'web-a', 'a.service and b.service'],
    ['a,b,c', 'a,c', 'web-b', 'b.service and c.service'],
    ['a,b', 'b,a', 'web-a', 'a.service and b.service'],
    ['a,b', 'a,c', 'web-service', 'b.service'],
    ['a,/bin/web -x', 'a,/bin/web -y', undefined, '/bin/web -x'],
  ] as const;
  for (const [from, to, stoppedFirst, stopped] of rows) {
    const plain = setUp(from);
    const ids = programIds(plain);
    const before = valueOf(
      combinedEdit(ids.map((id) => metaEdit(id, 'description', programOf(plain, id) ?? '')))(plain),
    );
    const context = { cib: before, answers: {}, name: 'web', directory: undefined };
    const update = programsUpdate(context, ids, programsOf(to));
    const after = applied(before, update);
    const describe = (cib: XmlElement) =>
      programIds(cib).map((id) => [id, programOf(cib, id), metaOf(cib, id, 'service-check')]);
    t.same(describe(after), describe(setUp(to)), `${from} to ${to}`);
    for (const id of programIds(after).filter(
      (each) => each !== 'web-service' || !to.includes('/'),
    )) {
      const program = programOf(after, id) ?? '';
      const wasThere = from.split(',').includes(program.replace('.service', ''));
      t.equal(metaOf(after, id, 'description'), wasThere ? program : undefined);
    }
    const all = formatXml(after).match(/ id="[^"]*"/g) ?? [];
    t.equal(new Set(all).size, all.length, 'the IDs are unique');
    t.equal(findReplacedProgram(before, after), stoppedFirst);
    t.match(valueOf(update).impact, `STOP ${stopped},`);
    t.equal(
      formatXml(valueOf(restoringEdit(objectChanges(before, after))(after))),
      formatXml(before),
    );
  }
  t.end();
});

void t.test('a rollback keeps what another administrator has changed during the trial', (t) => {
  const before = setUp('a,b');
  const context = { cib: before, answers: {}, name: 'web', directory: undefined };
  const check = metaEdit('web-service', 'service-check', `${CHECK}new`);
  const updates = [
    valueOf(check(before)),
    valueOf(combinedEdit([check, metaEdit('web', 'shared-files', '/etc/web')])(before)),
    applied(before, programsUpdate(context, programIds(before), programsOf('c,a,b'))),
  ];
  const others = [
    ['web', 'target-role', 'Stopped'],
    ['web', 'maintenance', 'true'],
    ['web-a', 'is-managed', 'false'],
    ['web-service', 'service-check-timeout', '1min'],
    ['web-service', 'service-check', `${CHECK}other`],
  ] as const;
  for (const after of updates)
    for (const [id, name, value] of others) {
      const other = metaEdit(id, name, value);
      const restored = restoringEdit(objectChanges(before, after))(valueOf(other(after)));
      t.equal(formatXml(valueOf(restored)), formatXml(valueOf(other(before))), `${id} ${name}`);
    }
  t.end();
});

void t.test('the checks follow the address, and any other use refuses the change', async (t) => {
  const respond = () => 'address=192.0.2.1/24\n';
  const nodes = [scriptedNode('haone', respond), scriptedNode('hatwo', respond)] as const;
  const change = (cib: XmlElement, to = '192.0.2.90') =>
    addressUpdate({ nodes, cib }, 'web-address', ['192.0.2.9', to]);
  const cib = setUp('/bin/web --peer 192.0.2.99', { ready: '192.0.2.9:80' });
  const after = applied(cib, await change(cib));
  t.same(
    [
      parameterOf(after, 'web-address', 'ip'),
      metaOf(after, 'web-service', 'service-check'),
      parameterOf(after, 'web-service', 'ready_tcp'),
      programOf(after, 'web-service'),
    ],
    ['192.0.2.90', 'http://192.0.2.90/', '192.0.2.90:80', '/bin/web --peer 192.0.2.99'],
  );
  t.match(errorsOf(await change(cib, '198.51.100.9')), 'is not in a subnet');
  t.match(errorsOf(await change(setUp('/bin/web --bind 192.0.2.9'))), 'crm cluster renumber');
});

void t.test('a readiness check replaces one of another kind, and needs a command', (t) => {
  const cib = setUp('/bin/web', { ready: '80' });
  const after = applied(cib, agentCheckUpdate(cib, 'web-service', 'ready', CHECK));
  t.same(
    ['ready_tcp', 'ready_url'].map((name) => parameterOf(after, 'web-service', name)),
    [undefined, CHECK],
  );
  t.match(errorsOf(agentCheckUpdate(setUp('a'), 'web-service', 'ready', '80')), 'is not a command');
  t.end();
});
