/** The report of a timeout waits briefly for the output of the killed agent. */
import { callId, instant, milliseconds } from '@holdfast/base';
import {
  executor,
  executorDeadline,
  type ExecutorInput,
  type Operation,
  stepExecutor,
} from '@holdfast/executor';
import t from 'tap';
import { every, op, result, web } from './support.ts';

const KILLED: ExecutorInput = {
  kind: 'exited',
  call: callId(1),
  result: result(1, { status: 'error', reason: 'the agent was killed', lastOutput: 'mounting' }),
};

/** Runs an operation until it times out. The returned `send` returns the reports of each later step. */
function timedOut(operation: Operation) {
  const state = executor(milliseconds(1000));
  const send = (input: ExecutorInput, ms: number): readonly string[] =>
    stepExecutor(state, input, instant(ms)).flatMap((effect) =>
      effect.kind === 'report' ? `${effect.result.status}: ${effect.result.reason}` : [],
    );
  send({ kind: 'execute', op: operation }, 0);
  return { state, send, atDeadline: send({ kind: 'tick' }, 20_000) };
}

const TIMEOUT = 'timed-out: Resource agent did not complete within 20s';

void t.test('the reason includes what the agent printed', (t) => {
  const { send, atDeadline } = timedOut(op(web, 'start'));
  t.same(atDeadline, []);
  t.same(send(KILLED, 20_010), [`${TIMEOUT}; last output: mounting`]);
  t.same(send({ kind: 'tick' }, 21_000), []);
  t.end();
});

void t.test('an agent that cannot be killed is reported without its output', (t) => {
  const { state, send } = timedOut(op(web, 'stop'));
  t.equal(executorDeadline(state), 21_000);
  t.same(send({ kind: 'tick' }, 21_000), [TIMEOUT]);
  t.same(send(KILLED, 30_000), []);
  t.end();
});

void t.test('a monitor that was requested again reports only its new result', (t) => {
  const { send } = timedOut(every(web, 1000));
  send({ kind: 'execute', op: every(web, 1000, { userData: 'again' }) }, 20_005);
  t.same(send(KILLED, 20_010), []);
  t.same(send({ kind: 'exited', call: callId(2), result: result(0) }, 20_020), ['done: ']);
  t.end();
});
