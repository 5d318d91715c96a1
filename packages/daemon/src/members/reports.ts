/**
 * Reports that a member publishes about itself for the status output of other members. A report is a private
 * transient attribute: members carry it into every new view, it needs neither quorum nor a disk, and it does not
 * trigger the scheduler.
 */
import { newestAttribute } from '@holdfast/attributes';
import { type NodeName, nodeName } from '@holdfast/base';
import { attributesHere, type OperatorAnswer, type OperatorRequest } from '@holdfast/controller';
import type { NodeMachine } from '@holdfast/node';
import { type MemberReport, parseReport } from './report-values.ts';

const PREFIX = 'holdfast-report-';

type ReportName =
  | 'disk'
  | 'scheduler'
  | 'certificates'
  | 'web'
  | 'refusal'
  | 'warnings'
  | 'additions'
  | 'alerts'
  | 'incidents'
  | 'outages'
  | 'findings'
  | 'power'
  | 'agents'
  | 'units'
  | 'timers'
  | 'checks'
  | 'changes'
  | 'networks'
  | 'preflight'
  | 'rehearsal'
  | 'standby'
  | 'watchdog'
  | 'unlisted'
  | 'maintenance';

export type MemberReportPublisher = {
  readonly parts: { readonly node: NodeMachine };
  readonly request: (request: OperatorRequest) => Promise<OperatorAnswer>;
};

export function isMemberReportAttribute(name: string): boolean {
  return name.startsWith(PREFIX);
}

/**
 * Replaces the report of a node (default: this one), or withdraws it if `report` is null. Returns false if the node has not joined a
 * membership yet.
 */
export async function publishMemberReport(
  world: MemberReportPublisher,
  name: ReportName,
  report: MemberReport | null,
  node?: NodeName,
): Promise<boolean> {
  const { config } = world.parts.node.controller;
  const update = {
    kind: 'set',
    name: { exact: `${PREFIX}${name}` },
    node: node ?? config.names.get(config.self) ?? nodeName(''),
    value: report === null ? null : JSON.stringify(report),
    isPrivate: true,
  } as const;
  return (await world.request({ kind: 'update-attributes', update })).kind === 'outcome';
}

/** Returns the reports with this name, keyed by node. */
export function readMemberReports(
  { controller }: NodeMachine,
  name: ReportName,
): ReadonlyMap<string, MemberReport> {
  const reports = new Map<string, MemberReport>();
  for (const [node, state] of attributesHere(controller).nodes) {
    const text = newestAttribute(state, `${PREFIX}${name}`);
    if (text !== null) reports.set(node, parseReport(text));
  }
  return reports;
}

/** Returns the unparsed reports, which is cheap enough to detect a change after every input. */
export function memberReportTexts(
  { controller }: NodeMachine,
  name: ReportName,
): readonly (string | null)[] {
  const attribute = `${PREFIX}${name}`;
  return Array.from(controller.replica.nodes.values(), (state) =>
    newestAttribute(state, attribute),
  );
}
