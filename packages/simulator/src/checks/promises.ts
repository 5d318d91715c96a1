/**
 * Checks that a change acknowledged as durable persists unless a later change replaces it, and that a rejected change
 * never appears.
 */
import { type Cib, mergeNvSets } from '@holdfast/cib';
import type { SimulatedOperatorWrite } from '../operator.ts';
import { type SimulationContext, reportViolation } from '../simulation-context.ts';

export function checkAcknowledgedWrites(
  stage: SimulationContext,
  writes: readonly SimulatedOperatorWrite[],
  cib: Cib,
): void {
  for (const name of new Set(writes.map((write) => write.name))) {
    const own = writes.filter((write) => write.name === name);
    const value = valueOf(cib, name);
    const found = own.find((write) => write.value === value);
    if (found?.outcome === 'refused')
      reportViolation(
        stage,
        'refused-returned',
        `${name} = ${found.value} was rejected but is in the CIB`,
      );
    const promised = own.filter(({ outcome }) => outcome === 'durable').at(-1);
    if (promised === undefined) continue;
    if (found !== undefined && mayStand(found, promised)) continue;
    reportViolation(
      stage,
      'acknowledged-lost',
      `${name} = ${promised.value} was acknowledged as durable at ${promised.answeredAt ?? 0} ms; now it is ${value ?? 'not set'}`,
    );
  }
}

/**
 * Returns true if the `found` write may have been applied after the `promised` write because it was still in progress
 * when `promised` was requested.
 */
function mayStand(found: SimulatedOperatorWrite, promised: SimulatedOperatorWrite): boolean {
  if (found === promised) return true;
  return found.answeredAt === undefined || found.answeredAt >= promised.askedAt;
}

function valueOf(cib: Cib, name: string): string | undefined {
  const [node = '', attribute] = name.split('/');
  if (attribute === undefined) return mergeNvSets(cib.configuration.properties).get(name);
  const entry = cib.configuration.nodes.find((each) => each.name === node);
  return entry === undefined ? undefined : mergeNvSets(entry.attributes).get(attribute);
}
