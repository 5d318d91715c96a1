import { BUILT_IN_FENCE_AGENTS, fenceAgentFacts } from '@holdfast/base';
import t from 'tap';

void t.test('every built-in fence agent is known under both of its names', (t) => {
  for (const agent of BUILT_IN_FENCE_AGENTS) {
    const executable = agent.replace('-', '_holdfast_').replaceAll('-', '_');
    t.not(fenceAgentFacts(agent).kind, 'unknown', agent);
    t.equal(fenceAgentFacts(executable), fenceAgentFacts(agent), executable);
  }
  t.end();
});

void t.test('a similar name does not get the trust of a known agent', (t) => {
  t.same(fenceAgentFacts('external/kdumpcheck'), { kind: 'passive' });
  t.same(fenceAgentFacts('fence_ilo4_ssh'), { kind: 'bmc' });
  for (const agent of ['watchdog', 'fence_sbd2'])
    t.same(fenceAgentFacts(agent), { kind: 'unknown' });
  t.end();
});
