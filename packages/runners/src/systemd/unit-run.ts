/** What the start, the stop and the monitor of a unit share. */
import type { Milliseconds } from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import { DeclaredProcesses } from '../exits/declared-processes.ts';
import {
  agentResultWithoutRun,
  agentNotInstalledResult,
  AGENT_RUNNER_EXIT_CODES,
} from '../results.ts';
import type { AgentRunnerTools } from '../types.ts';
import { DAEMON_UNIT } from './drop-ins.ts';
import { permitStart } from './guards/permits.ts';
import type { ConfiguredService } from './node-units.ts';
import { isStampShared } from './timers/runs.ts';
import { storeAliasTarget } from './unit-aliases.ts';
import { type SystemdUnitCommands, unitFailure } from './unit-commands.ts';
import type { UnitProperties } from './unit-properties.ts';

export type ServiceRequest = {
  readonly tools: AgentRunnerTools;
  readonly op: Operation;
  readonly mark: string;
  /** Reports how long the unit's own settings allow the operation to take. */
  readonly onOwnTimeout?: ((timeoutMs: Milliseconds) => void) | undefined;
  readonly onEnd: (result: OperationResult) => void;
};

export type UnitRun = ServiceRequest & {
  readonly work: SystemdUnitCommands;
  readonly name: string;
};

export function serviceOf({ tools, op }: UnitRun): ConfiguredService | undefined {
  const id = op.resource.replace(/:\d+$/, '');
  return tools.configuredServices?.(id).find(({ resource }) => resource === id);
}

export async function isDispensable(
  { tools, op }: UnitRun,
  { Id }: UnitProperties,
): Promise<boolean> {
  return (await tools.isDispensable?.(op, tools.units.exits.warnings(Id).length > 0)) === true;
}

/** Permits the unit on this node, and installs the drop-in (C3.1.3). Returns undefined on success. */
export async function takeControl(
  run: UnitRun,
  unit: UnitProperties,
): Promise<OperationResult | undefined> {
  const { work, tools } = run;
  const [family, daemon] = await Promise.all([work.family(unit), work.look(DAEMON_UNIT)]);
  if (family === undefined || daemon === undefined) return work.failure;
  permitStart(tools, family, run.name);
  const mayRecycle = serviceOf(run)?.mayRecycle === true;
  const written = tools.units.dropIns.write(family, daemon, mayRecycle, isStampShared(tools, unit));
  if (!written.ok) return unitFailure(written.fault);
  if (written.value) await work.reload();
  await work.startHandover();
  return undefined;
}

export function running({ tools, mark, name }: UnitRun, unit: UnitProperties): OperationResult {
  const { Id, MainPID, InvocationID, NRestarts } = unit;
  const { exits } = tools.units;
  if (Id !== name) storeAliasTarget(tools.stateFolder, name, Id);
  const watched = new DeclaredProcesses();
  watched.add(Number(MainPID));
  tools.watches.declare(mark, watched.all, 'systemd');
  // An automatic restart must not give the service new time to start, or one that keeps exiting would never be recovered.
  const isRequested = InvocationID !== '' && NRestarts === '0' && !exits.has(Id);
  const warnings = exits.warnings(Id);
  return {
    ...success(),
    ...(isRequested && { invocation: InvocationID }),
    ...(warnings.length > 0 && { warnings }),
  };
}

export function success(reason = ''): OperationResult {
  return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', reason);
}

export function missing({ Id, LoadState }: UnitProperties): OperationResult {
  return agentNotInstalledResult(
    LoadState === 'not-found'
      ? `systemd unit ${Id} does not exist on this node`
      : `systemd cannot load the unit file of ${Id} (${LoadState}); see systemctl status ${Id}`,
  );
}
