/** Tests `crm setup service` without a disk, with several units, and beside another resource. */
import { ok } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import { parseXml } from '@holdfast/cib';
import { formatSteps } from '../../support/plan-text.js';
import { findCompanion } from '#src/workloads/service/companion.js';
import { planService, withoutStorage } from '#src/workloads/service/plan.js';
import { type InspectedProgram, programApplication } from '#src/workloads/units/plan.js';
import t from 'tap';
import { cibText, type ClusterState } from '../../support/recipe-cluster.js';
import {
  cibWith,
  errorsOf,
  inspectedProgram,
  type NodeChanges,
  valueOf,
} from '../../support/recipe-facts.js';
import { answerUnattended, optionErrors } from '../../support/recipe-answers.js';
import { SERVICE } from '#src/workloads/service/workload.js';

const answers = { name: 'web', address: ['192.0.2.9'], check: '80' };
const CONTEXT = { cib: cibWith(), answers, name: 'web', directory: undefined };

const unit = (name: string, haone: NodeChanges = {}): InspectedProgram =>
  inspectedProgram({ kind: 'unit', unit: `${name}.service` }, haone);

void t.test('units start in the given order, and only the last one has the check', (t) => {
  const running = { program: { isActive: true, owner: '7:7' } };
  const application = programApplication(
    CONTEXT,
    ['php8.2-fpm', 'address', 'nginx'].map((name) => unit(name, running)),
  );
  const plan = valueOf(
    planService({ ...CONTEXT, application, storage: ok(withoutStorage(valueOf(application))) }),
  );
  t.same(plan.started, ['web-address', 'web-php8-2-fpm', 'web-service-2', 'web-service']);
  const text = formatSteps(plan.steps);
  t.match(text, /stop nginx[^]*stop php8.2-fpm/);
  t.match(text.split('service-check=80'), { 0: /systemd:nginx/, length: 2 });
  t.notMatch(text, 'drbd');
  t.match(plan.summary.join(), 'files are not replicated');
  t.end();
});

void t.test('units that the cluster could not control are refused', (t) => {
  const errors = (launch: string, next = 'b'): string =>
    errorsOf(programApplication(CONTEXT, [unit('a', { launch }), unit(next)]));
  t.match(errors('text=/usr/bin/docker compose up -d'), /^a.service starts .* --compose FILE/);
  t.match(errors('SourcePath=/x/a.container\nWantedBy=default.target'), 'remove the [Install]');
  t.equal(errors('SourcePath=/x/a.container'), '');
  t.equal(errors('SourcePath=/etc/init.d/a\nWantedBy=default.target'), '');
  t.match(errors('Requires=basic.target b.service'), 'put --service b.service before it');
  t.match(errors('', 'a'), 'a.service is listed twice');
  t.end();
});

void t.test('a slow stop causes a warning', (t) => {
  const slow = unit('a', { program: { stopSeconds: 900 } });
  t.match(valueOf(programApplication(CONTEXT, [slow])).warnings.join(), 'waits up to 900 s');
  t.end();
});

void t.test('a disk is optional unless another option implies it', (t) => {
  const outcome = (given: SetupAnswers) => answerUnattended(SERVICE, given);
  const nginx = { address: '192.0.2.9', service: 'nginx.service\nb.service' };
  t.match(outcome(nginx), { missing: [], answers: { disk: 'none', name: 'nginx' } });
  for (const option of ['mount', 'data', 'copy-from', 'replication-network'])
    t.equal(outcome({ ...nginx, [option]: 'x' }).missing[0]?.option, 'disk', option);
  t.match(outcome({ with: 'db', mount: '/srv/x', compose: '/opt/shop/compose.yaml' }), {
    missing: [],
    answers: { name: 'shop' },
  });
  t.end();
});

void t.test('options that would be ignored are refused', (t) => {
  const rows: readonly (readonly [SetupAnswers, RegExp])[] = [
    [{ disk: 'none', mount: '/srv/x' }, /^--mount .* needs a disk/],
    [{ with: 'db', disk: '/dev/sdb' }, /^--disk .* creates no volume/],
    [{ compose: '/x/c.yaml', service: 'a.service' }, /^--service .* does not apply/],
    [{ project: 'cache' }, /^--project .* needs --compose/],
    [{ data: 'haone', 'copy-from': 'haone' }, /only with --data new/],
    [{ service: 'a.service\na | b' }, /without a shell/],
  ];
  for (const [given, error] of rows) t.match(optionErrors(SERVICE, given), [error]);
  t.end();
});

void t.test('--with follows the promoted instance of a running database', (t) => {
  const find = (given: SetupAnswers, state: ClusterState = {}) =>
    findCompanion({ cib: valueOf(parseXml(cibText(state))), answers: { name: 'app', ...given } });
  for (const id of ['db', 'db-clone']) {
    const { node, ties } = valueOf(find({ with: id }, { promoted: 'hatwo' }));
    t.equal(node, 'hatwo');
    t.same(
      ties.map((each) => each.slice(2).join(' ')),
      ['inf: app db-clone:Promoted', 'Mandatory: db-clone:promote app:start'],
    );
  }
  t.match(find({ with: 'pdu' }), { fault: /no such service; the cluster has: db-clone$/ });
  t.match(find({ with: 'db' }, { promoted: '' }), { fault: /db-clone is not promoted/ });
  t.match(find({ with: 'db', mount: '/srv/x' }), { fault: /db has no filesystem/ });
  t.end();
});
