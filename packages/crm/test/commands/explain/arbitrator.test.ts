/** `crm explain quorum` on a node that lacks its peer and the arbitrator's vote. */
import t from 'tap';
import { given, NO_QUORUM } from '../../support/troubled-pair.js';

const quorum = { ...NO_QUORUM, expectedVotes: 3, device: { votes: 1, counted: false } };
const SERVER = {
  heuristics: null,
  host: 'third',
  port: 5403,
  algorithm: 'ffsplit',
  votes: 1,
  counted: false,
};

void t.test(
  'no quorum override is suggested if the arbitrator votes for the other partition',
  async (t) => {
    const arbitrator = { ...SERVER, isConnected: true, trouble: null, word: 'no' };
    const { ask } = await given(t, { hatwo: 'down', quorum, daemon: { arbitrator } });
    const { out } = await ask('explain quorum');
    t.match(out, 'the arbitrator third:5403 is not voting for this partition\n');
    t.notMatch(out, 'crm quorum');
  },
);

void t.test('a quorum override is suggested if the arbitrator is unreachable', async (t) => {
  const arbitrator = { ...SERVER, isConnected: false, trouble: 'refused', word: 'none' };
  const { ask } = await given(t, { hatwo: 'down', quorum, daemon: { arbitrator } });
  const { out } = await ask('explain quorum');
  t.match(out, 'the arbitrator third:5403 is unreachable: refused\n');
  t.match(
    out,
    /make sure that hatwo is off, and accept that .* may be lost; then: crm quorum expected 1\n$/,
  );
});
