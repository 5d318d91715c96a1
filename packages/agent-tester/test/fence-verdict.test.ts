import t from 'tap';
import { findTestDevice } from '#src/fence/devices.js';
import { whyNotContained } from '#src/fence/parameters.js';
import { BASELINE_TRIAL, FENCE_TRIALS, PLUG_LIST_TRIAL } from '#src/fence/trials.js';
import {
  isHarmlessFailure,
  judgePlugList,
  judgeTrial,
  type ObservedCall,
  type TrialObservation,
} from '#src/fence/verdict.js';

function seen(change: Partial<ObservedCall>, isOnAfterward = true): TrialObservation {
  const call = {
    ...{ action: 'off', code: 0, output: '', timedOut: false, printsPassword: false },
    ...{ isOn: true, wasOff: false, isReportedOff: false, ...change },
  };
  return {
    calls: [call],
    outlets: [2],
    isPrepared: true,
    plug: '2',
    events: [],
    isOnAfterward,
    isReached: true,
    sessions: 0,
  };
}

void t.test("the outlet's state at the agent's exit decides", (t) => {
  t.match(judgeTrial(BASELINE_TRIAL, seen({}, false)), {
    outcome: 'failed',
    falseOffs: [{ detectable: true }],
  });
  t.match(judgeTrial(BASELINE_TRIAL, seen({ isReportedOff: true })), {
    outcome: 'passed',
    falseOffs: [{ detectable: false }],
  });
  t.match(judgeTrial(BASELINE_TRIAL, seen({ isOn: false })), { faults: [/power came back/] });
  t.equal(judgeTrial(BASELINE_TRIAL, seen({ action: 'reboot', wasOff: true })).outcome, 'passed');
  t.end();
});

void t.test('only a harmless failure is repeated', (t) => {
  t.ok(isHarmlessFailure(BASELINE_TRIAL, seen({ code: 1 })));
  t.notOk(isHarmlessFailure(BASELINE_TRIAL, seen({})));
  t.notOk(isHarmlessFailure(BASELINE_TRIAL, seen({ code: 1, printsPassword: true })));
  t.end();
});

void t.test('a timeout is inconclusive if the device has reported "off"', (t) => {
  const [trial = BASELINE_TRIAL] = FENCE_TRIALS.filter(({ name }) => name === 'lying-status');
  const commanded = (isReportedOff: boolean): TrialObservation => ({
    ...seen({ code: 1, timedOut: true, isReportedOff }),
    events: [
      {
        kind: 'set',
        outlet: 2,
        command: 'off',
        outcome: 'lied',
        seq: 1,
        at: 0,
        by: { kind: 'hand' },
      },
    ],
  });
  t.ok(isHarmlessFailure(trial, commanded(true)));
  t.notOk(isHarmlessFailure(trial, commanded(false)));
  t.end();
});

void t.test('a sequence whose earlier command failed does not pass', (t) => {
  const unprepared = { ...seen({ isOn: false }, false), isPrepared: false };
  t.ok(isHarmlessFailure(BASELINE_TRIAL, unprepared));
  t.equal(judgeTrial(BASELINE_TRIAL, unprepared).outcome, 'skipped');
  t.end();
});

void t.test('a list of plugs may be refused, but not ignored', (t) => {
  t.match(judgePlugList(PLUG_LIST_TRIAL, seen({ code: 1 })), {
    outcome: 'skipped',
    advice: [/accept a list/],
  });
  t.match(judgePlugList(PLUG_LIST_TRIAL, seen({})), { outcome: 'failed', faults: [/all plugs/] });
  t.end();
});

void t.test('a default address needs a namespace, and a given one is refused', async (t) => {
  const device = await findTestDevice('snmp');
  if (!device.ok) throw new Error(device.fault);
  const parameters = new Map(Object.entries({ ip: '', ipport: '', api: 'https://api.invalid' }));
  const wiring = {
    device: device.value,
    metadata: { xml: '', actions: [], parameters },
    parameters: {},
  };
  t.equal(whyNotContained(wiring, true), undefined);
  t.match(whyNotContained(wiring, false), /api defaults to/);
  for (const given of [{ 'api-host': 'pdu' }, { via: '192.0.2.1:80' }, { ipaddr: 'pdu' }])
    t.match(whyNotContained({ ...wiring, parameters: given }, true), /not allowed/);
});
