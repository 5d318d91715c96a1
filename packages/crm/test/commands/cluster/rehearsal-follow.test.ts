import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

const INTERIM = { atMs: 1, isGood: true, text: 'power-cycled haone with pdu', outageMs: 1200 };

void t.test('the command returns before its own host is power-cycled', async (t) => {
  const daemon = await fakeDaemon(t);
  const rehearse = (...options: readonly string[]) => {
    const failure = { ...INTERIM, isGood: false, text: 'the command has not returned in time' };
    daemon.rehearsal = [
      { steps: ['haone has rejoined'], result: null, interim: INTERIM },
      { steps: [], result: failure },
    ];
    return crm(daemon, ['cluster', 'rehearse', '--power-cycle', '--yes', ...options]);
  };
  t.match(await rehearse(), {
    code: 0,
    out: /passed so far: power-cycled haone with pdu\.\nLongest outage: 1\.2s\nThis host is next/,
  });
  const { code, out, err } = await rehearse('--json');
  t.match({ code, err }, { code: 0, err: 'This host is next' });
  t.has(JSON.parse(out), { result: INTERIM, isOwnHostNext: true });
});
