/**
 * Records the containers of a start before any of them runs. The monitor and the stop use this record, because the
 * Compose file may have been edited and the engine may be down. Like the containers' processes, it lasts until a reboot.
 */
import { resourceFileName } from '@holdfast/agent';
import { parseJsonText } from '@holdfast/base';
import type { ComposeEngine, ComposeService, RelocatedStorage } from '@holdfast/compose';
import type { Container } from './containers.ts';
import type { History } from './history.ts';
import type { Operation } from './operation.ts';

export type ProjectRecord = {
  readonly engine: ComposeEngine;
  readonly project: string;
  readonly phase: 'starting' | 'started';
  readonly containers: readonly Container[];
  /** The services that may exit with status 0. */
  readonly jobs: readonly string[];
  /** Absent if Holdfast 0.5.0 started the project, like all of the following fields. */
  readonly services?: readonly ComposeService[];
  readonly storage?: readonly RelocatedStorage[];
  /** By container ID. */
  readonly histories?: Readonly<Record<string, History>>;
  /** The latest search for each kind of state that would stay on this node, by the code of its warning. */
  readonly searches?: Readonly<
    Record<string, { readonly dueAt: number; readonly message: string }>
  >;
  /** Set while the engine may have a request to start a container. */
  readonly hasOpenRequest?: boolean;
  /** Set once a stop has begun. No container is started afterwards, even if the stop fails. */
  readonly isStopping?: boolean;
  /** The time since which neither the engine has responded nor any container has run. */
  readonly silentSince?: number | undefined;
};

/** The last time that the monitor gave up on this node. Unlike the record, this outlasts a stop. */
export type Recovery = {
  readonly at: number;
  /** The services that the next start must get to work. That start empties the list. */
  readonly suspects: readonly string[];
};

export function statePath(
  { context }: Operation,
  kind: 'record' | 'override' | 'recovery',
): string {
  return `${context.stateFolder}/holdfast-compose/${resourceFileName(context.resource)}.${kind}`;
}

export async function readRecord(operation: Operation): Promise<ProjectRecord | undefined> {
  return (await readState(operation, 'record')) as ProjectRecord | undefined;
}

export async function readRecovery(operation: Operation): Promise<Recovery | undefined> {
  return (await readState(operation, 'recovery')) as Recovery | undefined;
}

export function writeRecovery(operation: Operation, recovery: Recovery): Promise<void> {
  return operation.context.files.write(statePath(operation, 'recovery'), JSON.stringify(recovery));
}

export function writeRecord(operation: Operation, record: ProjectRecord): Promise<void> {
  return operation.context.files.write(statePath(operation, 'record'), JSON.stringify(record));
}

/** Returns the operation for the project that was started, even if the parameters have changed since. */
export function asRecorded(operation: Operation, record: ProjectRecord | undefined): Operation {
  const { engine, project } = record ?? operation.settings;
  return { ...operation, settings: { ...operation.settings, engine, project } };
}

async function readState(operation: Operation, kind: 'record' | 'recovery'): Promise<unknown> {
  const text = await operation.context.files.read(statePath(operation, kind));
  const parsed = parseJsonText(text ?? '');
  return parsed.ok ? parsed.value : undefined;
}
