/** Tests that the options of `crm setup service` are read back from what its planners have configured. */
import { ok } from '@holdfast/base';
import { composeParameters } from '@holdfast/compose';
import { primitiveObject } from '#src/workloads/common/objects.js';
import { planService, withoutStorage } from '#src/workloads/service/plan.js';
import { programApplication } from '#src/workloads/units/plan.js';
import { parseServiceProgram } from '#src/workloads/units/program.js';
import t from 'tap';
import { differencesAfter } from '../../support/finished-setup.js';
import { cibWith, inspectedProgram, serviceFacts, valueOf } from '../../support/recipe-facts.js';
import { SERVICE } from '#src/workloads/service/workload.js';
import { typedAnswers } from '../../support/recipe-answers.js';

type Answers = Record<string, string>;

const SHOP = valueOf(planService(serviceFacts({}, {}, { answers: { check: '80' } })));

function withoutDisk(options: Answers, directory?: string) {
  const answers = typedAnswers(SERVICE, options);
  const context = { cib: cibWith(), answers, name: 'web', directory };
  const { service = [], user = 'root' } = answers;
  const programs = service.map((each) => inspectedProgram(parseServiceProgram(each, user)));
  const application = programApplication(context, programs);
  return { ...context, application, storage: ok(withoutStorage(valueOf(application))) };
}

void t.test('a unit on a volume', async (t) => {
  const given = {
    ...{ name: 'shop', address: '192.0.2.9', mount: '/srv/shop', check: '80' },
    disk: '/dev/sdb',
    data: 'new',
    service: 'shop.service',
    user: 'root',
  };
  const disk = 'haone=/dev/sdb,hatwo=/dev/sdb';
  const rows: [Answers, object | undefined, string?][] = [
    [{}, {}],
    [{ mount: '/srv//shop/', disk, data: 'hatwo', 'replication-network': '192.0.2.0/24' }, {}],
    [{ disk: '/dev/disk/by-id/link' }, {}, 'same=yes'],
    [{ service: 'store.service' }, {}, 'name=store.service'],
    [{ service: 'store.service' }, { service: 'shop.service' }],
    [{ disk: 'haone=/dev/sdb,hatwo=/dev/sdc' }, { disk }],
    [
      { disk: 'none', check: 'none' },
      { disk, check: '80' },
    ],
    [{ 'replication-network': '192.0.2.2/31' }, { 'replication-network': '192.0.2.1,192.0.2.2' }],
    [
      { address: '192.0.2.90', with: 'db', compose: '/c' },
      { address: '192.0.2.9', with: null, compose: null },
    ],
    [{ name: 'second' }, undefined],
  ];
  for (const [changes, expected, probe = ''] of rows)
    t.strictSame(
      await differencesAfter(SERVICE, SHOP, { ...given, ...changes }, { probe }),
      expected,
      JSON.stringify(changes),
    );
  t.same(
    await differencesAfter(SERVICE, SHOP, { address: '192.0.2.9', mount: '/srv/new' }),
    { mount: '/srv/shop' },
    'without a name, the address identifies the service',
  );
});

void t.test('several programs, with each kind of check', async (t) => {
  for (const check of ['none', '80', 'http://localhost/?a=b', '/bin/check "a b"']) {
    const stored = {
      service: "a@1.service\n/bin/web --title 'a=b c'",
      user: 'web',
      check,
      ready: check,
      disk: 'none',
    };
    const plan = valueOf(
      planService(withoutDisk({ ...stored, name: 'web', address: '2001:db8::9' })),
    );
    t.same(
      await differencesAfter(SERVICE, plan, { ...stored, name: 'web', address: '2001:DB8:0::9' }),
      {},
    );
    const other = {
      name: 'web',
      service: 'a@1.service',
      user: 'root',
      check: '81',
      ready: '81',
      disk: '/dev/sdb',
    };
    t.same(await differencesAfter(SERVICE, plan, other), stored);
  }
});

void t.test('a command or a Compose project beside a volume', async (t) => {
  const common = { name: 'web', with: 'shop-volume', mount: '/srv/shop/apps' };
  const parts = withoutDisk({ ...common, service: '/bin/web' }, common.mount);
  const storage = ok({
    ...valueOf(parts.storage),
    ties: [['colocation', 'web-with-shop-filesystem', 'inf:', 'web', 'shop-filesystem']],
  });
  const compare = (application: typeof parts.application, given: Answers) => {
    const steps = [
      ...SHOP.steps,
      ...valueOf(planService({ ...parts, application, storage })).steps,
    ];
    return differencesAfter(SERVICE, { steps }, { ...common, ...given });
  };
  t.same(await compare(parts.application, { service: '/bin/web' }), {});
  t.same(await compare(parts.application, { with: 'shop', mount: '/srv/shop' }), {
    with: 'shop-filesystem',
    mount: common.mount,
  });

  const stored = {
    engine: 'podman',
    project: 'blog',
    compose: '/opt/c.yaml',
    local: 'a\nb',
  } as const;
  const parameters = composeParameters({
    ...stored,
    files: [stored.compose],
    local: ['a', 'b'],
    volumeDirectory: `${common.mount}/web`,
  });
  const primitive = primitiveObject(parts.cib, {
    id: 'web-service',
    agent: 'ocf:holdfast:compose',
    parameters,
    operations: [],
  });
  const project = ok({ ...valueOf(parts.application), primitives: [primitive] });
  t.same(await compare(project, { ...stored, local: 'b\na' }), {});
  t.same(
    await compare(project, { engine: 'docker', project: 'x', compose: '/x', local: 'a' }),
    stored,
  );
});
