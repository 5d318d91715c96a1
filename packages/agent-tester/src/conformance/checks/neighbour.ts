/** Checks that the agent does not confuse two of its resources on the same node. */
import { OCF } from '@holdfast/base';
import { callAgent } from '../calls.ts';
import { describeCallEnd } from '../outcomes.ts';
import { type TestFacts, defineChecks } from '../facts.ts';
import { checkAdvice, checkFault, NO_FINDINGS } from '../findings.ts';

const SECOND = { resource: 'second' } as const;

export const CHECKS_OF_NEIGHBOURS = defineChecks([
  {
    name: 'second-monitor',
    impliedBy: 'probe',
    title: 'monitor of a second, stopped resource',
    needs: 'started',
    appliesTo: (facts) => !sharesUnique(facts),
    act: (facts) => callAgent(facts, 'monitor', SECOND),
    judge: ({ codes: [code], ends: [end] }, facts) => {
      facts.second = code === OCF.notRunning ? 'stopped' : 'same';
      const isDistinguished = facts.metadata?.parameters.some(({ isUnique }) => isUnique) === true;
      if (facts.second === 'stopped' || isDistinguished) return NO_FINDINGS;
      // Both resources have the same parameter values, so they may well refer to the same service.
      if (Object.keys(facts.subject.parameters).length > 0)
        return checkAdvice(
          'this agent cannot distinguish between two resources that have the same parameters: mark the identifying parameter with unique="1" to prevent such a configuration',
        );
      return checkFault(
        `monitor of a second resource of this agent, which was never started, ${describeCallEnd(end)}: name its files after $OCF_RESOURCE_INSTANCE, or mark the parameter that distinguishes two resources with unique="1"`,
      );
    },
  },
  {
    name: 'second-start',
    title: 'start of a second resource',
    isQuiet: true,
    needs: 'started',
    appliesTo: ({ second }) => second === 'stopped',
    act: (facts) => callAgent(facts, 'start', SECOND),
    judge: ({ codes: [code] }, facts) => {
      if (code === OCF.ok) facts.second = 'ran';
      return NO_FINDINGS;
    },
  },
  {
    name: 'second-stop',
    title: 'stop of a second resource',
    isQuiet: true,
    needs: 'started',
    appliesTo: ({ second }) => second === 'stopped' || second === 'ran',
    act: (facts) => callAgent(facts, 'stop', SECOND),
  },
  {
    name: 'second-stopped',
    title: 'monitor after a second resource was stopped',
    needs: 'started',
    // This check does not apply if the two resources cannot run at the same time, for example because they use the
    // same port.
    appliesTo: ({ second }) => second === 'ran',
    act: (facts) => callAgent(facts, 'monitor'),
    judge: ({ codes: [code] }, facts) => {
      if (code === OCF.ok) return NO_FINDINGS;
      facts.role = 'unknown';
      return checkFault(
        'stopping one resource also stopped another that uses the same agent: terminate only the process that this resource started, never all processes with that name',
      );
    },
  },
]);

/**
 * Returns whether a unique parameter is set. Two resources with the same value then refer to the same service, and a
 * user who configures both gets a warning.
 */
function sharesUnique({ metadata, subject }: TestFacts): boolean {
  return (metadata?.parameters ?? []).some(
    ({ name, isUnique }) => isUnique && subject.parameters[name] !== undefined,
  );
}
