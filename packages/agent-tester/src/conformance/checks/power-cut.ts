/**
 * Checks for a node that restarts after a power cut. Stale files on disk must not be taken as evidence that the
 * service is running.
 */
import { OCF } from '@holdfast/base';
import { callAgent } from '../calls.ts';
import { describeCallEnd } from '../outcomes.ts';
import { type AgentCheck, type CheckRun, defineChecks } from '../facts.ts';
import { type CheckFindings, checkFault, NO_FINDINGS } from '../findings.ts';
import { isPromotableProcess, PROMOTE_AGAIN } from './clone.ts';
import { START_AGAIN, STOP_LEFT } from './recovery.ts';

const CUT: AgentCheck = {
  name: 'power-cut',
  title: 'power cut',
  isQuiet: true,
  leaves: 'killed',
  appliesTo: ({ hasProcess }) => hasProcess,
  act: () => ({ kind: 'power-cut' }),
};

export const CHECKS_OF_POWER_CUTS = defineChecks([
  START_AGAIN,
  { ...PROMOTE_AGAIN, appliesTo: isPromotableProcess },
  { ...CUT, needs: 'started' },
  { ...CUT, needs: 'promoted' },
  {
    name: 'monitor-power-cut',
    title: 'monitor after a power cut',
    impliedBy: 'monitor-killed',
    needs: 'killed',
    appliesTo: ({ hasProcess }) => hasProcess,
    act: (facts) => callAgent(facts, 'monitor'),
    judge: ({ codes: [code], ends: [end] }, facts) => {
      if (code !== OCF.ok && code !== OCF.promoted) return NO_FINDINGS;
      facts.role = 'unknown';
      return checkFault(
        `monitor after a power cut ${describeCallEnd(end)}, although nothing is running: keep the PID file in $HA_RSCTMP, which is empty after a boot, because another process may reuse the PID`,
      );
    },
  },
  {
    name: 'start-power-cut',
    title: 'start after a power cut',
    impliedBy: 'start-killed',
    needs: 'killed',
    leaves: 'started',
    appliesTo: ({ hasProcess }) => hasProcess,
    act: (facts) => callAgent(facts, 'start'),
    judge: ({ codes: [code], ends: [end] }) => {
      if (code === OCF.ok) return NO_FINDINGS;
      return checkFault(
        `start after a power cut ${describeCallEnd(end)}: create all required directories under /run, which is empty after a boot`,
      );
    },
  },
  {
    name: 'monitor-restarted',
    title: 'monitor after a power cut and a start',
    impliedBy: 'start-killed',
    needs: 'started',
    appliesTo: ({ hasProcess }) => hasProcess,
    act: (facts) => callAgent(facts, 'monitor'),
    judge: judgeRestarted,
  },
  ...STOP_LEFT,
]);

function judgeRestarted({ codes: [code], ends: [end] }: CheckRun): CheckFindings {
  if (code === OCF.ok) return NO_FINDINGS;
  const how = `monitor after a power cut and a start ${describeCallEnd(end)}`;
  const way =
    code === OCF.promoted
      ? 'make start discard the old role, because another node may have been promoted in the meantime'
      : 'overwrite the stale files of the dead process and start the service';
  return checkFault(`${how}: ${way}`);
}
