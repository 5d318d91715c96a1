import t from 'tap';
import { verdictOf } from '#src/dashboard/views/verdict.js';

void t.test('the banner is green only if failover is not in doubt', (t) => {
  const levelOf = (state: string): string => {
    const resources = [{ id: 'shop', top: 'shop', state: 'started', places: [{}] }];
    const facts = {
      quorum: { quorate: true },
      nodes: [],
      problems: [],
      isMaintenance: false,
      resources,
      readiness: { state },
    };
    return verdictOf(facts as unknown as Parameters<typeof verdictOf>[0]).level;
  };
  t.same(['ready', 'unknown', 'not-ready'].map(levelOf), ['ok', 'neutral', 'warning']);
  t.end();
});
