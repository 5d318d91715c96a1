/** Tests the plans, the refusals and the updates of `--hot-standby` and of several addresses. */
import { ok } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import { setCibClusterProperty, type XmlElement } from '@holdfast/cib';
import { cibSectionElements, everyResourceElement, parentResource } from '@holdfast/crm-language';
import { readClusterFromXml } from '@holdfast/crm-status';
import { verifyCibWithFencing } from '@holdfast/fencing';
import { hotStandbys } from '@holdfast/status';
import { placedResourceId } from '#src/core/cib/resource-names.js';
import { compareSetup } from '#src/recipes/differences.js';
import { answersOf, withAnyAnswers } from '#src/recipes/option-texts.js';
import { objectChanges, restoringEdit } from '#src/recipes/previous-settings.js';
import { resumptionIndex } from '#src/recipes/steps.js';
import { addressesUpdate, configuredAddresses } from '#src/workloads/common/address-list.js';
import { moveResource } from '#src/workloads/common/object-edits.js';
import { formatObject } from '#src/workloads/common/objects.js';
import { combinedEdit } from '#src/workloads/common/override.js';
import { configuredObjects } from '#src/workloads/common/plan.js';
import { metaOf } from '#src/workloads/common/setting.js';
import { metaEdit } from '#src/workloads/common/setting-updates.js';
import { idOf } from '#src/workloads/common/setups.js';
import { findCompanionResource } from '#src/workloads/service/companion.js';
import { findListenerErrors } from '#src/workloads/service/hot-standby/hosts.js';
import { localCheck, withLocalCheck } from '#src/workloads/service/hot-standby/rules.js';
import { cloningEdit, groupingEdit } from '#src/workloads/service/hot-standby/update.js';
import { planService, withoutStorage } from '#src/workloads/service/plan.js';
import { SERVICE } from '#src/workloads/service/workload.js';
import { programApplication } from '#src/workloads/units/plan.js';
import { parseServiceProgram } from '#src/workloads/units/program.js';
import t from 'tap';
import { configuredBy, differencesAfter } from '../../support/finished-setup.js';
import { optionErrors, typedAnswers } from '../../support/recipe-answers.js';
import { cibWith, errorsOf, inspectedProgram, valueOf } from '../../support/recipe-facts.js';
import { scriptedNode } from '../../support/scripted-node.js';

const PLAIN = { name: 'web', service: 'nginx.service', address: '192.0.2.9', check: '80' };
const HOT = { ...PLAIN, 'hot-standby': 'yes' };
const SEVERAL = '192.0.2.9,2001:db8::9';

const pairWith = (output: string) =>
  [scriptedNode('haone', () => output), scriptedNode('hatwo', () => output)] as const;
const nodes = pairWith('address=192.0.2.1/24\naddress=2001:db8::1/64\n');

function planOf(options: SetupAnswers, cib = cibWith()) {
  const typed = typedAnswers(SERVICE, options);
  const answers = typed.hotStandby === 'yes' ? withLocalCheck(typed) : typed;
  const context = { cib, answers, name: 'web', directory: undefined };
  const programs = (answers.service ?? []).map((each) =>
    inspectedProgram(parseServiceProgram(each, 'root')),
  );
  const application = programApplication(context, programs);
  return planService({
    ...context,
    application,
    storage: ok(withoutStorage(valueOf(application))),
  });
}

const setUp = (options: SetupAnswers): XmlElement => configuredBy(valueOf(planOf(options)));

/** Lists each resource with its parent, and each constraint with its resources. */
function outline(cib: XmlElement): readonly string[] {
  const parentOf = (each: XmlElement): string =>
    parentResource(cib, idOf(each))?.attributes['id'] ?? 'top';
  return [
    ...everyResourceElement(cib).map((each) => `${idOf(each)} in ${parentOf(each)}`),
    ...cibSectionElements(cib, 'constraints').map((each) => Object.values(each.attributes).join()),
  ].sort();
}

void t.test('the programs are cloned, and the addresses follow an instance', (t) => {
  const options = {
    ...HOT,
    address: SEVERAL,
    check: 'http://192.0.2.9/',
    'hot-standby-limit': '1s',
  };
  const plan = valueOf(planOf(options));
  const texts = configuredObjects(plan).map(formatObject);
  t.match(texts[0], 'service-check=http://127.0.0.1/');
  t.same(
    texts.filter((each) => !each.startsWith('primitive')),
    [
      'group web-programs web-service',
      'group web-addresses web-address web-address-2 meta ordered=false',
      'clone web-clone web-programs meta hot-standby=true hot-standby-limit=1s',
      'colocation web-address-with-clone inf: web-addresses web-clone',
      'order web-address-leaves-first Optional: web-addresses:stop web-clone:stop symmetrical=false',
    ],
  );
  t.match(plan.warnings, ['both nodes may briefly hold them']);
  const cib = configuredBy(plan);
  const cluster = readClusterFromXml(cib, 0);
  t.match(hotStandbys(cluster), [{ limitMs: 1000, addresses: { length: 2 } }]);
  t.equal(placedResourceId(cib, 'web'), 'web-addresses');
  t.equal(placedResourceId(setUp(HOT), 'web'), 'web-address');
  for (const id of ['web', 'web-address-2', 'web-addresses', 'web-service', 'web-clone'])
    t.match(findCompanionResource(cluster, id), { fault: 'nothing may depend on it' }, id);
  t.end();
});

void t.test('a check of a floating address becomes one of the node itself', (t) => {
  const rows = [
    ['http://192.0.2.9:8080/a#expect=192.0.2.9', 'http://127.0.0.1:8080/a#expect=192.0.2.9'],
    ['192.0.2.9:25', '127.0.0.1:25'],
    ['https://[2001:DB8:0::9]/', 'https://[::1]/'],
    ['dns://192.0.2.9/a.example', 'dns://127.0.0.1/a.example'],
    ['80', '80'],
    ['http://192.0.2.90/', 'http://192.0.2.90/'],
  ] as const;
  for (const [check, local] of rows) t.equal(localCheck(check, SEVERAL.split(',')), local);
  t.end();
});

void t.test('a service that cannot run twice, or be checked locally, is refused', (t) => {
  const options = [
    [{ disk: '/dev/sdb' }, 'only one of them can mount'],
    [{ mount: '/srv/a' }, 'only one of them can mount'],
    [{ with: 'db' }, 'cannot follow another resource'],
    [{ 'hot-standby-limit': '5' }, 'with its unit'],
    [{ 'hot-standby-limit': '10ms' }, 'at least 100ms'],
    [{ address: '192.0.2.9,192.0.2.9' }, 'listed twice'],
  ] as const;
  for (const [more, error] of options) t.match(optionErrors(SERVICE, { ...HOT, ...more }), [error]);
  const plans = [
    [{ service: 'nginx.service\nreport.timer' }, 'would run its job on both nodes'],
    [{ check: 'none' }, 'such as --check http://localhost/'],
    [{ check: 'http://shop.example/' }, 'contacts shop.example; use localhost'],
    [{ check: '/bin/probe 192.0.2.9' }, 'contacts 192.0.2.9; use localhost'],
    [{ 'hot-standby': 'no', 'hot-standby-limit': '1s' }, 'applies only to a hot standby'],
  ] as const;
  for (const [more, error] of plans) t.match(errorsOf(planOf({ ...HOT, ...more })), error);
  t.match(errorsOf(planOf(HOT, setUp({ ...PLAIN, service: 'b.service' }))), 'already contains');
  t.end();
});

void t.test('a program must also listen where the standby can reach it', async (t) => {
  const instance = { name: 'web', check: 'http://127.0.0.1:81/', addresses: ['192.0.2.9'] };
  const errorsWith = (...hosts: string[]) =>
    findListenerErrors(pairWith(hosts.map((each) => `host=${each}\n`).join('')), instance);
  t.match(await errorsWith('192.0.2.9'), ['HAProxy: bind 127.0.0.1:81']);
  for (const hosts of [[], ['*'], ['0.0.0.0'], ['192.0.2.9', '127.0.0.1']])
    t.same(await errorsWith(...hosts), []);
  const steps = [
    { kind: 'configure', objects: [] },
    { kind: 'listeners', name: 'web' },
  ] as const;
  t.equal(resumptionIndex(steps, 2), 0, 'a resumed setup clears the failures again');
});

void t.test('the options are read back', async (t) => {
  const options = { ...HOT, address: SEVERAL, check: 'http://192.0.2.9/' };
  const differences = (more: SetupAnswers) =>
    differencesAfter(SERVICE, valueOf(planOf(options)), { ...options, ...more });
  t.same(
    await differences({ address: '2001:db8:0::9,192.0.2.9', 'hot-standby-limit': '500ms' }),
    {},
  );
  t.same(await differences({ 'hot-standby-limit': '1s' }), { 'hot-standby-limit': '500ms' });
  t.same(await differences({ address: '192.0.2.9' }), { address: SEVERAL });
  t.has(await differences({ 'hot-standby': 'no' }), { 'hot-standby': 'yes' });
});

void t.test('a converted service equals a new one, and the conversion can be rolled back', (t) => {
  for (const address of [PLAIN.address, SEVERAL]) {
    const [plain, hot] = [setUp({ ...PLAIN, address }), setUp({ ...HOT, address })];
    const rows = [
      [plain, cloningEdit, hot],
      [hot, groupingEdit, plain],
    ] as const;
    for (const [before, edit, wanted] of rows) {
      const after = valueOf(edit('web')(before));
      t.same(outline(after), outline(wanted));
      const restore = restoringEdit(objectChanges(before, after));
      t.same(outline(valueOf(restore(after))), outline(before));
      const [now, earlier] = before === plain ? ['web-clone', 'web'] : ['web', 'web-clone'];
      const stopped = valueOf(metaEdit(now, 'target-role', 'Stopped')(after));
      t.equal(metaOf(valueOf(restore(stopped)), earlier, 'target-role'), 'Stopped');
    }
  }
  t.end();
});

void t.test('a conversion is refused while something depends on the service', async (t) => {
  const objects = [
    ['primitive', 'app', 'systemd:app'],
    ['colocation', 'app-with-web', 'inf:', 'app', 'web'],
  ];
  const cib = configuredBy({ steps: [{ kind: 'configure', objects }] }, setUp(PLAIN));
  const recipe = withAnyAnswers(SERVICE);
  const given = answersOf(recipe, { name: 'web', 'hot-standby': 'yes' });
  const setup = await recipe.readSetup({ nodes, cib, answers: given, given });
  const [difference] = setup === undefined ? [] : valueOf(await compareSetup(recipe, setup, given));
  t.match(await difference?.update?.(), { fault: ['app depends on web'] });
});

void t.test('a conversion is refused if the group has a member that may have data', async (t) => {
  for (const agent of ['ocf:heartbeat:Filesystem', 'systemd:srv.mount', 'ocf:heartbeat:pgsql']) {
    const objects = [['primitive', 'web-data', agent]];
    const added = configuredBy({ steps: [{ kind: 'configure', objects }] }, setUp(PLAIN));
    const cib = valueOf(moveResource('web-data', { group: 'web', before: () => true })(added));
    const recipe = withAnyAnswers(SERVICE);
    const given = answersOf(recipe, { name: 'web', 'hot-standby': 'yes' });
    const setup = await recipe.readSetup({ nodes, cib, answers: given, given });
    const differences =
      setup === undefined ? [] : valueOf(await compareSetup(recipe, setup, given));
    t.match(
      await differences[0]?.update?.(),
      { fault: ['web-data would run on both nodes'] },
      agent,
    );
  }
});

void t.test('only addresses that take nothing along belong to a hot standby', (t) => {
  const addressesWith = (...constraint: string[]) => {
    const objects = [
      ['primitive', 'ip', 'ocf:holdfast:address', 'params', 'ip=192.0.2.50'],
      ['primitive', 'db', 'systemd:mariadb'],
      ['group', 'shop', 'ip', 'db'],
      constraint,
    ];
    const cib = configuredBy({ steps: [{ kind: 'configure', objects }] }, setUp(HOT));
    return hotStandbys(readClusterFromXml(cib, 0))[0]?.addresses.map(({ xmlId }) => xmlId);
  };
  t.same(addressesWith('order', 'o', 'Mandatory:', 'web-clone', 'shop'), ['web-address']);
  t.same(addressesWith('colocation', 'c', 'inf:', 'shop', 'web-clone'), ['web-address']);
  t.same(addressesWith('colocation', 'c', 'inf:', 'shop', 'web-address'), []);
  t.end();
});

void t.test('an update adds and removes addresses, and keeps the others', async (t) => {
  const change = async (cib: XmlElement, list: string) =>
    combinedEdit(valueOf(await addressesUpdate({ nodes, cib }, 'web', list.split(','))).edits)(cib);
  for (const options of [PLAIN, HOT]) {
    const more = valueOf(await change(setUp(options), SEVERAL));
    t.same(outline(more), outline(setUp({ ...options, address: SEVERAL })));
    const fewer = valueOf(await change(more, '2001:db8::9'));
    t.same(configuredAddresses(fewer, 'web'), [{ id: 'web-address-2', ip: '2001:db8::9' }]);
  }
  const checked = setUp({ ...PLAIN, address: SEVERAL, check: '192.0.2.9:80' });
  t.match(await change(checked, '2001:db8::9'), { fault: 'service-check of web-service contains' });
});

void t.test('a cluster without fencing accepts only hot standbys and addresses', (t) => {
  const unfenced = (cib: XmlElement): XmlElement =>
    setCibClusterProperty(
      setCibClusterProperty(cib, 'stonith-enabled', 'false'),
      'hot-standby-only',
      'true',
    );
  const faultsOf = (cib: XmlElement) =>
    verifyCibWithFencing(unfenced(cib)).map(({ element, what }) => `${element} ${what}`);
  t.same(faultsOf(setUp({ ...HOT, address: SEVERAL })), []);
  t.match(faultsOf(setUp(PLAIN)), [/^web-service needs fencing.*crm cluster init fence/]);
  const objects = [
    ['primitive', 'disk', 'ocf:heartbeat:Filesystem'],
    ['clone', 'disks', 'disk', 'meta', 'hot-standby=true'],
  ];
  t.match(
    faultsOf(configuredBy({ steps: [{ kind: 'configure', objects }] })).join(),
    'disk needs fencing',
  );
  const clonedFaults = (agent: string, ...meta: string[]) => {
    const clone = ['clone', 'dbs', 'db', 'meta', 'hot-standby=true', ...meta];
    return faultsOf(
      configuredBy({
        steps: [{ kind: 'configure', objects: [['primitive', 'db', ...agent.split(' ')], clone] }],
      }),
    );
  };
  for (const agent of [
    'systemd:mariadb',
    'ocf:holdfast:vm',
    'ocf:holdfast:service params command=mysqld',
  ])
    t.match(clonedFaults(agent).join(), 'db needs fencing', agent);
  t.same(clonedFaults('systemd:redis', 'harmless-warnings=local-data'), []);
  t.match(clonedFaults('systemd:redis', 'harmless-warnings=no-local-data').join(), 'needs fencing');
  const enabled = setCibClusterProperty(unfenced(setUp(HOT)), 'stonith-enabled', 'true');
  t.match(
    verifyCibWithFencing(enabled).find(({ attribute }) => attribute === 'hot-standby-only'),
    { severity: 'error', what: 'crm cluster init fence' },
    'fencing is not enabled without wait_for_all',
  );
  const cluster = readClusterFromXml(unfenced(setUp(HOT)), 0);
  t.equal(cluster.byId.get('web-address')?.multipleActive, 'stop_unexpected');
  t.end();
});
