/** Tests the questions of `crm setup vm`, its choice of the guest, and its plan. */
import { checkSetupAnswer } from '@holdfast/bootstrap';
import {
  type GuestDomain,
  guestDefinitionPath,
  parseGuestDomain,
  planGuestLayout,
  replicatedGuestXml,
} from '@holdfast/guest';
import { formatSteps } from '../../support/plan-text.js';
import { findMissingCheckProgram } from '#src/workloads/common/checks.js';
import { findGuestErrors } from '#src/workloads/guest/images.js';
import { type GuestFacts, planGuest } from '#src/workloads/guest/plan.js';
import { chooseSource, type PlacedGuest } from '#src/workloads/guest/source.js';
import t from 'tap';
import { differencesAfter } from '../../support/finished-setup.js';
import { cibWith, errorsOf, MIB, serviceNode, valueOf } from '../../support/recipe-facts.js';
import { scriptedNode } from '../../support/scripted-node.js';
import { GUEST } from '#src/workloads/guest/workload.js';
import { answerUnattended, questionsFor, typedAnswers } from '../../support/recipe-answers.js';

const UUID = '11111111-2222-3333-4444-555555555555';
const IMAGE = { target: 'vda', path: '/till.img', format: 'raw', sizeBytes: 100 * MIB };
const OPTIONS = {
  name: 'till',
  domain: 'till',
  disk: '/dev/sdb',
  check: '192.0.2.20:3389',
  'boot-timeout': '20min',
  'shutdown-timeout': '10min',
};

function domainOn(path: string): GuestDomain {
  return valueOf(
    parseGuestDomain(`<domain type='kvm'><name>till</name><uuid>${UUID}</uuid><memory>65536</memory><devices>
      <disk type='file'><source file='${path}'/><target dev='vda'/></disk><graphics type='vnc' passwd='sesame'/>
    </devices></domain>`),
  );
}

function guestOn(node: string, changes: Partial<PlacedGuest> = {}): PlacedGuest {
  const domain = domainOn(IMAGE.path);
  return {
    node,
    uuid: UUID,
    domain,
    live: domain,
    state: 'shut off',
    isPersistent: true,
    hasManagedSave: false,
    hasSnapshots: false,
    ...changes,
  };
}

function facts(sizeBytes = 1024 * MIB): GuestFacts {
  const nodes = [
    serviceNode('haone', { disk: { sizeBytes } }),
    serviceNode('hatwo', { disk: { sizeBytes } }),
  ] as const;
  return {
    ...{ guest: guestOn('haone'), twin: undefined, images: [IMAGE], stamp: 'now' },
    answers: typedAnswers(GUEST, OPTIONS),
    device: { cib: cibWith(), name: 'till', keepsData: false, nodes },
    hosts: { errors: [], blockers: [] },
    hostTies: [],
  };
}

void t.test('the source is chosen only if it is unambiguous', (t) => {
  const running = { state: 'running' };
  const rows = [
    ['the running copy', running, {}, /^hatwo$/],
    ['the saved copy', { hasManagedSave: true }, {}, /^hatwo$/],
    ['by UUID', running, { domain: UUID }, /^hatwo$/],
    ['both are off', {}, {}, /--copy-from NODE/],
    ['the named node', {}, { copyFrom: 'haone' }, /^haone$/],
    ['the other copy runs', running, { copyFrom: 'haone' }, /may have newer data/],
    ['a different guest', { ...running, uuid: 'other' }, {}, /haone: another guest.*domrename/],
    ['a wrong name', {}, { domain: 'til' }, /known guests: till on haone, till on hatwo/],
  ] as const;
  for (const [why, second, answers, expected] of rows) {
    const source = chooseSource([guestOn('haone'), guestOn('hatwo', second)], {
      domain: 'till',
      ...answers,
    });
    t.match(source.ok ? source.value.guest.node : source.fault, expected, why);
  }
  t.end();
});

void t.test('a guest is refused if a shutdown would lose its definition or a disk', (t) => {
  t.same(findGuestErrors(guestOn('haone')), []);
  t.match(findGuestErrors(guestOn('haone', { isPersistent: false })), [/transient/]);
  t.match(findGuestErrors(guestOn('haone', { live: domainOn('/new.img') })), [
    /other disks \(vda \/new.img\)/,
  ]);
  t.end();
});

void t.test('a guest that clients cannot follow must be accepted', (t) => {
  const given = { ...facts(), localNetworks: ['default is local'] };
  t.match(planGuest(given), { fault: [/default is local; .* --local-network accept/] });
  const answers = { ...given.answers, localNetwork: 'accept' };
  const { steps } = valueOf(planGuest({ ...given, answers }));
  t.match(formatSteps(steps), 'harmless-warnings=guest-local-network');
  t.end();
});

void t.test('the plan has time for a boot and a shutdown, and no password', (t) => {
  const plan = valueOf(planGuest({ ...facts(), twin: guestOn('hatwo') }));
  const text = formatSteps(plan.steps);
  for (const part of [
    'service-check-timeout=1200s',
    'op start timeout=1200s',
    'shutdown_timeout=600s',
    'op stop timeout=660s',
    'allow-migrate=true',
    '--keep-nvram',
  ])
    t.match(text, part);
  t.notMatch(JSON.stringify(plan), /sesame|mkfs/);
  t.end();
});

void t.test('a guest that cannot migrate is moved by a restart', (t) => {
  const plan = valueOf(
    planGuest({ ...facts(), hosts: { errors: [], blockers: ['the CPUs differ'] } }),
  );
  t.match(formatSteps(plan.steps), 'allow-migrate=false');
  t.match(plan.warnings.join('\n'), 'every move will restart till: the CPUs differ');
  t.end();
});

void t.test('the advised size of the disk is sufficient', (t) => {
  for (const sizeBytes of [100 * MIB, 16 * MIB * MIB]) {
    const images = [{ ...IMAGE, sizeBytes }];
    const [, advised] =
      /at least (\d+) MiB/.exec(errorsOf(planGuest({ ...facts(sizeBytes), images }))) ?? [];
    t.ok(Number(advised) * MIB > sizeBytes);
    t.equal(errorsOf(planGuest({ ...facts(Number(advised) * MIB), images })), '');
  }
  t.end();
});

void t.test('an odd name becomes an ID, and unusable settings are rejected', (t) => {
  const { answers } = answerUnattended(GUEST, {
    domain: '7 Büro.example',
    disk: '/dev/sdb',
  });
  t.equal(answers['name'], 'vm-7-Buro-example');
  for (const [option, answer, expected] of [
    ['check', '3389', /would check the host/],
    ['check', '192.0.2.20', /write 192.0.2.20:PORT/],
    ['check', '192.0.2.20/health', /needs a port or a protocol/],
    ['boot-timeout', '0', /expected a duration/],
    ['shutdown-timeout', '25h', /at most a day/],
  ] as const) {
    const question = questionsFor(GUEST, answers).find((each) => each.option === option);
    t.match(question && checkSetupAnswer(question, answer), expected);
  }
  t.end();
});

void t.test('the program of a check must be installed', async (t) => {
  const node = scriptedNode('hatwo', (words) =>
    words.at(-1) === 'ping' ? '' : `missing=${words.at(-1) ?? ''}`,
  );
  for (const check of ['none', 'till.example:80', 'http://till.example/', 'ping -c1 till'])
    t.same(await findMissingCheckProgram(node, { check }), [], check);
  t.match(await findMissingCheckProgram(node, { check: 'till.example' }), [
    /^hatwo: .*not installed: till.example; --check takes/,
  ]);
});

void t.test('the options are read back from the finished setup', async (t) => {
  const plan = valueOf(planGuest(facts()));
  const files = {
    [guestDefinitionPath('till')]: replicatedGuestXml(
      domainOn(IMAGE.path),
      '/dev/drbd0',
      planGuestLayout([IMAGE]),
    ),
  };
  const compare = (changes: Record<string, string>) =>
    differencesAfter(GUEST, plan, { ...OPTIONS, ...changes }, { files });
  for (const domain of ['till', UUID, 'renamed by the setup'])
    t.same(await compare({ domain }), {}, domain);
  t.same(await compare({ name: 'x', 'boot-timeout': '1h', 'shutdown-timeout': '1h' }), {
    name: 'till',
    'boot-timeout': '1200s',
    'shutdown-timeout': '600s',
  });
  t.same(await compare({ domain: 'second' }), { domain: 'till' });
  t.equal(await compare({ domain: 'second', name: 'second' }), undefined);
});
