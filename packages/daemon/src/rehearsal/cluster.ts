/** Implements the operations of a rehearsal on a running node. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow, nodeName, type Result, wallClockNow } from '@holdfast/base';
import { type Cib, formatCibVersion, type XmlElement } from '@holdfast/cib';
import { cibSnapshot } from '@holdfast/controller';
import { type SafeFenceDelay, withSafeFenceDelay } from '@holdfast/fencing';
import type { FailoverReadiness, RpcFault } from '@holdfast/ipc';
import {
  readNodeActivity,
  readNodeMachine,
  untestedFencePaths,
  watchdogDeviceOf,
} from '@holdfast/node';
import type { RingThread } from '@holdfast/ring-thread';
import { type Cluster, readClusterStatus } from '@holdfast/status';
import { outcome } from '../api/errors.ts';
import { surveyChanges } from '../members/changes.ts';
import type { NodeDiagnostics } from '../members/diagnostics.ts';
import { examineMembers } from '../members/preflight.ts';
import type { AlertCaller } from '../node/alert-caller.ts';
import { readPreflightReports } from '../preflight/report.ts';
import type { PreflightDriver } from '../preflight/watch.ts';
import { measuredFenceDelay } from '../readiness/fence-delay.ts';
import type { NodeReadinessWatch } from '../readiness/open.ts';
import type { ServiceWatch } from '../services/watch.ts';
import { watchdogDrillObstacle, type WatchdogService } from '../watchdog/service.ts';
import { type Ban, type BanOwner, hasBans, replaceBans } from './bans.ts';
import { isUrlCheck, runClientCheck } from './client-check.ts';
import type { RehearsalCall, RehearsalCluster } from './context.ts';
import type { HostNamedPaths } from './host-named-data.ts';
import { type ClusterSituation, readSituation } from './placement.ts';
import type { RehearsalRecord } from './record.ts';
import { activeNodeFor, isServiceTarget, runServiceTarget } from './service-checks.ts';

export type RehearsalDriver = PreflightDriver & {
  readonly parts: { readonly ring: Pick<RingThread, 'status'>; readonly alerts: AlertCaller };
  readonly diagnostics: NodeDiagnostics;
  readonly services: ServiceWatch;
  readonly watchdogs: WatchdogService;
  readonly readiness: NodeReadinessWatch;
};

type Responses = {
  readonly start: RehearsalRecord | null;
  readonly lead: RehearsalRecord;
  readonly readiness: FailoverReadiness;
  readonly cancel: null;
  readonly check: string | null;
  readonly 'host-named-paths': HostNamedPaths;
  readonly listeners: readonly string[];
};

const USER = 'holdfast';
const RESPONSE_MS_MAX = 10_000;
/** Agents also change the configuration during a move, which makes a request stale. */
const CHANGE_ATTEMPTS_MAX = 10;

function valueOf<Value>(result: Result<Value, RpcFault>): Value {
  if (!result.ok) throw new Error(result.fault.message);
  return result.value;
}

export async function callMember<Call extends RehearsalCall>(
  driver: RehearsalDriver,
  node: string,
  params: Call,
): Promise<Responses[Call['kind']]> {
  const limitMs = RESPONSE_MS_MAX + (params.kind === 'check' ? params.timeoutMs : 0);
  const response = await driver.diagnostics.call(
    { method: 'rehearsal', params },
    nodeName(node),
    limitMs,
  );
  return valueOf(response) as Responses[Call['kind']];
}

export async function serveCheck(
  { parts, services }: RehearsalDriver,
  { target, timeoutMs }: RehearsalCall & { readonly kind: 'check' },
): Promise<string | null> {
  if (isServiceTarget(target)) return runServiceTarget(services.checked(), target, timeoutMs);
  if (!isUrlCheck(target) && (await parts.ring.status()).sealing.cipher === 'off')
    return 'commands are not run while cluster traffic is unencrypted (secauth: off); use a URL';
  return runClientCheck(target, timeoutMs);
}

export function openRehearsalCluster(
  driver: RehearsalDriver,
): RehearsalCluster & { readonly status: () => Cluster } {
  const { node, confFile } = driver.parts;
  const { controller } = node;
  const status = (): Cluster => readClusterStatus(cibSnapshot(controller), wallClockNow());
  return {
    self: confFile.configured.self.name,
    now: monotonicNow,
    sleep: (ms) => sleep(ms, undefined, { ref: false }),
    status,
    situation: situationReader(driver, status),
    isIdle: () => readNodeActivity(node) === 'idle',
    membership: () => (controller.view.kind === 'agreed' ? controller.view.id : undefined),
    readiness: (member) =>
      member === undefined
        ? driver.readiness.current()
        : callMember(driver, member, { kind: 'readiness' }),
    runningChange: async () => (await surveyChanges(driver)).running,
    preflight: async () => {
      const { unanswered } = valueOf(await examineMembers(driver, {}));
      const { available } = readSituation(status());
      const silent = unanswered.find((each) => available.includes(each.node));
      if (silent !== undefined)
        throw new Error(`${silent.node} could not be examined: ${silent.reason}`);
    },
    fenceDelay: () => measuredFenceDelay(driver.parts),
    setFenceDelay: (delay) => setFenceDelay(driver, delay),
    setBans: (bans, lifetimeMs) => setBans(driver, 'rehearsal', bans, lifetimeMs),
    ...drills(driver),
    check: (client, target, timeoutMs) =>
      callMember(driver, activeNodeFor(driver.services.checked(), target) ?? client, {
        kind: 'check',
        target,
        timeoutMs,
      }),
    listeners: (host, addresses) => callMember(driver, host, { kind: 'listeners', addresses }),
    hostNamedPaths: (host, others) =>
      callMember(driver, host, { kind: 'host-named-paths', others }),
    resourcePorts: (host) =>
      readPreflightReports(driver.parts.node, [host])
        .preflights.flatMap(({ learned = [] }) => learned)
        .flatMap((fact) => /^tcp \S+ (\d+)/.exec(fact)?.[1] ?? []),
  };
}

function drills(
  driver: RehearsalDriver,
): Pick<RehearsalCluster, 'drill' | 'watchdogOf' | 'drillWatchdog' | 'queryUntestedPaths'> {
  const { node } = driver.parts;
  return {
    drill: async (target, device) => {
      const request = { kind: 'fence', node: nodeName(target), action: 'reboot', device } as const;
      valueOf(outcome(await driver.request(request)));
    },
    watchdogOf: (target) =>
      watchdogDrillObstacle(node, target) === undefined
        ? watchdogDeviceOf(node, nodeName(target))?.id
        : undefined,
    drillWatchdog: async (target, limitMs) => {
      await driver.watchdogs.drill(nodeName(target), limitMs);
    },
    queryUntestedPaths: async () => {
      for (const { target, device, isWatchdog } of untestedFencePaths(node))
        if (!isWatchdog) await driver.request({ kind: 'drill', node: target, device });
    },
  };
}

/** The status is polled on the main thread, so it is read again only after a change. */
function situationReader(
  { parts }: RehearsalDriver,
  status: () => Cluster,
): () => ClusterSituation {
  let last:
    | { readonly identity: readonly unknown[]; readonly situation: ClusterSituation }
    | undefined;
  return () => {
    const cib = cibSnapshot(parts.node.controller);
    const identity = [
      parts.node.controller.store.configuration,
      ...cib.status.nodes.flatMap(({ history, ...rest }) => [history, JSON.stringify(rest)]),
    ];
    if (last === undefined || identity.some((each, index) => each !== last?.identity[index]))
      last = { identity, situation: readSituation(status()) };
    return last.situation;
  };
}

function setFenceDelay(driver: RehearsalDriver, delay: SafeFenceDelay): Promise<void> {
  return changeConfiguration(driver, (root) => {
    const changed = withSafeFenceDelay(root, delay);
    if (!changed.ok) throw new Error(changed.fault);
    return changed.value;
  });
}

export function setBans(
  driver: RehearsalDriver,
  owner: BanOwner,
  bans: readonly Ban[],
  lifetimeMs: number,
): Promise<void> {
  return changeConfiguration(driver, (root, cib) => {
    if (bans.length === 0 && !hasBans(cib.configuration, owner)) return undefined;
    const at = wallClockNow();
    const endMs = at + driver.diagnostics.clocks.aheadMs(cib.dc) + lifetimeMs;
    const until = new Date(endMs).toISOString().replace(/\.\d+/, '');
    const manual = { by: USER, at, isUntilDone: false };
    return replaceBans(
      root,
      owner,
      bans.map((each) => ({ ...each, until, manual })),
    );
  });
}

/** `edit` returns undefined if there is nothing to change. */
export async function changeConfiguration(
  driver: RehearsalDriver,
  edit: (root: XmlElement, cib: Cib) => XmlElement | undefined,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const { root, cib } = readNodeMachine(driver.parts.node);
    const next = edit(root, cib);
    if (next === undefined) return;
    const base = formatCibVersion(cib.version);
    const answer = await driver.request({
      kind: 'replace-configuration',
      base,
      root: next,
      user: USER,
    });
    if (answer.kind === 'receipt') return;
    if (attempt >= CHANGE_ATTEMPTS_MAX) valueOf(outcome(answer));
    await sleep(100);
  }
}
