/** The input of the incidents as plain data, because their scheduler runs must not block a daemon's main thread. */
import { epochMs } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import { serviceStates } from '@holdfast/crm-status';
import type { Finding, ServiceIncident } from '@holdfast/ipc';
import { readClusterStatus, withFrozenResources } from '@holdfast/status';
import type { IncidentFacts } from './cause.ts';
import { serviceIncidents } from './incidents.ts';

export type IncidentQuestion = Omit<IncidentFacts, 'found' | 'checkpoint'> & {
  readonly cib: Cib;
  readonly findings: readonly Finding[];
  /** The services that start for the first time. */
  readonly starting: readonly string[];
};

/** `checkpoint` may throw to abandon the calculation. */
export function forecastIncidents(
  { cib, findings, starting, ...facts }: IncidentQuestion,
  checkpoint: () => void = () => undefined,
): readonly ServiceIncident[] {
  const found = withFrozenResources(readClusterStatus(cib, epochMs(facts.nowMs)));
  const states = serviceStates(found, findings).filter(
    ({ service }) => !starting.includes(service.name),
  );
  return serviceIncidents({ ...facts, found, checkpoint }, states);
}
