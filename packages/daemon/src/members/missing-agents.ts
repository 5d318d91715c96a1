/**
 * Reports the configured agents that are not installed on this node. A resource is probed only once on a node where it
 * does not run, so nothing else would notice that its agent was removed later.
 */
import { formatAgentName, type Instant, instantAfter, milliseconds } from '@holdfast/base';
import { type Configuration, everyResource } from '@holdfast/cib';
import type { NodeMachine } from '@holdfast/node';
import type { MissingAgent } from '@holdfast/readiness';
import type { Runners } from '@holdfast/runners';
import { reportEntries, reportText } from './report-values.ts';
import { type MemberReportPublisher, publishMemberReport, readMemberReports } from './reports.ts';

type Driver = MemberReportPublisher & {
  readonly parts: { readonly runners: Pick<Runners, 'isAgentMissing'> };
};

const CHECK_EVERY = milliseconds(10_000);
const ENTRIES_MAX = 100;

/** Returns a function to call after each input to the node. */
export function openMissingAgentPublisher(driver: Driver): (now: Instant) => void {
  const { node, runners } = driver.parts;
  let checkAt: Instant | undefined;
  return (now) => {
    if (checkAt !== undefined && now < checkAt) return;
    checkAt = instantAfter(now, CHECK_EVERY);
    const { config, store } = node.controller;
    const entries = missingAgentsOf(store.configuration, runners).map((agent) => ({ agent }));
    const published = readMemberReports(node, 'agents').get(config.names.get(config.self) ?? '');
    if (JSON.stringify(entries) !== JSON.stringify(reportEntries(published)))
      void publishMemberReport(driver, 'agents', entries.length === 0 ? null : { entries });
  };
}

function missingAgentsOf(
  { resources }: Configuration,
  { isAgentMissing }: Driver['parts']['runners'],
): readonly string[] {
  const agents = new Map(
    [...everyResource(resources)].flatMap((resource) =>
      resource.kind === 'primitive' ? [[formatAgentName(resource.agent), resource.agent]] : [],
    ),
  );
  return [...agents]
    .flatMap(([name, agent]) => (isAgentMissing(agent) ? [name] : []))
    .slice(0, ENTRIES_MAX);
}

export function missingAgentRecords(
  node: NodeMachine,
  members: readonly string[],
): readonly MissingAgent[] {
  const reports = readMemberReports(node, 'agents');
  return members.flatMap((name) =>
    reportEntries(reports.get(name)).map(({ agent }) => ({ node: name, agent: reportText(agent) })),
  );
}
