import {
  answerSetupUnattended,
  answersFromFenceDevice,
  checkSetupAnswer,
  fenceKindNamed,
  type SetupAnswers,
  type SetupQuestion,
} from '@holdfast/bootstrap';
import t from 'tap';

function questionsOf(answers: SetupAnswers, known: SetupAnswers = {}): readonly SetupQuestion[] {
  return fenceKindNamed(answers['fence'])?.questions('haone', known, answers) ?? [];
}

function setUp(
  given: SetupAnswers,
  known?: SetupAnswers,
): { missing: string[]; parameters: SetupAnswers; known: SetupAnswers } {
  const { answers, missing } = answerSetupUnattended((each) => questionsOf(each, known), given);
  const [device] = fenceKindNamed(given['fence'])?.devices('haone', answers) ?? [];
  const { agent = '', parameters = {} } = device ?? {};
  const options = missing.map(({ option }) => option);
  return { missing: options, parameters, known: answersFromFenceDevice(agent, parameters) };
}

const LIBVIRT = { fence: 'libvirt', 'fence-address': '[2001:db8::1]:2222' };

void t.test('libvirt uses a key unless a password is given', (t) => {
  t.has(setUp(LIBVIRT), {
    missing: [],
    parameters: {
      ip: '2001:db8::1',
      ipport: '2222',
      plug: 'haone',
      identity_file: '/root/.ssh/fence',
    },
  });
  const { parameters, known } = setUp({ ...LIBVIRT, 'password-file': 'tea' });
  t.same([parameters['password'], parameters['identity_file']], ['tea', undefined]);
  t.same(setUp({ fence: 'libvirt' }, known).missing, ['password-file']);
  t.end();
});

void t.test('the next node inherits the settings of its own kind, but not the machine', (t) => {
  const first = setUp({
    ...LIBVIRT,
    'fence-user': 'anna',
    'fence-identity': '/k',
    'fence-plug': 'a',
  });
  t.same(setUp({ fence: 'libvirt' }, first.known).parameters, {
    ...first.parameters,
    plug: 'haone',
  });
  t.same(setUp({ fence: 'vmware' }, first.known).missing, [
    'fence-address',
    'fence-user',
    'password-file',
  ]);
  const { known } = setUp({ ...LIBVIRT, fence: 'proxmox', 'fence-certificate': 'insecure' });
  t.equal(setUp({ fence: 'proxmox' }, known).missing[0], 'fence-address');
  t.has(setUp({ ...LIBVIRT, fence: 'proxmox' }, known), {
    missing: ['fence-plug', 'password-file'],
    parameters: { ip: '[2001:db8::1]', ipport: '2222', ssl_insecure: '1' },
  });
  t.end();
});

void t.test("another node's machine is rejected on the same hypervisor only", (t) => {
  const { known } = setUp(LIBVIRT);
  const errorFor = (given: SetupAnswers): string | undefined =>
    questionsOf({ fence: 'libvirt', ...given }, known)[1]?.check?.('haone');
  t.match(errorFor({}), /another node/);
  t.equal(errorFor({ 'fence-address': 'kvm2' }), undefined);
  t.end();
});

void t.test('answers that the agent would misread are rejected', (t) => {
  const rows = [
    ['libvirt', 'fence-plug', 'shop one', /UUID/],
    ['libvirt', 'fence-plug', '3', /UUID/],
    ['libvirt', 'fence-identity', '/root/.ssh/fence.pub', /private key/],
    ['libvirt', 'fence-address', 'anna@kvm', /without a user/],
    ['proxmox', 'fence-address', 'https://pve:8006', /HOST:PORT/],
    ['proxmox', 'fence-address', 'pve:80060', /HOST:PORT/],
    ['proxmox', 'fence-plug', 'haone', /numeric ID/],
    ['proxmox', 'fence-user', 'root', /realm/],
    ['proxmox', 'fence-user', 'root@pam!token', /API token/],
    ['vmware', 'fence-plug', 'a,b', /list of machines/],
    ['vmware', 'fence-certificate', '/ca.pem', /trust store/],
  ] as const;
  for (const [fence, option, answer, error] of rows) {
    const question = questionsOf({ fence }).find((each) => each.option === option);
    t.match(question && checkSetupAnswer(question, answer), error, answer);
  }
  t.end();
});
