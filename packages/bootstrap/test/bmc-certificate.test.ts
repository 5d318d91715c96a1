/** Tests the setup questions for a Redfish BMC. */
import {
  answerSetupUnattended,
  answersFromFenceDevice,
  checkSetupAnswer,
  fenceKindNamed,
  joiningNodeQuestions,
  type SetupAnswers,
} from '@holdfast/bootstrap';
import t from 'tap';

void t.test(
  'a joining host reuses the CA file of a Redfish BMC, but no other certificate setting',
  (t) => {
    const questionsAfter = (trust: Readonly<Record<string, string>>) => (given: SetupAnswers) => {
      const known = answersFromFenceDevice('fence-redfish', { username: 'admin', ...trust });
      return joiningNodeQuestions([], 'hatwo', { addresses: ['192.0.2.1'], known }, given);
    };
    const given = { address: '127.0.0.2', 'fence-address': 'bmc2.example', 'password-file': 'tea' };
    const fingerprint = 'AB:'.repeat(31) + 'AB';
    for (const trust of [{ ssl_fingerprint: fingerprint }, { ssl_insecure: 'true' }])
      t.match(answerSetupUnattended(questionsAfter(trust), given).missing, [
        { option: 'fence-certificate' },
      ]);
    const { answers } = answerSetupUnattended(
      questionsAfter({ ssl_ca_file: '/etc/ca.pem' }),
      given,
    );
    const login = {
      pcmk_host_list: 'hatwo',
      ip: 'bmc2.example',
      username: 'admin',
      password: 'tea',
    };
    const rows = [
      [{}, { ssl_ca_file: '/etc/ca.pem' }],
      [{ 'fence-certificate': fingerprint }, { ssl_fingerprint: fingerprint }],
      [{ 'fence-certificate': 'insecure' }, { ssl_insecure: 'true' }],
    ] as const;
    for (const [answer, trust] of rows) {
      const device = fenceKindNamed(answers['fence'])?.devices('hatwo', {
        ...answers,
        ...answer,
      })[0];
      t.strictSame(device, {
        id: 'fence-hatwo',
        agent: 'fence-redfish',
        parameters: { ...login, ...trust },
      });
    }
    const fault = (option: string, answer: string): string | undefined => {
      const question = questionsAfter({})(answers).find((each) => each.option === option);
      return question && checkSetupAnswer(question, answer);
    };
    t.match(fault('fence-certificate', 'ca.pem'), /absolute path of a CA file/);
    t.match(fault('fence-address', 'https://bmc2.example'), /without https:/);
    t.match(fault('fence-address', 'bmc2.example:443'), /or a port/);
    t.equal(fault('fence-address', '2001:db8::2'), undefined);
    t.end();
  },
);
