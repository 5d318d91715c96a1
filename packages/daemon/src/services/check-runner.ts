/** Runs one attempt of a service check. */
import {
  type CheckAnswer,
  checkedHostOf,
  type CheckTarget,
  type NetworkCheckTarget,
} from '@holdfast/base';
import { queryService } from '@holdfast/base/network-check';
import { maskCheckResult, runCheckProgram } from '../rehearsal/client-check.ts';

/** `client` is the same check as another node runs it. */
export async function runServiceCheck(
  target: CheckTarget,
  timeoutMs: number,
  client?: NetworkCheckTarget,
): Promise<CheckAnswer> {
  if (target.kind === 'command') return runCheckProgram(target, timeoutMs);
  const clientAddress = client && checkedHostOf(client);
  const answer = await queryService(target, timeoutMs, { clientAddress });
  return target.kind === 'url' ? maskedAnswer(target.url, answer) : answer;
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
