/** Actions that must leave a running service as it is. */
import { OCF } from '@holdfast/base';
import { callAgent } from '../calls.ts';
import { describeCallEnd } from '../ends.ts';
import type { AgentCheck, AgentCheckRun } from '../facts.ts';
import { checkFault, NO_FINDINGS } from '../findings.ts';

/** The check itself, and a monitor after it, which is reported only where something has changed. */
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
        `${title} changed the service, because monitor then ${describeCallEnd(end)}: leave the service unchanged`,
      );
    },
  };
  return [itself, monitor];
}

/** Some services start and end workers of their own at any time: one that stays is enough. */
function hasEndedService({ observed, processesBefore }: AgentCheckRun): boolean {
  const left = new Set(observed.processes.first.map(({ pid }) => pid));
  return processesBefore.length > 0 && !processesBefore.some(({ pid }) => left.has(pid));
}
