/** Checks a start, the processes that it leaves running, and a second start. */
import { milliseconds, OCF } from '@holdfast/base';
import { testCall, callAgent } from '../calls.ts';
import { agentWords, describeCallEnd } from '../outcomes.ts';
import { type AgentCheck, type CheckRun, type TestFacts, defineChecks } from '../facts.ts';
import {
  type CheckFindings,
  checkFault,
  joinFindings,
  NO_FINDINGS,
  NOT_USABLE_HERE,
} from '../findings.ts';
import { hasTestedAction } from '../metadata.ts';

/** The meta-attributes of a recurring monitor, as opposed to a probe. */
export const RECURRING = { interval: String(milliseconds(10_000)) };

/** How long to wait for short-lived helpers of a start to exit, such as one that announces an address. */
const HELPERS_MS_MAX = milliseconds(2000);

export const CHECKS_OF_START = defineChecks([
  {
    name: 'start',
    title: 'start',
    needs: 'stopped',
    leaves: 'started',
    act: (facts) => callAgent(facts, 'start'),
    judge: judgeStart,
    unanswered: (facts) => {
      facts.canStart = false;
    },
  },
  {
    name: 'stop-after-failed-start',
    title: 'stop after a failed start',
    needs: 'unknown',
    leaves: 'stopped',
    appliesTo: ({ canStart }) => !canStart,
    act: (facts) => callAgent(facts, 'stop'),
    judge: ({ codes: [code], ends: [end] }) => {
      if (code === OCF.ok) return NO_FINDINGS;
      return checkFault(
        `stop after a failed start ${describeCallEnd(end)}: clean up whatever the start left behind and exit with 0`,
      );
    },
  },
  {
    name: 'monitor-started',
    title: 'monitor right after the start',
    needs: 'started',
    // Run the monitor both as a probe and as a recurring operation.
    act: (facts) => ({
      kind: 'call',
      calls: [{}, { meta: RECURRING }].map((each) => testCall(facts, 'monitor', each)),
    }),
    judge: judgeFirstMonitor,
    unanswered: (facts) => {
      facts.role = 'unknown';
      facts.canStart = false;
    },
  },
  {
    name: 'lasting-processes',
    title: 'processes of the service',
    isQuiet: true,
    needs: 'started',
    appliesTo: ({ hasProcess }) => hasProcess,
    act: () => ({ kind: 'wait', forMs: HELPERS_MS_MAX }),
    judge: judgeLastingProcesses,
  },
  {
    name: 'monitor-recurring',
    title: 'recurring monitor',
    needs: 'started',
    act: (facts) => callAgent(facts, 'monitor', { meta: RECURRING }),
    judge: judgeRecurringMonitor,
  },
  {
    name: 'start-started',
    title: 'start of a running resource',
    needs: 'started',
    act: (facts) => callAgent(facts, 'start'),
    judge: judgeSecondStart,
  },
]);

export function hasAction(action: string): NonNullable<AgentCheck['appliesTo']> {
  return ({ metadata }) => hasTestedAction(metadata, action);
}

/** Returns an evaluation function that expects a monitor to find the service still running. */
export function stillRuns(what: string): NonNullable<AgentCheck['judge']> {
  return ({ codes: [code], ends: [end] }) => {
    if (code === OCF.ok) return NO_FINDINGS;
    return checkFault(`${what} ${describeCallEnd(end)}: exit with 0 while the service is running`);
  };
}

function judgeStart(
  { codes: [code = OCF.error], ends: [end], observed }: CheckRun,
  facts: TestFacts,
): CheckFindings {
  facts.firstProcess = observed.processes.first[0];
  facts.hasProcess = facts.firstProcess !== undefined;
  if (code === OCF.ok) return NO_FINDINGS;
  facts.canStart = false;
  const how = `start ${describeCallEnd(end)}`;
  if (code === OCF.notInstalled || code === OCF.notConfigured || code === OCF.noPrivilege) {
    facts.obstacle = `${how}: install or configure what the agent needs, and test again`;
    return NOT_USABLE_HERE;
  }
  if (facts.firstProcess === undefined) {
    const isSilent = end === undefined || agentWords(end) === '';
    const way = isSilent ? 'make it print the reason to stderr, because ' : '';
    return checkFault(
      `${how}: ${way}no further checks can run until the service starts on this host`,
    );
  }
  const { pid, command } = facts.firstProcess;
  return checkFault(
    `${how}, although process ${pid} (${command}) is running: exit with 0 if the service has started; a script without an explicit exit returns the status of its last command`,
  );
}

function judgeFirstMonitor(
  { codes: [code = OCF.error, recurring], ends: [end, recurringEnd] }: CheckRun,
  facts: TestFacts,
): CheckFindings {
  if (code === OCF.ok && recurring === OCF.ok) return NO_FINDINGS;
  if (code === OCF.ok) {
    facts.role = 'unknown';
    facts.canStart = false;
    return checkFault(
      `monitor with an interval ${describeCallEnd(recurringEnd)}, whereas monitor without an interval exited with 0: exit with 0 while the service is running`,
    );
  }
  const how = `monitor right after the start ${describeCallEnd(end)}`;
  if (code === OCF.promoted) {
    facts.role = 'promoted';
    const way = hasTestedAction(facts.metadata, 'promote')
      ? 'make start leave the service unpromoted, because only the cluster decides when to promote it'
      : 'exit with 0, because the agent has no promote action';
    return checkFault(`${how}: ${way}`);
  }
  facts.role = 'unknown';
  facts.canStart = false;
  if (recurring === OCF.ok)
    return checkFault(
      `monitor without an interval ${describeCallEnd(end)} while the service is running: treat a probe like any other monitor, or the cluster will start a second copy of the service elsewhere`,
    );
  const memory =
    facts.subject.type === undefined && !facts.hasProcess
      ? '; each action runs in its own process, so store any state for the next action in a file'
      : '';
  return checkFault(
    `${how}: make start wait until monitor exits with 0, and fail if the service does not come up${memory}`,
  );
}

const OTHER_OUTPUT = 'redirect its output to a log file or /dev/null';

function judgeLastingProcesses({ observed }: CheckRun, facts: TestFacts): CheckFindings {
  const left = observed.processes.first;
  facts.hasProcess = left.length > 0;
  const writing = left.find(({ hasCallOutput }) => hasCallOutput);
  if (writing === undefined) return NO_FINDINGS;
  return checkFault(
    `the service (process ${writing.pid}, ${writing.command}) inherited the output pipe of the start action, which is no longer read, so it will die the next time it prints: ${OTHER_OUTPUT}`,
  );
}

/** Judges a recurring monitor. The service was running right after the start and has not been touched since. */
function judgeRecurringMonitor(run: CheckRun, facts: TestFacts): CheckFindings {
  const { firstProcess, hasProcess } = facts;
  if (run.codes[0] === OCF.ok) return NO_FINDINGS;
  facts.role = 'unknown';
  facts.canStart = false;
  if (hasProcess) return stillRuns('monitor, called again with an interval,')(run, facts);
  const process =
    firstProcess === undefined ? '' : ` (process ${firstProcess.pid}, ${firstProcess.command})`;
  const way =
    firstProcess?.hasCallOutput === true
      ? `it wrote to the output pipe of the start action, which is no longer read, so ${OTHER_OUTPUT}`
      : 'check its log, and make start fail if the service does not stay up';
  return checkFault(
    `start exited with 0, but the service${process} exited right afterward: ${way}`,
  );
}

function judgeSecondStart(
  { codes: [code], ends: [end], observed, processesBefore }: CheckRun,
  facts: TestFacts,
): CheckFindings {
  const how = `start of a running resource ${describeCallEnd(end)}`;
  const answer =
    code === OCF.ok ? NO_FINDINGS : checkFault(`${how}: exit with 0 and leave the service alone`);
  const now = observed.processes.first;
  const isOld = (pid: number): boolean => processesBefore.some((each) => each.pid === pid);
  // Ignore children of existing processes, because a service may start workers at any time.
  const fresh = now.find(({ pid, parent }) => !isOld(pid) && !isOld(parent));
  if (processesBefore.length === 0 || fresh === undefined) return answer;
  const isRestart = !now.some(({ pid }) => isOld(pid));
  // The agent tracks at most one of the two copies.
  if (!isRestart) facts.role = 'unknown';
  const what = isRestart ? 'restarted the service' : 'started a second copy of the service';
  return joinFindings(
    answer,
    checkFault(
      `start of a running resource ${what} (process ${fresh.pid}, ${fresh.command}): call monitor first, and exit with 0 if the service is running`,
    ),
  );
}
