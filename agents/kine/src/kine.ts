/** Runs Kine, and tells whether Kubernetes can use it. */
import {
  failed,
  findServiceProcess,
  monitorServiceProcess,
  OCF,
  type Outcome,
  type ServiceProcess,
  startServiceProcess,
  stopServiceProcess,
  success,
  type TimedAgentContext,
  withWarnings,
} from '@holdfast/agent';
import { callEtcd, type EtcdAnswer, type EtcdTls } from './etcd-call.ts';
import { readMonitorTls } from './tls.ts';
import { databaseCheckFile, type KineExposure, kineWarnings } from './warnings.ts';

export type KineSettings = KineExposure & {
  readonly process: ServiceProcess;
  /** If it is set, Kine's output goes there instead of the resource's log. */
  readonly logFile: string | undefined;
  /** For how long a monitor puts up with a database that does not answer. */
  readonly databaseTimeoutMs: number;
};

type Asked = TimedAgentContext & {
  readonly resource: string;
  readonly checkLevel: number;
  readonly meta: Readonly<Record<string, string>>;
};

/** A read of the key `health`, as `etcdctl endpoint health` and the API server of Kubernetes do it. */
const HEALTH_REQUEST = Buffer.from('\x0a\x06health');
const HEALTH_LIMIT_MS = 5000;
const START_POLL_MS = 100;
/** A start that gives up before it is killed can say why. */
const START_SHARE = 0.9;
const START_LIMIT_MS = 60_000;
/** Kine ends where its database does not take its first words: it fails over, or two make their tables at once. */
const RESTARTS_MS = 10_000;
const RESTART_PAUSE_MS = 500;

/** Succeeds when keys can be read. */
export async function startKine(world: Asked, settings: KineSettings): Promise<Outcome> {
  await world.files.remove(failingSinceFile(world));
  const tls = await readMonitorTls(world, settings.tls);
  if (!tls.ok) return failed(tls.fault, OCF.notInstalled);
  const limitMs = Number(world.meta['timeout'] ?? START_LIMIT_MS) * START_SHARE;
  const from = world.monotonicNow();
  const restartsUntil = from + Math.min(RESTARTS_MS, limitMs);
  for (;;) {
    const outcome = await startOnce(world, settings, tls.value, from + limitMs);
    if (outcome.code === OCF.ok) return checkStarted(world, settings);
    const mayRestart =
      outcome.code === OCF.error &&
      world.monotonicNow() + RESTART_PAUSE_MS < restartsUntil &&
      (await findServiceProcess(world, settings.process)) === undefined;
    if (!mayRestart) return outcome;
    await world.sleep(RESTART_PAUSE_MS);
  }
}

/** A wrapper script or an older Kine may ignore the option that requires client certificates. */
async function checkStarted(world: Asked, settings: KineSettings): Promise<Outcome> {
  const anonymous =
    settings.tls?.clientCa === undefined
      ? undefined
      : await readHealthKey(settings, {}, HEALTH_LIMIT_MS);
  if (anonymous?.kind !== 'answered')
    return withWarnings(success, await kineWarnings(world, settings));
  await stopServiceProcess(world, settings.process);
  return failed(
    'Kine accepts clients without a certificate; install a version that supports --trusted-ca-file',
    OCF.notInstalled,
  );
}

async function startOnce(
  world: Asked,
  settings: KineSettings,
  tls: EtcdTls | undefined,
  until: number,
): Promise<Outcome> {
  const { process, listenAddress } = settings;
  const started = await startServiceProcess(world, process);
  if (started.code !== OCF.ok) return failed(withLog(started.reason, settings), started.code);
  for (;;) {
    const leftMs = Math.max(START_POLL_MS, until - world.monotonicNow());
    const health = await readHealthKey(settings, tls, Math.min(HEALTH_LIMIT_MS, leftMs));
    // The process is checked first: the answer may come from another server that has the port.
    const running = await monitorServiceProcess(world, process);
    if (running.code !== OCF.ok)
      return failed(
        withLog(
          `Kine exited: ${running.reason || 'check that the database is reachable'}`,
          settings,
        ),
      );
    if (health.kind === 'answered') return success;
    if (world.monotonicNow() >= until)
      return failed(
        `Kine is running, but no key can be read at ${listenAddress}: ${health.reason}`,
      );
    await world.sleep(START_POLL_MS);
  }
}

export async function stopKine(world: Asked, { process }: KineSettings): Promise<Outcome> {
  const stopped = await stopServiceProcess(world, process);
  if (stopped.code === OCF.ok)
    for (const file of [failingSinceFile(world), databaseCheckFile(world)])
      await world.files.remove(file);
  return stopped;
}

/** `checkLevel` 10 reads a key. */
export async function monitorKine(world: Asked, settings: KineSettings): Promise<Outcome> {
  const running = await monitorServiceProcess(world, settings.process);
  if (running.code !== OCF.ok) return running;
  const outcome = world.checkLevel < 10 ? running : await checkHealth(world, settings);
  return outcome.code === OCF.ok
    ? withWarnings(outcome, await kineWarnings(world, settings))
    : outcome;
}

async function checkHealth(world: Asked, settings: KineSettings): Promise<Outcome> {
  const { listenAddress } = settings;
  const tls = await readMonitorTls(world, settings.tls);
  if (!tls.ok)
    return withWarnings(success, [
      { code: 'not-checked', message: `Kine's health cannot be checked: ${tls.fault}` },
    ]);
  const health = await readHealthKey(settings, tls.value, HEALTH_LIMIT_MS);
  switch (health.kind) {
    case 'answered':
      await world.files.remove(failingSinceFile(world));
      return success;
    case 'silent':
      return failed(`Kine is running, but does not respond at ${listenAddress}: ${health.reason}`);
    case 'refused':
      return waitForDatabase(world, settings, health.reason);
  }
}

/** A database that fails over is away for a while, and Kine is not to blame: another start would not help. */
async function waitForDatabase(
  world: Asked,
  { databaseTimeoutMs }: KineSettings,
  reason: string,
): Promise<Outcome> {
  const file = failingSinceFile(world);
  const since = Number((await world.files.read(file)) ?? Number.NaN);
  if (Number.isNaN(since)) await world.files.write(file, `${world.monotonicNow()}\n`);
  const failingMs = Number.isNaN(since) ? 0 : world.monotonicNow() - since;
  const text = `Kine has been unable to read keys for ${Math.round(failingMs / 1000)} s: ${reason}`;
  if (failingMs >= databaseTimeoutMs) return failed(text);
  return withWarnings(success, [{ code: 'database-unavailable', message: text }]);
}

function readHealthKey(
  { listenAddress }: KineSettings,
  tls: EtcdTls | undefined,
  limitMs: number,
): Promise<EtcdAnswer> {
  const message = HEALTH_REQUEST;
  return callEtcd({ address: listenAddress, method: 'KV/Range', message, limitMs, tls });
}

/** Since when no key can be read. */
function failingSinceFile({ stateFolder, resource }: Asked): string {
  return `${stateFolder}/kine-${resource}.failing`;
}

function withLog(reason: string, { logFile }: KineSettings): string {
  return logFile === undefined ? reason : `${reason}; see ${logFile}`;
}
