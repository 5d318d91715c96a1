/** Finds, stops and tries the resource of a deployment. */
import {
  fail,
  formatAgentName,
  monotonicNow,
  ok,
  parseDurationLeniently,
  type Result,
} from '@holdfast/base';
import { configuredTimeoutMs, everyElement, type XmlElement } from '@holdfast/cib';
import { type ComposeSettings, CONTAINER_WARNINGS, readComposeSettings } from '@holdfast/compose';
import { findResourceElement, replaceXmlElement } from '@holdfast/crm-language';
import {
  type Cluster,
  type ClusterResource,
  clusterServices,
  everyResourcePart,
  instanceParameters,
  primitivesOf,
  resourceStatusTargetRole,
} from '@holdfast/status';
import type { CrmShell } from '../../../core/shell.ts';
import { readCrmStatus } from '../../../core/status.ts';
import type { NodePair } from '../../../change/nodes.ts';
import { followProgress, type Progress } from '../../../change/progress.ts';
import { awaitedCheck } from '../../common/check-results.ts';
import { findFailure, nodeWithRole } from '../../common/readiness.ts';
import { runCrmCommands, stopAndWait } from '../../common/resources.ts';
import type { StepResult } from '../../common/host-steps.ts';
import { COMPOSE_AGENT } from '../host.ts';
import { commitEdits, expiringOverride, IN_PLACE, withoutOverride } from '../../common/override.ts';
import { parameterEdit } from '../../common/setting-updates.ts';

export type Target = {
  readonly shell: CrmShell;
  /** The node that has the new version comes first. */
  readonly nodes: NodePair;
  readonly id: string;
  readonly settings: ComposeSettings;
  readonly isDisabled: boolean;
  readonly isRunning: boolean;
  readonly startMs: number;
  readonly stopMs: number;
};

const MARGIN_MS = 3 * 60_000;
const DEFAULT_TIMEOUT_MS = 20_000;
/** Longer than the recipe's monitor interval, so that the monitor sees the new containers at least once. */
const STABLE_MS = 12_000;
/** Longer than the agent reports a container that has exited and runs again. */
const SETTLE_MS = 60_000;

export async function readTarget(
  shell: CrmShell,
  nodes: NodePair,
  name: string,
): Promise<Result<Target, string>> {
  const status = await readCrmStatus(shell);
  if (!status.ok) return fail(status.fault.message);
  const { found } = status.value;
  const parts = everyResourcePart(found.resources);
  const settingsOf = (each: ClusterResource): ComposeSettings =>
    readComposeSettings(Object.fromEntries(instanceParameters(found, each, each.active[0])));
  const main = clusterServices(found).find((each) => each.name === name)?.main;
  const named = parts.filter((each) => each.xmlId === name || each === main).flatMap(primitivesOf);
  // A hot standby has an instance for each node.
  const [resource, ...others] = named.filter(isProject);
  if (resource?.primitive === undefined || others.some(({ xmlId }) => xmlId !== resource.xmlId)) {
    const known = [...new Set(parts.filter(isProject).map(({ xmlId }) => xmlId))].join(', ');
    return fail(
      `${name} does not name one Compose project; ${known === '' ? 'create one with crm setup service --compose' : `the projects are: ${known}`}`,
    );
  }
  const obstacle = findObstacle(found, resource);
  if (obstacle !== undefined) return fail(obstacle);
  const { xmlId: id, primitive } = resource;
  const timeoutMs = (action: 'start' | 'stop'): number =>
    configuredTimeoutMs(found.cib.configuration, primitive, action) ?? DEFAULT_TIMEOUT_MS;
  return ok({
    ...{ shell, nodes, id, startMs: timeoutMs('start'), stopMs: timeoutMs('stop') },
    settings: settingsOf(resource),
    isDisabled: resourceStatusTargetRole(resource) === 'Stopped',
    isRunning: named.some((each) => each.xmlId === id && each.active.length > 0),
  });
}

function isProject({ agent, isRemoved }: ClusterResource): boolean {
  return agent !== undefined && !isRemoved && formatAgentName(agent) === COMPOSE_AGENT;
}

function findObstacle(
  { nodes }: Cluster,
  { xmlId, isManaged }: ClusterResource,
): string | undefined {
  const offline = nodes.find(({ isOnline }) => !isOnline);
  if (offline !== undefined)
    return `${offline.name} is offline, and a deployment needs both nodes; run crm cluster start there`;
  return isManaged && !nodes.some(({ isMaintenance }) => isMaintenance)
    ? undefined
    : `${xmlId} is unmanaged, or a node is in maintenance mode; end the maintenance first`;
}

/** Stops the project and clears its failures. If this node dies, the other one starts it. */
export async function stopProject(target: Target): Promise<StepResult> {
  const { shell, id, startMs, stopMs } = target;
  const held = await override(target, { ...IN_PLACE, 'target-role': 'Stopped' }, startMs + stopMs);
  const stopped = held.ok ? await stopAndWait(shell, [], [id]) : held;
  if (!stopped.ok) return stopped;
  if (findFailure(stopped.value, [id]) === undefined) return stopped;
  const cleared = await runCrmCommands(shell, [['resource', 'cleanup', id]]);
  return cleared.ok ? stopAndWait(shell, [], [id]) : cleared;
}

/**
 * Starts the project, and returns its node once it has been healthy for a while. The agent only warns about a failing
 * container. That rejects a new version, but not the previous one, which may have had the same problem before.
 */
export async function tryProject(
  target: Target,
  version: 'new' | 'previous',
  checkMs = target.startMs,
): Promise<Result<string, string>> {
  const { shell, id, startMs } = target;
  const released = await override(
    target,
    IN_PLACE,
    startMs + Math.max(startMs, checkMs) + MARGIN_MS,
  );
  if (!released.ok) return released;
  const since: { started?: number; passed?: number } = {};
  return followProgress(
    shell,
    startMs + Math.max(startMs, checkMs) + STABLE_MS,
    async (): Promise<Progress<string>> => {
      const status = await readCrmStatus(shell);
      if (!status.ok) return { kind: 'failed', error: status.fault.message };
      const error = findFailure(status.value.found, [id]);
      if (error !== undefined) return { kind: 'failed', error };
      const node = nodeWithRole(status.value.found, id, 'Started');
      if (node === undefined) return { kind: 'pending', text: `waiting for ${id} to start` };
      const now = monotonicNow();
      since.started ??= now;
      const elapsedMs = now - since.started;
      const check = awaitedCheck(status.value, [id]);
      if (check !== undefined && elapsedMs >= checkMs)
        return {
          kind: 'failed',
          error: `the service check of ${id} did not pass within ${checkMs / 1000} s: ${check.reason ?? 'no response'}`,
        };
      const { resourceWarnings = [] } = status.value.cluster;
      const warnings = resourceWarnings.filter(
        ({ resource }) => resource.replace(/:\d+$/, '') === id && version === 'new',
      );
      const trouble = [containerProgress(warnings, elapsedMs, startMs), check].find(Boolean);
      if (trouble !== undefined) return trouble;
      since.passed ??= now;
      return now - since.passed < STABLE_MS
        ? { kind: 'pending', text: `checking that ${id} keeps running` }
        : { kind: 'done', value: node.name };
    },
  );
}

/** Returns undefined if the agent reports no failing or starting container. */
export function containerProgress(
  warnings: readonly { readonly code: string; readonly message: string }[],
  elapsedMs: number,
  startMs: number,
): Progress<string> | undefined {
  const starting = warnings.find(({ code }) => code === CONTAINER_WARNINGS.starting);
  const warning = warnings.find(({ code }) => code === CONTAINER_WARNINGS.failed) ?? starting;
  if (warning === undefined) return undefined;
  // A container may exit until its database is ready.
  return elapsedMs < (starting === undefined ? Math.min(SETTLE_MS, startMs) : startMs)
    ? { kind: 'pending', text: warning.message }
    : { kind: 'failed', error: warning.message };
}

export function endOverride({ shell, id }: Target): Promise<StepResult> {
  return commitEdits(shell, id, withoutOverride(id));
}

export function setLocalStorage(
  { shell, id }: Target,
  local: readonly string[],
): Promise<StepResult> {
  return commitEdits(shell, id, parameterEdit(id, 'local', local.join(',') || null));
}

/** Raises the explicit timeouts that are shorter than `seconds`. */
export function raiseTimeouts(
  target: Target,
  seconds: Readonly<Record<'start' | 'stop', number>>,
): Promise<StepResult> {
  const raise = (cib: XmlElement, [action, needed]: readonly [string, number]): XmlElement => {
    const resource = findResourceElement(cib, target.id);
    const op =
      resource &&
      [...everyElement(resource)].find(
        ({ name, attributes }) => name === 'op' && attributes['name'] === action,
      );
    if (
      op === undefined ||
      (parseDurationLeniently(op.attributes['timeout']) ?? Infinity) >= needed * 1000
    )
      return cib;
    return replaceXmlElement(cib, op, {
      ...op,
      attributes: { ...op.attributes, timeout: `${needed}s` },
    });
  };
  return commitEdits(target.shell, target.id, (cib) =>
    ok(Object.entries(seconds).reduce(raise, cib)),
  );
}

async function override(
  { shell, id }: Target,
  meta: Readonly<Record<string, string>>,
  durationMs: number,
): Promise<StepResult> {
  return commitEdits(shell, id, await expiringOverride(shell, id, meta, durationMs + MARGIN_MS));
}
