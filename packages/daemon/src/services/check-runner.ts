/** Runs one attempt of a service check. */
import { type CheckAnswer, type CheckTarget, shellLine } from '@holdfast/base';
import { queryService } from '@holdfast/base/network-check';
import { maskCheckResult, runCheckCommand } from '../rehearsal/client-check.ts';

export async function runServiceCheck(
  target: CheckTarget,
  timeoutMs: number,
): Promise<CheckAnswer> {
  if (target.kind === 'tcp') return queryService(target, timeoutMs);
  if (target.kind === 'url') return maskedAnswer(target.url, await queryService(target, timeoutMs));
  const reason = await runCheckCommand(shellLine(...target.command), timeoutMs, target.directory);
  return reason === null ? { result: 'passed' } : { result: 'failed', reason };
}

/** An answer may quote the target of a redirect, which often repeats the URL's path. */
function maskedAnswer({ href }: URL, answer: CheckAnswer): CheckAnswer {
  const { notices } = answer;
  return {
    ...answer,
    ...(answer.result !== 'passed' && { reason: maskCheckResult(href, answer.reason) }),
    ...(notices && {
      notices: notices.map((each) => ({ ...each, message: maskCheckResult(href, each.message) })),
    }),
  };
}
