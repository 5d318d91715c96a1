/** Checks for actions that must leave a running service unchanged. */
import { OCF } from '@holdfast/base';
import { callAgent } from '../calls.ts';
import { describeCallEnd } from '../outcomes.ts';
import type { AgentCheck, CheckRun } from '../facts.ts';
import { checkFault, NO_FINDINGS } from '../findings.ts';

/** Returns the check, followed by a monitor that is reported only if the service has changed. */
export function checkUnchanged(
  role: 'started' | 'promoted',
  check: AgentCheck,
): readonly AgentCheck[] {
  const { name, title, judge } = check;
  const itself: AgentCheck = {
    ...check,
    needs: role,
    judge: (run, facts) => {
      const found = judge?.(run, facts) ?? NO_FINDINGS;
      if (found.faults.length > 0 || !hasEndedService(run)) return found;
      facts.role = 'unknown';
      return checkFault(`${title} terminated the service's process: leave it running`);
    },
  };
  const monitor: AgentCheck = {
    ...check,
    name: `${name}-monitor`,
    title: `monitor after ${title}`,
    isQuiet: true,
    needs: role,
    impliedBy: name,
    act: (facts) => callAgent(facts, 'monitor'),
    judge: ({ codes: [code], ends: [end] }, facts) => {
      if (code === (role === 'promoted' ? OCF.promoted : OCF.ok)) return NO_FINDINGS;
      facts.role = 'unknown';
      return checkFault(
        `${title} changed the state of the service (monitor then ${describeCallEnd(end)}): leave the service unchanged`,
      );
    },
  };
  return [itself, monitor];
}

/**
 * Returns true if none of the earlier processes remain. A single surviving process shows that the service is still
 * running, because some services start and stop workers at any time.
 */
function hasEndedService({ observed, processesBefore }: CheckRun): boolean {
  const left = new Set(observed.processes.first.map(({ pid }) => pid));
  return processesBefore.length > 0 && !processesBefore.some(({ pid }) => left.has(pid));
}
