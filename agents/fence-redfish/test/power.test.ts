/** Tests when the agent reports a machine as off. */
import t from 'tap';
import {
  check,
  rejection,
  type Reply,
  RESET,
  ROOT,
  type Script,
  states,
  system,
  SYSTEM,
  WORKING,
} from './scripted-bmc.ts';

const TASK = '/redfish/v1/TaskMonitors/7';
const LOST: Reply = { kind: 'unanswered', text: 'ECONNRESET' };
const REFUSED: Reply = { kind: 'unreachable', text: 'ECONNREFUSED' };
const STARTED: Reply = { status: 202, location: TASK };
const ILO_CONFLICT = rejection(400, 'iLO.2.14.InvalidOperationForSystemState');

void t.test('only the power state Off is reported as off', (t) =>
  check(t, 'status', [
    { why: 'Off', script: states('Off'), code: 2, resets: [] },
    ...['On', 'PoweringOn', 'Paused'].map((why) => ({ why, script: states(why), code: 0 })),
    ...['PoweringOff', 'Unknown', 'off', null].map((state) => ({
      why: `the state ${String(state)}`,
      script: states(state),
      code: 1,
      output: /power state/,
    })),
    {
      why: 'a cached response',
      script: { [SYSTEM]: [{ ...system('Off'), ageSeconds: 30 }] },
      code: 1,
      output: /cache and is 30 s old/,
    },
    {
      why: 'an error status',
      script: { [SYSTEM]: [{ ...system('Off'), status: 500 }] },
      code: 1,
      output: /HTTP 500/,
    },
    {
      why: 'a list',
      script: { [SYSTEM]: [{ json: ['Off'] }] },
      code: 1,
      output: /not a JSON object/,
    },
    {
      why: 'a chassis',
      given: { systems_uri: '/c' },
      script: { '/c': [{ json: { '@odata.type': '#Chassis.v1_8_0.Chassis', PowerState: 'Off' } }] },
      code: 1,
      output: /\/c is not a computer system/,
    },
    {
      why: 'an unreachable BMC',
      script: { [ROOT]: [REFUSED] },
      code: 1,
      output: /no response \(ECONNREFUSED\)/,
      leastMs: 4000,
    },
  ]),
);

void t.test('off succeeds only if the BMC reports Off after the command', (t) =>
  check(t, 'off', [
    { why: 'the usual case', code: 0, resets: ['ForceOff'], requests: 5 },
    {
      why: 'a slow shutdown',
      script: states('On', 'On', 'PoweringOff', 'Off'),
      code: 0,
      requests: 7,
    },
    {
      why: 'a shutdown that hangs',
      script: states('On', 'PoweringOff'),
      code: 1,
      output: /not confirmed off.*PoweringOff/,
    },
    { why: 'an ignored command', script: states('On'), code: 1, output: /the device reports on/ },
    {
      why: 'a BMC that dies',
      script: { [SYSTEM]: [system('On'), REFUSED] },
      code: 1,
      output: /no response/,
    },
    { why: 'a lost response', script: { [RESET]: [LOST] }, code: 0, resets: ['ForceOff'] },
    {
      why: 'a lost command',
      script: { ...states('On', 'On', 'Off'), [RESET]: [LOST, { status: 204 }] },
      code: 0,
      resets: ['ForceOff', 'ForceOff'],
    },
    {
      why: 'a conflict while the machine runs',
      script: { ...states('On'), [RESET]: [{ status: 409 }] },
      code: 1,
      output: /ForceOff was rejected \(HTTP 409\)/,
    },
    {
      why: 'an iLO during a state change',
      script: { ...states('On', 'On', 'Off'), [RESET]: [ILO_CONFLICT, { status: 200 }] },
      code: 0,
      resets: ['ForceOff', 'ForceOff'],
    },
    {
      why: 'a busy iDRAC',
      script: { [RESET]: [rejection(500, 'IDRAC.2.8.SYS518'), { status: 204 }] },
      code: 0,
      resets: ['ForceOff', 'ForceOff'],
    },
    {
      why: 'a restarting web server',
      script: { [ROOT]: [REFUSED, LOST, ...(WORKING[ROOT] ?? [])] },
      code: 0,
    },
    {
      why: 'no graceful fallback',
      script: { [SYSTEM]: [system('On', ['GracefulShutdown'])], [RESET]: [{ status: 400 }] },
      code: 1,
      resets: ['ForceOff'],
    },
  ]),
);

void t.test('an Off that precedes the command is not trusted at once', (t) =>
  check(t, 'off', [
    {
      why: 'the command is sent anyway',
      script: states('Off'),
      code: 0,
      resets: ['ForceOff'],
      leastMs: 3000,
    },
    {
      why: 'an iDRAC that is off',
      script: { ...states('Off'), [RESET]: [{ status: 409 }] },
      code: 0,
      leastMs: 3000,
    },
    {
      why: 'an iLO that is off',
      script: { ...states('Off'), [RESET]: [ILO_CONFLICT] },
      code: 0,
      leastMs: 3000,
    },
    {
      why: 'a stale Off',
      script: states('Off', 'On', 'Off'),
      code: 0,
      resets: ['ForceOff', 'ForceOff'],
    },
    { why: 'a BMC that is starting', script: states(null, 'Off'), code: 0, leastMs: 3000 },
    {
      why: 'an unanswered command',
      script: { ...states('Off'), [RESET]: [LOST] },
      code: 1,
      output: /no response/,
    },
    {
      why: 'a failed command and a stale Off',
      script: { ...states('Off', 'Off', 'Off', 'On'), [RESET]: [{ status: 500 }] },
      code: 1,
      output: /HTTP 500/,
    },
    {
      why: 'a read-only user',
      script: { ...states('Off'), [RESET]: [{ status: 403 }] },
      code: 1,
      output: /allow user admin to switch/,
    },
    {
      why: 'a queued task',
      script: { ...states('Off'), [RESET]: [STARTED], [TASK]: [{ status: 202 }] },
      code: 1,
      output: /task was not seen to finish/,
    },
  ]),
);

void t.test('a task can fail the command, but only the power state confirms it', (t) => {
  const task = (...replies: readonly Reply[]): Script => ({ [RESET]: [STARTED], [TASK]: replies });
  const failed = {
    json: { TaskState: 'Exception', Messages: [{ Message: 'The relay is stuck.' }] },
  };
  return check(t, 'off', [
    { why: 'a finished task', script: task({ status: 204 }), code: 0 },
    {
      why: 'a finished task without effect',
      script: { ...states('On'), ...task({ json: { TaskState: 'Completed' } }) },
      code: 1,
      output: /reports on/,
    },
    { why: 'a task that outlasts the change', script: task({ status: 202 }), code: 0, requests: 7 },
    { why: 'an unreadable task', script: task({ status: 501 }), code: 0 },
    { why: 'a deleted task', script: task({ status: 404 }), code: 0 },
    { why: 'a failed task', script: task(failed), code: 1, output: /task failed.*relay is stuck/ },
    {
      why: 'a task that never runs',
      script: { ...states('On'), ...task({ json: { TaskState: 'Pending' } }) },
      code: 1,
      output: /not seen to finish/,
      resets: ['ForceOff'],
    },
    { why: 'no task', script: { [RESET]: [{ status: 202 }] }, code: 0 },
  ]);
});

void t.test('a reboot switches off, confirms, and switches on', (t) =>
  check(t, 'reboot', [
    {
      why: 'the usual case',
      script: states('On', 'Off', 'Off', 'PoweringOn'),
      code: 0,
      output: /on again/,
      resets: ['ForceOff', 'On'],
    },
    {
      why: 'only ForceOn',
      script: { [SYSTEM]: ['On', 'Off', 'Off', 'On'].map((state) => system(state, ['ForceOn'])) },
      code: 0,
      resets: ['ForceOff', 'ForceOn'],
    },
    { why: 'an unconfirmed off', script: states('On'), code: 1, resets: ['ForceOff'] },
  ]),
);

void t.test('a needless command that is rejected is judged by the power state', async (t) => {
  const rows: readonly (readonly [Reply, number])[] = [
    [rejection(400, 'Base.1.8.ChassisPowerStateOnRequired'), 3000],
    [rejection(400, 'Base.1.8.ActionParameterNotSupported'), 3000],
    [{ status: 405 }, 10_000],
    [{ status: 500 }, 10_000],
    [STARTED, 10_000],
  ];
  for (const [reply, leastMs] of rows) {
    const why = JSON.stringify(reply);
    const script = (...names: string[]): Script => ({
      ...states(...names),
      [RESET]: [reply],
      [TASK]: [{ json: { TaskState: 'Exception' } }],
    });
    await check(t, 'off', [
      { why, script: script('Off'), code: 0, leastMs },
      { why, script: script('Off', 'On'), code: 1 },
      { why, script: script('PoweringOff'), code: 1 },
    ]);
    await check(t, 'on', [
      { why, script: script('On'), code: 0 },
      { why, script: script('Off'), code: 1 },
    ]);
  }
});
