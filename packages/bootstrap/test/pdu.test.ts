/** Tests the setup questions for power supplies on one or two PDUs. */
import { answerSetupUnattended, answersFromFenceDevice } from '@holdfast/bootstrap';
import { pduParameters, pduQuestions, singleOutletRisks } from '#src/pdu.js';
import t from 'tap';

void t.test('one PDU needs three answers, and leaves a reminder', (t) => {
  const answers = { 'fence-address': 'left', 'fence-plug': '1', 'password-file': 'x' };
  const questions = pduQuestions('haone', {}, answers);
  t.same(
    questions.map(({ option }) => option),
    Object.keys(answers),
  );
  t.match(questions[0]?.text, /second power supply/);
  t.match(singleOutletRisks('haone', answers), [/second power supply/]);
  t.same(singleOutletRisks('haone', { 'fence-plug': '1,2' }), []);
  for (const wrong of ['a,', 'a b', 'a,b,c', 'a,A']) t.ok(questions[0]?.check?.(wrong), wrong);
  t.end();
});

void t.test('a joining node inherits both PDUs, but never an outlet', (t) => {
  const known = {
    ...answersFromFenceDevice('fence-pdu', { ip: 'left', community: 'x' }, 'fence-haone'),
    ...answersFromFenceDevice('fence-pdu', { ip: 'right', community: 'y' }, 'fence-haone-supply2'),
  };
  const { answers, missing } = answerSetupUnattended(
    (given) => pduQuestions('hatwo', known, given),
    { 'fence-plug': '2' },
  );
  t.same(
    missing.map(({ option }) => option),
    ['fence-second-plug'],
  );
  t.same(pduParameters('hatwo', { ...answers, 'fence-second-plug': '7' }), [
    { pcmk_host_map: 'hatwo:2', ip: 'left', community: 'x' },
    { pcmk_host_map: 'hatwo:7', ip: 'right', community: 'y' },
  ]);
  t.end();
});

void t.test('another PDU is listed with the login that its device will inherit', (t) => {
  const known = answersFromFenceDevice('fence-pdu', {
    ip: 'left',
    snmp_version: '3',
    family: 'raritan',
  });
  const [, plug, community] = pduQuestions('hatwo', known, { 'fence-address': 'right' });
  t.same(plug?.outletsOf?.parameters, { ip: 'right', snmp_version: '3', community: 'private' });
  t.ok(community?.isSettled);
  t.end();
});
