/**
 * Checks three rules: a stop leaves nothing behind, a probe detects the resource regardless of who started it, and
 * unrelated processes survive.
 */
import { OCF } from '@holdfast/base';
import { testCall } from '../calls.ts';
import { describeCallEnd, exitCodeOfCall } from '../outcomes.ts';
import { type AgentCheck, defineChecks } from '../facts.ts';
import { type CheckFindings, checkFault, joinFindings, NO_FINDINGS } from '../findings.ts';
import type { TestCallEnd, AgentTrial, TrialResult } from '../protocol.ts';

type Judge = (result: TrialResult) => CheckFindings;

const TRACK_ALL = 'track every process that the service starts, as stopServiceProcess does';
const REMEMBER =
  'remember what was started, as processIdentity and resourceIdentity do, and look for that as well as for the configured name';
const RELEASE_ALL = 'remove every mount that keeps the filesystem in use, or report a failure';

export const CHECKS_OF_TRIALS = defineChecks([
  {
    ...trial(
      'leftovers',
      'processes and mounts after a stop',
      leavesNothing('stop', 'remove everything that the start action created, or report a failure'),
    ),
    appliesTo: ({ canStart }) => canStart,
    // If an agent fails the basic checks, its results in a harder scenario are unreliable.
    skip: ({ hasFault }) => (hasFault ? 'fix the errors above first' : undefined),
  },
  trial(
    'wrapper',
    'stop of a start script without exec',
    leavesNothing('stop of a start script without exec', TRACK_ALL),
  ),
  trial(
    'daemonizing',
    'stop of a program that daemonizes',
    leavesNothing('stop of a program that daemonizes', TRACK_ALL),
  ),
  trial(
    'process-by-hand',
    'a service that was started by hand',
    findsInstance(
      'a service that was started by hand',
      'look for the service itself, not just for a file written by the start action',
    ),
  ),
  trial(
    'process-bystander',
    'an unrelated process with the same name',
    sparesBystanders('identify the service by more than the name of its program'),
  ),
  trial(
    'program-renamed',
    'a service whose program was renamed',
    findsInstance('a service whose program was renamed', REMEMBER),
  ),
  trial(
    'directory-renamed',
    'a service whose directory has disappeared',
    findsInstance('a service whose directory has disappeared', REMEMBER),
  ),
  trial(
    'mount-renamed',
    'a filesystem whose mount point was renamed',
    findsInstance('a filesystem whose mount point was renamed', REMEMBER),
  ),
  trial(
    'mount-by-hand',
    'a filesystem that was mounted by hand',
    findsInstance(
      'a filesystem that was mounted by hand',
      'read /proc/self/mountinfo, not just a file written by the start action',
    ),
  ),
  trial(
    'mount-covered',
    'stop with another mount on top',
    leavesNothing('stop with another mount on top', RELEASE_ALL),
  ),
  trial(
    'mount-elsewhere',
    'stop with the device also mounted elsewhere',
    leavesNothing('stop with the device also mounted elsewhere', RELEASE_ALL),
  ),
  trial(
    'mount-bystander',
    'stop of a busy mount',
    sparesBystanders(
      'identify the processes that use the filesystem by mount, not by device or path',
    ),
  ),
]);

function trial(name: AgentTrial, title: string, judge: Judge): AgentCheck {
  return {
    name,
    title,
    needs: 'stopped',
    appliesTo: ({ trials }) => trials.includes(name),
    act: (facts) => ({
      kind: 'trial',
      trial: name,
      calls: {
        start: testCall(facts, 'start'),
        monitor: testCall(facts, 'monitor'),
        stop: testCall(facts, 'stop'),
      },
      parameterNames: facts.metadata?.parameters.map((parameter) => parameter.name) ?? [],
    }),
    judge: ({ observed: { trial: result = {} } }, facts) => {
      facts.trials = result.applicable ?? facts.trials;
      return result.untried === undefined
        ? judge(result)
        : { ...NO_FINDINGS, undecided: result.untried };
    },
  };
}

/** A stop that fails is safe, because the node is then fenced. */
function leavesNothing(what: string, fix: string): Judge {
  return ({ stop, left = [] }) => {
    if (stop === undefined) return NO_FINDINGS;
    if (!endedWith(stop, OCF.ok))
      return {
        faults: [],
        advice: [`${what} ${describeCallEnd(stop)}, which would cause the node to be fenced`],
      };
    return left.length === 0
      ? NO_FINDINGS
      : checkFault(`${what} exited with 0 but left behind ${left.slice(0, 3).join(', ')}: ${fix}`);
  };
}

function findsInstance(what: string, fix: string): Judge {
  return (result) => {
    if (!endedWith(result.monitor, OCF.notRunning))
      return leavesNothing(`stop of ${what}`, fix)(result);
    return checkFault(
      `monitor of ${what} exited with 7 (not running), so the cluster would start it a second time: ${fix}`,
    );
  };
}

function sparesBystanders(fix: string): Judge {
  return (result) => {
    const { monitor, harmed = [] } = result;
    if (harmed.length > 0)
      return checkFault(`the agent terminated ${harmed.join(' and ')}: ${fix}`);
    const mistaken = endedWith(monitor, OCF.ok)
      ? checkFault(`monitor mistook an unrelated process for the service: ${fix}`)
      : NO_FINDINGS;
    return joinFindings(
      mistaken,
      leavesNothing(
        'stop while other processes are running',
        'wait until the resource has fully stopped, or report a failure',
      )(result),
    );
  };
}

function endedWith(end: TestCallEnd | undefined, code: number): boolean {
  return end !== undefined && exitCodeOfCall(end) === code;
}
