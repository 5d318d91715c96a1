/** Opens the stored data of every format: from recordings, and as the latest release has just written it. */
import t from 'tap';
import { testRecordedState } from './cases/recordings.ts';
import { testSetups } from './cases/setups.ts';
import { runCases } from './cases/table.ts';
import { ask } from './pair.ts';

const OPTIONS = { timeout: 900_000 };

// The gate checks the recordings of the latest release.
for (const version of ['0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0'])
  void t.test(`${version}: recorded state`, OPTIONS, async (t) => {
    const pair = await testRecordedState(t, version);
    if (version > '0.3.0') return;
    const { result } = await ask(pair, 'haone', 'fence.history');
    const entries = [{ state: 'done' }, { lastDevice: 'power' }, { isConfirmedByHand: true }];
    t.match(result, { entries }, 'the history has the fields of the current format');
  });

void t.test('0.5.0: recorded setups', OPTIONS, (t) => testSetups(t, '0.5.0'));

runCases('state');
