/**
 * The check of a TCP port. The kernel completes connections for a frozen server too, so a connection alone shows nothing.
 * The server must also react to it, or be seen to take connections from its accept queue.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { hasErrorCode } from '../errors/text.ts';
import type { CheckAnswer } from '../values/check-answer.ts';
import type { NetworkCheckTarget } from '../values/check-target.ts';
import { answerToError, type CheckAttempt, readExpected } from './attempt.ts';
import { overloadAnswer, type Probe, probeOf, watchQueue } from './queue-probe.ts';

type PortTarget = NetworkCheckTarget & { kind: 'tcp' };

const PASSED: CheckAnswer = { result: 'passed' };

export async function checkPort(target: PortTarget, attempt: CheckAttempt): Promise<CheckAnswer> {
  const { host, port, expected, isConnectionEnough = false } = target;
  const socket = connect({ host, port, signal: attempt.signal, lookup: attempt.lookup });
  const probe = probeOf(socket, host, port);
  const reaction = converse(probe, target, attempt);
  // Progress decides only a check without an expected text. Otherwise, it explains a timeout.
  const queue = watchQueue(probe, expected === undefined ? /moving|taken/ : /taken/);
  try {
    if (isConnectionEnough) {
      queue.stop();
      return await reaction;
    }
    const watch = queue.reached.then(() => (expected === undefined ? PASSED : reaction));
    const answer = await Promise.race([
      watch,
      reaction.catch(async (cause: unknown) => {
        if (mayBeFull(cause) && !attempt.signal.aborted) await once(attempt.signal, 'abort');
        throw cause;
      }),
    ]);
    return (attempt.signal.aborted ? timeoutAnswer(probe, target, attempt) : undefined) ?? answer;
  } catch (cause) {
    const timeout = attempt.signal.aborted ? timeoutAnswer(probe, target, attempt) : undefined;
    return timeout ?? answerToError(cause, attempt);
  } finally {
    queue.stop();
    socket.destroy();
  }
}

/** Closing our side makes a server react, and also wakes one that defers its accept until data arrives. */
async function converse(
  probe: Probe,
  { expected, isConnectionEnough }: PortTarget,
  attempt: CheckAttempt,
): Promise<CheckAnswer> {
  const { socket } = probe;
  await once(socket, 'connect');
  if (expected !== undefined) return readExpected(socket, expected, attempt);
  if (isConnectionEnough === true) return PASSED;
  await new Promise((resolve) => socket.on('readable', resolve).on('error', resolve).end());
  attempt.signal.throwIfAborted();
  return PASSED;
}

/** A full queue drops new connections, and Node.js gives up on each address of a name but the last. */
function mayBeFull(cause: unknown): boolean {
  return (
    cause instanceof AggregateError && cause.errors.some((each) => hasErrorCode(each, 'ETIMEDOUT'))
  );
}

/** Returns undefined if the queue does not explain the timeout. */
function timeoutAnswer(
  { queue, isConnected }: Probe,
  { expected }: PortTarget,
  { within }: CheckAttempt,
): CheckAnswer | undefined {
  if (queue === 'stalled')
    return { result: 'failed', reason: `the server accepted no waiting connection ${within}` };
  if (queue === 'moving') return overloadAnswer(within);
  return queue === 'unseen' && isConnected && expected === undefined
    ? { result: 'unknown', reason: `the port is open, but the server did not react ${within}` }
    : undefined;
}
