/** Remembers a server's announced maintenance from one monitor to the next, each of which may be a new process. */
import type { TimedAgentContext } from '@holdfast/agent';
import {
  type CheckAnswer,
  type CheckPostponement,
  postponementAfter,
  resourceFileName,
} from '@holdfast/base';

/** Returns true if the failure must not be reported yet. Only a pass renews the limit. */
export async function followPostponement(
  { files, stateFolder, resource, monotonicNow }: TimedAgentContext & { readonly resource: string },
  answer: CheckAnswer,
): Promise<boolean> {
  if (answer.result === 'unknown') return false;
  const path = `${stateFolder}/service-${resourceFileName(resource, 'service-.postponed.new')}.postponed`;
  const text = await files.read(path);
  if (answer.result === 'passed') {
    if (text !== undefined) await files.remove(path);
    return false;
  }
  const now = monotonicNow();
  const next = postponementAfter(parsePostponement(text), answer, now);
  if (next === undefined) return false;
  await files.write(path, `${next.since} ${next.announced} ${next.until}\n`);
  return now < next.until;
}

function parsePostponement(text = ''): CheckPostponement | undefined {
  const [since = NaN, announced = NaN, until = NaN] = text.split(' ').map(Number);
  return Number.isNaN(since + announced + until) ? undefined : { since, announced, until };
}
