/** Selects the events that concern particular resources or nodes. */
import { fail, ok, type Result, sameNodeName } from '@holdfast/base';
import { resolvePrimitives } from '../../core/cib/resource-names.ts';
import { fetchCib, findCibNodeName, unknownNodeText } from '../../core/cib/change.ts';
import type { CrmShell } from '../../core/shell.ts';
import type { ClusterEvent } from './merge.ts';

/** The resources or nodes to select. An empty list of nodes selects all events. */
export type EventSubjects = {
  readonly kind: 'node' | 'resource';
  readonly names: readonly string[];
};

/**
 * Returns the matching events. Deleted objects still have a history, so a name is an error only if it appears in
 * neither the events nor the configuration.
 */
export async function selectEvents(
  shell: CrmShell,
  events: readonly ClusterEvent[],
  { kind, names: typed }: EventSubjects,
): Promise<Result<readonly ClusterEvent[], string>> {
  const names = kind === 'node' ? typed : await withPrimitives(shell, typed);
  const matches = kind === 'node' ? isAboutNodes : isAbout;
  for (const name of typed) {
    if (events.some((event) => matches(event, [name]))) continue;
    const fault = await unknownNameFault(shell, kind, name);
    if (fault !== undefined) return fail(fault);
  }
  return ok(events.filter((event) => matches(event, names)));
}

/** The log names the primitives of a service or group. */
async function withPrimitives(
  shell: CrmShell,
  names: readonly string[],
): Promise<readonly string[]> {
  const read = await fetchCib(shell);
  return names.flatMap((name) => {
    const found = read.ok ? resolvePrimitives(read.value.cib, [name]) : read;
    return [
      name,
      ...(found.ok ? found.value : []).flatMap(({ attributes }) => attributes['id'] ?? []),
    ];
  });
}

async function unknownNameFault(
  shell: CrmShell,
  kind: EventSubjects['kind'],
  name: string,
): Promise<string | undefined> {
  const read = await fetchCib(shell);
  if (!read.ok) return undefined;
  const { cib } = read.value;
  if (kind === 'node')
    return findCibNodeName(cib, name) === undefined ? unknownNodeText(cib, name) : undefined;
  const found = resolvePrimitives(cib, [name]);
  return found.ok ? undefined : found.fault;
}

/** Returns true if the event mentions one of the names. An instance such as `db:0` matches `db`. */
function isAbout({ text }: ClusterEvent, names: readonly string[]): boolean {
  const words = text.split(/[\s(),;]+|:(?=\s|\d|$)/);
  return names.some((name) => words.includes(name));
}

function isAboutNodes(event: ClusterEvent, names: readonly string[]): boolean {
  if (names.length === 0 || isAbout(event, names)) return true;
  return names.some((name) => event.nodes.length === 1 && sameNodeName(event.node, name));
}
