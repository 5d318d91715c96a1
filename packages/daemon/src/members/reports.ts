/**
 * Reports that a member publishes about itself for the status output of other members. A report is a private
 * transient attribute: members carry it into every new view, it needs neither quorum nor a disk, and it does not
 * trigger the scheduler.
 */
import { newestAttribute } from '@holdfast/attributes';
import { type NodeName, nodeName } from '@holdfast/base';
import { attributesHere, type OperatorAnswer, type OperatorRequest } from '@holdfast/controller';
import {
  type MemberReport,
  parseReport,
  type ReportEntry,
  type ReportName,
} from '@holdfast/ipc/reports';
import type { NodeMachine } from '@holdfast/node';

const PREFIX = 'holdfast-report-';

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
export async function publishMemberReport<Name extends ReportName>(
  world: MemberReportPublisher,
  name: Name,
  report: MemberReport<Name> | null,
  node?: NodeName,
): Promise<boolean> {
  const update = {
    kind: 'set',
    name: { exact: `${PREFIX}${name}` },
    node: node ?? nodeName(ownName(world.parts.node)),
    value: report === null ? null : JSON.stringify(report),
    isPrivate: true,
  } as const;
  return (await world.request({ kind: 'update-attributes', update })).kind === 'outcome';
}

/** Publishes this node's report unless the members already have it. Returns true if it has changed. */
export async function updateMemberReport<Name extends ReportName>(
  world: MemberReportPublisher,
  name: Name,
  report: MemberReport<Name> | null,
): Promise<boolean> {
  const { node } = world.parts;
  const isKnown = JSON.stringify(report) === (reportText(node, name, ownName(node)) ?? 'null');
  return !isKnown && publishMemberReport(world, name, report);
}

/** An empty list withdraws the report. */
export function listReport<Entry>(entries: readonly Entry[]): { entries: readonly Entry[] } | null {
  return entries.length === 0 ? null : { entries };
}

function ownName({ controller: { config } }: NodeMachine): string {
  return config.names.get(config.self) ?? '';
}

/** `member` may be empty, as the name of the DC is while there is none. */
function reportText({ controller }: NodeMachine, name: ReportName, member: string): string | null {
  const state = attributesHere(controller).nodes.get(member as NodeName);
  return state === undefined ? null : newestAttribute(state, `${PREFIX}${name}`);
}

/** Returns the report of a node (default: this one), if it has a valid one. */
export function readMemberReport<Name extends ReportName>(
  machine: NodeMachine,
  name: Name,
  member: string = ownName(machine),
): MemberReport<Name> | undefined {
  const text = reportText(machine, name, member);
  return text === null ? undefined : parseReport(name, text);
}

/** Returns the reports with this name, keyed by node. */
export function readMemberReports<Name extends ReportName>(
  machine: NodeMachine,
  name: Name,
): ReadonlyMap<string, MemberReport<Name>> {
  const reports = new Map<string, MemberReport<Name>>();
  for (const node of attributesHere(machine.controller).nodes.keys()) {
    const report = readMemberReport(machine, name, node);
    if (report !== undefined) reports.set(node, report);
  }
  return reports;
}

/** Returns the entries in the reports of these members, each with the name of its member. */
export function readMemberEntries<Name extends ReportName>(
  machine: NodeMachine,
  name: Name,
  members: readonly string[],
): readonly (ReportEntry<Name> & { readonly node: string })[] {
  return members.flatMap((node) => {
    const report = readMemberReport(machine, name, node) as
      | { entries: (ReportEntry<Name> & object)[] }
      | undefined;
    return report?.entries.map((entry) => ({ node, ...entry })) ?? [];
  });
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
