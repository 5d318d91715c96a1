/**
 * Records who put a node in standby or maintenance until its next reboot, and when. Such a setting is a transient
 * attribute, so its author is kept in a private transient attribute of the same node, which has the same lifetime.
 */
import { nodeName, wallClockNow } from '@holdfast/base';
import { parseBoolean } from '@holdfast/cib';
import type { OverrideRecord } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import {
  type MemberReportPublisher,
  publishMemberReport,
  readMemberReport,
} from '../members/reports.ts';

const KINDS = ['standby', 'maintenance'] as const;

/** An update without a node applies to all nodes. */
type Update = {
  readonly name?: string | undefined;
  readonly node?: string | undefined;
  readonly value?: string | null | undefined;
  readonly user: string;
};

/** Call this before a permitted update of a transient attribute, so that the author is known when it takes effect. */
export async function recordTransientOverride(
  world: MemberReportPublisher,
  { name, node, value, user: by }: Update,
): Promise<void> {
  const kind = KINDS.find((each) => each === name);
  if (kind === undefined || value === undefined) return;
  const isSet = parseBoolean(value ?? undefined) === true;
  const report = isSet ? { by, sinceMs: wallClockNow() } : null;
  const changed = [...world.parts.node.controller.replica.nodes.values()].filter(
    (each) =>
      (node ?? each.name) === each.name &&
      isSet !== (parseBoolean(each.transientAttributes[kind]) === true),
  );
  await Promise.all(
    changed.map((each) => publishMemberReport(world, kind, report, nodeName(each.name))),
  );
}

export function transientOverrides(node: NodeMachine): readonly OverrideRecord[] {
  const nodes = [...node.controller.replica.nodes.values()];
  return KINDS.flatMap((kind) =>
    nodes
      .filter(({ transientAttributes }) => parseBoolean(transientAttributes[kind]) === true)
      .map(({ name: id }): OverrideRecord => {
        const author = readMemberReport(node, kind, id) ?? { by: null, sinceMs: null };
        return { kind, scope: 'node', id, ...author, isUntilReboot: true };
      }),
  );
}
