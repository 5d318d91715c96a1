/** Continues the incidents of a recorded state directory in virtual time, because a daemon would end them only later. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { importFrom } from './interfaces.ts';

type Reporter = {
  adopt(record: unknown): void;
  observe(observation: object, site: () => object): Promise<void>;
};
type Delivery = { readonly event: Readonly<Record<'id' | 'phase', string>> };

/** Returns the messages that are sent once all findings are gone. Releases before 0.5.0 have no such file. */
export async function endRecordedIncidents(
  checkout: string,
  directory: string,
): Promise<readonly Delivery['event'][]> {
  const path = join(directory, 'incidents.json');
  if (!existsSync(path)) return [];
  const record = JSON.parse(readFileSync(path, 'utf8')) as { readonly major: number };
  const { IncidentReporter } = (await importFrom(
    checkout,
    'daemon/dist/incidents/reporter.js',
  )) as {
    readonly IncidentReporter: new (drivers: object) => Reporter;
  };
  const events: Delivery['event'][] = [];
  const offerIncident = ({ event: { id, phase } }: Delivery): boolean => {
    events.push({ id, phase });
    return false;
  };
  const reporter = new IncidentReporter({
    alerts: { offerIncident, withdrawIncidents: () => undefined },
    share: () => Promise.resolve(),
    isQuorate: () => true,
    nowMs: () => record.major,
  });
  reporter.adopt(record);
  for (const minutes of [1, 2, 3])
    await reporter.observe(
      {
        findings: [],
        overview: { services: [], incidents: [] },
        records: [],
        nowMs: record.major + minutes * 60_000,
        isReporter: true,
        isPlanned: false,
      },
      () => ({ site: 'pair', node: 'haone', placements: [] }),
    );
  return events;
}
