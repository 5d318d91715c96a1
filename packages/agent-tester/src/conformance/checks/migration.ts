/** Checks live migration to a peer and back, as far as that is possible on a single host. */
import { OCF } from '@holdfast/base';
import { callAgent } from '../calls.ts';
import { describeCallEnd } from '../outcomes.ts';
import { type AgentCheck, type TestFacts, defineChecks } from '../facts.ts';
import { checkAdvice, checkFault, NO_FINDINGS } from '../findings.ts';
import { expectStopped, judgeStop } from './ended.ts';
import { hasAction } from './started.ts';

export const CHECKS_OF_MIGRATION = defineChecks([
  {
    name: 'migrate-to',
    title: 'migrate_to',
    needs: 'started',
    appliesTo: hasAction('migrate_to'),
    act: (facts) => callAgent(facts, 'migrate_to', { meta: migrationMeta(facts, 'away') }),
    judge: (run, facts) => {
      const found = judgeMigration('migrate_to')(run, facts);
      facts.role = found.faults.length > 0 ? 'unknown' : 'migrated';
      return found;
    },
  },
  {
    name: 'stop-migrated',
    title: 'stop after migrate_to',
    needs: 'migrated',
    leaves: 'stopped',
    appliesTo: hasAction('migrate_to'),
    act: (facts) => callAgent(facts, 'stop'),
    judge: judgeStop(
      'stop after migrate_to',
      'exit with 0 whether or not the service has migrated, or the node will be fenced',
    ),
  },
  {
    name: 'monitor-migrated',
    title: 'monitor after migrate_to and stop',
    isQuiet: true,
    impliedBy: 'probe',
    needs: 'stopped',
    appliesTo: hasAction('migrate_to'),
    act: (facts) => callAgent(facts, 'monitor'),
    judge: expectStopped('monitor after migrate_to and stop'),
  },
  {
    name: 'migrate-from',
    title: 'migrate_from',
    needs: 'stopped',
    leaves: 'started',
    appliesTo: hasAction('migrate_from'),
    act: (facts) => callAgent(facts, 'migrate_from', { meta: migrationMeta(facts, 'here') }),
    judge: judgeMigration('migrate_from'),
  },
  {
    name: 'monitor-arrived',
    title: 'monitor after migrate_from',
    needs: 'started',
    appliesTo: hasAction('migrate_from'),
    act: (facts) => callAgent(facts, 'monitor'),
    judge: ({ codes: [code], ends: [end] }, facts) => {
      if (code === OCF.ok) return NO_FINDINGS;
      facts.role = 'unknown';
      return checkFault(
        `migrate_from exited with 0, but monitor then ${describeCallEnd(end)}: exit with 0 if the service is running here, and with 1 if it has not arrived`,
      );
    },
  },
]);

/** Returns the meta-attributes that name the source and target of a migration. */
function migrationMeta(
  { subject }: TestFacts,
  way: 'away' | 'here',
): Readonly<Record<string, string>> {
  const [peer = ''] = subject.peers;
  const [source, target] = way === 'away' ? [subject.node, peer] : [peer, subject.node];
  return { migrate_source: source, migrate_target: target };
}

/**
 * Returns the function that evaluates a migration action. Most failures are reported only as advice, because the peer
 * does not exist.
 */
function judgeMigration(action: string): NonNullable<AgentCheck['judge']> {
  return ({ codes: [code], ends: [end] }) => {
    if (code === OCF.ok) return NO_FINDINGS;
    const how = `${action} ${describeCallEnd(end)}`;
    if (code === OCF.unimplemented)
      return checkFault(
        `${how}, although the metadata lists it: implement it, or remove migrate_to and migrate_from from the metadata`,
      );
    return checkAdvice(
      `${how}: the other node does not exist in this test, so test migration in a cluster`,
    );
  };
}
