/** Runs Kine and checks whether Kubernetes can use it. */
import {
  failed,
  findServiceProcess,
  monitorServiceProcess,
  OCF,
  type Outcome,
  resourceFileName,
  type ServiceProcess,
  startServiceProcess,
  stopServiceProcess,
  success,
  type TimedAgentContext,
  unknownStateWarning,
  withWarnings,
} from '@holdfast/agent';
import { diagnoseDatabase, QUERY_MS } from './database.ts';
import { callEtcd, type EtcdAnswer, type EtcdTls } from '@holdfast/base/etcd-call';
import { readMonitorTls } from './tls.ts';
import { databaseCheckFile, type KineExposure, kineWarnings } from './warnings.ts';

export type KineSettings = KineExposure & {
  readonly process: ServiceProcess;
  /** If set, Kine's output goes to this file instead of the resource's log. */
  readonly logFile: string | undefined;
  /** How long a monitor tolerates an unresponsive database. */
  readonly databaseTimeoutMs: number;
};

type Asked = TimedAgentContext & {
  readonly resource: string;
  readonly checkLevel: number;
  readonly meta: Readonly<Record<string, string>>;
};

/** A request to read the key `health`, as sent by `etcdctl endpoint health` and the Kubernetes API server. */
const HEALTH_REQUEST = Buffer.from('\x0a\x06health');
const HEALTH_LIMIT_MS = 5000;
const START_POLL_MS = 100;
/**
 * Fraction of the timeout that the start operation may use. Giving up before the timeout expires lets the agent report
 * the reason for the failure.
 */
const START_SHARE = 0.9;
/** Largest fraction of that time that is reserved for finding out why the database cannot be used. */
const DIAGNOSIS_SHARE = 0.2;
/** Kine retries a rejected login for five minutes before it listens, so a start checks the login at this interval. */
const LOGIN_CHECK_MS = 5000;
/** Kine ignores SIGTERM during those retries, and has no requests to finish. */
const STARTING_STOP_MS = 1000;
const KILL_MS = 1000;
const START_LIMIT_MS = 60_000;
/**
 * How long a start keeps restarting Kine. Kine exits if its first database queries fail, as happens during a database
 * failover or when two instances create their tables at the same time.
 */
const RESTARTS_MS = 10_000;
const RESTART_PAUSE_MS = 500;

/** Starts Kine. Succeeds once keys can be read. */
export async function startKine(world: Asked, settings: KineSettings): Promise<Outcome> {
  await world.files.remove(failingSinceFile(world));
  const tls = await readMonitorTls(world, settings.tls);
  if (!tls.ok) return failed(tls.fault, OCF.notInstalled);
  const limitMs = Number(world.meta['timeout'] ?? START_LIMIT_MS) * START_SHARE;
  const diagnosisMs = Math.min(QUERY_MS, Math.ceil(limitMs * DIAGNOSIS_SHARE));
  await world.files.write(startingFile(world), '');
  const outcome = await startWithRestarts(world, settings, tls.value, limitMs - diagnosisMs);
  if (outcome.code === OCF.ok) {
    await world.files.remove(startingFile(world));
    return checkStarted(world, settings);
  }
  const problem =
    outcome.code === OCF.error ? await diagnoseDatabase(world, settings, diagnosisMs) : undefined;
  if (problem !== undefined) {
    world.log('info', outcome.reason);
    return failed(`Kine cannot use its database: ${problem.message}`);
  }
  const log = settings.logFile ?? `crm resource log ${world.resource}`;
  return failed(`${outcome.reason}; see ${log}`, outcome.code);
}

async function startWithRestarts(
  world: Asked,
  settings: KineSettings,
  tls: EtcdTls | undefined,
  limitMs: number,
): Promise<Outcome> {
  const from = world.monotonicNow();
  const restartsUntil = from + Math.min(RESTARTS_MS, limitMs);
  for (;;) {
    const outcome = await startOnce(world, settings, tls, from + limitMs);
    const mayRestart =
      outcome.code === OCF.error &&
      world.monotonicNow() + RESTART_PAUSE_MS < restartsUntil &&
      (await findServiceProcess(world, settings.process)) === undefined;
    if (!mayRestart) return outcome;
    await world.sleep(RESTART_PAUSE_MS);
  }
}

/**
 * Verifies that Kine requires client certificates if it is configured to. A wrapper script or an older Kine may
 * ignore that option.
 */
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
  if (started.code !== OCF.ok) return started;
  let checkAt = world.monotonicNow() + LOGIN_CHECK_MS;
  for (;;) {
    const leftMs = Math.max(START_POLL_MS, until - world.monotonicNow());
    const health = await readHealthKey(settings, tls, Math.min(HEALTH_LIMIT_MS, leftMs));
    // Check the process before trusting the response, which may come from another server on the same port.
    const running = await monitorServiceProcess(world, process);
    if (running.code !== OCF.ok)
      return failed(`Kine exited: ${running.reason || 'check that the database is reachable'}`);
    if (health.kind === 'answered') return success;
    if (world.monotonicNow() >= until)
      return failed(
        `Kine is running, but no key can be read at ${listenAddress}: ${health.reason}`,
      );
    if (world.monotonicNow() >= checkAt && world.monotonicNow() + QUERY_MS < until) {
      const problem = await diagnoseDatabase(world, settings, QUERY_MS);
      if (problem?.isPermanent === true) return failed(problem.message);
      checkAt = world.monotonicNow() + LOGIN_CHECK_MS;
    }
    await world.sleep(START_POLL_MS);
  }
}

/**
 * On SIGTERM, Kine waits for its watchers, which never leave. With a database server, it is therefore killed: it keeps
 * no data itself, and acknowledges a write only after the server has committed it.
 */
export async function stopKine(world: Asked, settings: KineSettings): Promise<Outcome> {
  const { process, endpoint } = settings;
  const isStarting = (await world.files.read(startingFile(world))) !== undefined;
  const stopTimeoutMs = Math.min(process.stopTimeoutMs, isStarting ? STARTING_STOP_MS : Infinity);
  const stopped = await stopServiceProcess(world, {
    ...process,
    ...(hasDatabaseServer(endpoint)
      ? { stopSignal: 'SIGKILL', stopTimeoutMs: KILL_MS }
      : { stopTimeoutMs }),
  });
  if (stopped.code === OCF.ok)
    for (const file of [startingFile(world), failingSinceFile(world), databaseCheckFile(world)])
      await world.files.remove(file);
  return stopped;
}

export function hasDatabaseServer(endpoint: string): boolean {
  return /^(?:postgres|mysql)/.test(endpoint);
}

/** Checks that Kine is running. With a `checkLevel` of 10 or more, it also reads a key. */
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
      {
        code: 'not-checked',
        harmless: true,
        message: `Kine's health cannot be checked: ${tls.fault}`,
      },
      unknownStateWarning('no key was read from Kine'),
    ]);
  const health = await readHealthKey(settings, tls.value, HEALTH_LIMIT_MS);
  switch (health.kind) {
    case 'answered':
      await world.files.remove(failingSinceFile(world));
      return success;
    case 'silent':
      return failed(`Kine is running, but is not responding at ${listenAddress}: ${health.reason}`);
    case 'refused':
      return waitForDatabase(world, settings, health.reason);
  }
}

/**
 * Reports failed reads as a warning until `databaseTimeoutMs` has passed. A database is unavailable for a while
 * during a failover, and restarting Kine would not help.
 */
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

/** Returns the path of the file that records when reads started to fail. */
function failingSinceFile({ stateFolder, resource }: Asked): string {
  return `${stateFolder}/kine-${resourceFileName(resource)}.failing`;
}

/** Returns the path of the file that exists from the beginning of a start until Kine has served a request. */
function startingFile({ stateFolder, resource }: Asked): string {
  return `${stateFolder}/kine-${resourceFileName(resource)}.starting`;
}
