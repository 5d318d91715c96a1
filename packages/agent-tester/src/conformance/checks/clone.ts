/** Checks for clone instances: notifications and promotion. */
import { OCF } from '@holdfast/base';
import { testCall, callAgent, notificationMeta, type TestedEvent } from '../calls.ts';
import { describeCallEnd } from '../outcomes.ts';
import { type AgentCheck, type TestFacts, defineChecks } from '../facts.ts';
import { checkAdvice, checkFault, NO_FINDINGS } from '../findings.ts';
import { hasTestedAction } from '../metadata.ts';
import { judgeStop } from './ended.ts';
import { END_LEFT, FREEZE, judgeMonitorAfterCrash, KILL, START_AGAIN } from './recovery.ts';
import { hasAction, stillRuns } from './started.ts';
import { checkUnchanged } from './unchanged.ts';

/** The start of the local instance, which is instance 0. */
const OWN_START: TestedEvent = { type: 'post', operation: 'start', instance: 0 };
/** A peer joins, is promoted, is demoted, and leaves. */
const EVENTS_OF_PEERS: readonly TestedEvent[] = [
  { type: 'pre', operation: 'start', instance: 1 },
  { type: 'post', operation: 'start', instance: 1 },
  { type: 'pre', operation: 'promote', instance: 1 },
  { type: 'post', operation: 'promote', instance: 1 },
  { type: 'pre', operation: 'demote', instance: 1, promoted: 1 },
  { type: 'post', operation: 'demote', instance: 1, promoted: 1 },
  { type: 'pre', operation: 'stop', instance: 1 },
  { type: 'post', operation: 'stop', instance: 1 },
];

/** A quiet step that only prepares for the following checks. */
export const PROMOTE_AGAIN: AgentCheck = {
  name: 'promote-again',
  title: 'promote after a demote',
  isQuiet: true,
  needs: 'started',
  leaves: 'promoted',
  appliesTo: hasAction('promote'),
  act: (facts) => callAgent(facts, 'promote', { meta: ownEvent(facts, 'promote') }),
};

export const CHECKS_OF_CLONES = defineChecks([
  notifyCheck(OWN_START),
  // An agent that fails the first notification will fail the others too, possibly after a long wait each time.
  ...EVENTS_OF_PEERS.map((event) => ({
    ...notifyCheck(event),
    impliedBy: notifyCheck(OWN_START).name,
  })),
  {
    name: 'monitor-notified',
    title: 'notify',
    needs: 'started',
    appliesTo: hasAction('notify'),
    act: (facts) => callAgent(facts, 'monitor'),
    judge: (run, facts) => {
      const found = stillRuns('monitor after notifications about other nodes')(run, facts);
      if (found.faults.length > 0) facts.role = 'unknown';
      return found;
    },
  },
  {
    name: 'promotion-score',
    title: 'promotion score',
    needs: 'started',
    appliesTo: hasAction('promote'),
    act: (facts) => callAgent(facts, 'monitor', { meta: { interval: '10000' } }),
    judge: ({ observed }) => {
      if (observed.promotionScore !== undefined) return NO_FINDINGS;
      return checkFault(
        'neither start nor monitor set a promotion score, so the cluster will not promote any node: call crm_attribute --promotion -v 10 (crm_master) in these actions',
      );
    },
  },
  {
    name: 'promote',
    title: 'promote',
    needs: 'started',
    leaves: 'promoted',
    appliesTo: hasAction('promote'),
    act: (facts) => callAgent(facts, 'promote', { meta: ownEvent(facts, 'promote') }),
    judge: expectSuccess('promote', 'exit with 0 once the service is promoted'),
  },
  {
    name: 'monitor-promoted',
    title: 'monitor of a promoted resource',
    needs: 'promoted',
    appliesTo: hasAction('promote'),
    act: (facts) => callAgent(facts, 'monitor'),
    judge: ({ codes: [code], ends: [end] }) => {
      if (code === OCF.promoted) return NO_FINDINGS;
      return checkFault(
        `monitor after promote ${describeCallEnd(end)}: exit with 8 (promoted) if the service is promoted`,
      );
    },
  },
  ...checkUnchanged('promoted', {
    name: 'promote-promoted',
    title: 'promote of a promoted resource',
    appliesTo: hasAction('promote'),
    act: (facts) => callAgent(facts, 'promote', { meta: ownEvent(facts, 'promote') }),
    judge: expectSuccess('promote of a promoted resource', 'exit with 0 and change nothing'),
  }),
  {
    name: 'demote',
    title: 'demote',
    needs: 'promoted',
    leaves: 'started',
    appliesTo: hasAction('demote'),
    act: (facts) => callAgent(facts, 'demote', { meta: ownEvent(facts, 'demote') }),
    judge: expectSuccess('demote', 'exit with 0 once the service is no longer promoted'),
  },
  {
    name: 'monitor-demoted',
    title: 'monitor after demote',
    needs: 'started',
    appliesTo: hasAction('demote'),
    act: (facts) => callAgent(facts, 'monitor'),
    judge: ({ codes: [code], ends: [end] }) => {
      if (code === OCF.ok) return NO_FINDINGS;
      return checkFault(
        `demote exited with 0, but monitor then ${describeCallEnd(end)}: a demoted service must keep running, and monitor must exit with 0`,
      );
    },
  },
  ...checkUnchanged('started', {
    name: 'demote-demoted',
    title: 'demote of an unpromoted resource',
    appliesTo: hasAction('demote'),
    act: (facts) => callAgent(facts, 'demote', { meta: ownEvent(facts, 'demote') }),
    judge: expectSuccess('demote of an unpromoted resource', 'exit with 0 and change nothing'),
  }),
  PROMOTE_AGAIN,
  {
    name: 'stop-promoted',
    impliedBy: 'stop-stopped',
    title: 'stop of a promoted resource',
    needs: 'promoted',
    leaves: 'stopped',
    appliesTo: hasAction('promote'),
    act: (facts) => callAgent(facts, 'stop'),
    judge: judgeStop(
      'stop of a promoted resource',
      'stop the service in any role, because the cluster stops it directly if a demote fails',
    ),
  },
  START_AGAIN,
  { ...PROMOTE_AGAIN, appliesTo: isPromotableProcess },
  { ...KILL, needs: 'promoted' },
  {
    name: 'monitor-killed-promoted',
    title: 'monitor after the promoted process was killed',
    needs: 'killed',
    appliesTo: isPromotableProcess,
    act: (facts) => callAgent(facts, 'monitor'),
    judge: judgeMonitorAfterCrash,
  },
  {
    name: 'demote-killed',
    title: 'demote after the promoted process was killed',
    isQuiet: true,
    needs: 'killed',
    appliesTo: isPromotableProcess,
    act: (facts) => callAgent(facts, 'demote', { meta: ownEvent(facts, 'demote') }),
    judge: ({ codes: [code], ends: [end] }) => {
      if (code === OCF.ok) return NO_FINDINGS;
      return checkAdvice(
        `demote after a crash ${describeCallEnd(end)}, which the cluster counts as another failure: a crashed service is not promoted, so exit with 0`,
      );
    },
  },
  {
    name: 'stop-killed-promoted',
    impliedBy: 'stop-stopped',
    title: 'stop after the promoted process was killed',
    isQuiet: true,
    needs: 'killed',
    leaves: 'stopped',
    appliesTo: isPromotableProcess,
    act: (facts) => callAgent(facts, 'stop'),
    judge: expectSuccess(
      'stop after a crash',
      'a crashed service counts as stopped, so clean up and exit with 0, or the node will be fenced',
    ),
  },
  START_AGAIN,
  { ...PROMOTE_AGAIN, appliesTo: isPromotableProcess },
  { ...FREEZE, needs: 'promoted' },
  {
    // The demote may succeed or fail, but it must finish, because the cluster waits for it before promoting another
    // node.
    name: 'demote-frozen',
    title: 'demote of a hung service',
    mayBeSlow: true,
    needs: 'promoted',
    leaves: 'killed',
    appliesTo: isPromotableProcess,
    act: (facts) => callAgent(facts, 'demote', { meta: ownEvent(facts, 'demote') }),
  },
  { ...END_LEFT, appliesTo: isPromotableProcess },
]);

export function isPromotableProcess(facts: TestFacts): boolean {
  return facts.hasProcess && hasTestedAction(facts.metadata, 'promote');
}

function notifyCheck(event: TestedEvent): AgentCheck {
  const where = event.instance === 0 ? 'here' : 'elsewhere';
  const what = `notify ${event.type === 'pre' ? 'before' : 'after'} a ${event.operation} ${where}`;
  return {
    name: `notify-${event.type}-${event.operation}-${where}`,
    title: what,
    isQuiet: true,
    needs: 'started',
    appliesTo: hasAction('notify'),
    act: (facts) => ({
      kind: 'call',
      calls: [testCall(facts, 'notify', { meta: notificationMeta(facts.subject, event) })],
    }),
    judge: expectSuccess(what, 'exit with 0, even for events that the agent ignores'),
  };
}

/**
 * Returns the meta-attributes for a local promote or demote. Actions receive the same attributes as notifications,
 * except `notify_type` and `notify_operation`.
 */
function ownEvent(
  { subject }: TestFacts,
  operation: 'promote' | 'demote',
): Readonly<Record<string, string>> {
  const event = { type: 'pre', operation, instance: 0 } as const;
  const promoted = operation === 'demote' ? { promoted: 0 } : {};
  const meta = Object.entries(notificationMeta(subject, { ...event, ...promoted }));
  return Object.fromEntries(
    meta.filter(([name]) => name !== 'notify_type' && name !== 'notify_operation'),
  );
}

function expectSuccess(what: string, way: string): NonNullable<AgentCheck['judge']> {
  return ({ codes: [code], ends: [end] }) =>
    code === OCF.ok ? NO_FINDINGS : checkFault(`${what} ${describeCallEnd(end)}: ${way}`);
}
