import t from 'tap';
import { verdictOf } from '#src/dashboard/views/verdict.js';

void t.test('the banner is green only if failover is not in doubt', (t) => {
  const levelOf = (state: string, isCurrent = true): string => {
    const resources = [{ id: 'shop', top: 'shop', state: 'started', places: [{}] }];
    const facts = {
      quorum: { quorate: true },
      nodes: [],
      problems: [],
      isMaintenance: false,
      resources,
      readiness: { state, isCurrent },
    };
    return verdictOf(facts as unknown as Parameters<typeof verdictOf>[0]).level;
  };
  t.same(
    ['ready', 'unknown', 'not-ready'].map((state) => levelOf(state)),
    ['ok', 'neutral', 'warning'],
  );
  t.equal(levelOf('unknown', false), 'neutral', 'a forecast in progress');
  t.end();
});
