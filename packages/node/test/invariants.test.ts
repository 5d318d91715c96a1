/** Tests that the invariant checks detect a corrupted state. */
import { expectViolations } from '@holdfast/base/test/violations.js';
import { checkNodeInvariants, checkNodeRuntimeInvariants, type NodeMachine } from '@holdfast/node';
import t from 'tap';
import { node, PAIR, powerOff, ring, scenario } from './support/scenario.ts';

/** Returns the survivor of a pair while it is starting the service. */
function takingOver(): NodeMachine {
  const s = scenario('ab', PAIR);
  s.c.slow.add('web start');
  powerOff(s, 'a');
  ring(s, 'b');
  return node(s, 'b').machine;
}

void t.test('the daemon detects a violation within or between the state machines', (t) => {
  expectViolations(t, takingOver, checkNodeRuntimeInvariants, [
    ['assumes quorum only if the vote count grants it', (s) => (s.quorum.isQuorate = false)],
    ['counted for the agreed view', (s) => Object.assign(s.controller.view, { ringSeq: 99 })],
    ['does not wait for all nodes', (s) => (s.quorum.isWaiting = true)],
    ['only the DC runs a transition', (s) => (s.controller.replica.seniority = [])],
  ]);
});

void t.test('the full check detects an operation that only one state machine knows', (t) => {
  expectViolations(t, takingOver, checkNodeInvariants, [
    [
      'waits for every running operation: start of web',
      ({ controller: { local } }) => {
        local.running.clear();
        local.before.clear();
      },
    ],
    [
      'is queued or running: start of web',
      (s) => {
        s.executor.lanes.clear();
      },
    ],
    ['its own call number', (s) => (s.executor.lastCall = 0)],
    [
      'an outdated transition is aborted',
      (s) => (s.controller.scheduling.dirty = 'quorum was lost'),
    ],
    [
      'exactly the actions in flight',
      (s) => Object.assign(s.controller.transitionRunner.phase, { inFlight: new Map() }),
    ],
  ]);
});
