/** Lists the containers of a project, with or without the engine. */
import { fail, ok, type Result } from '@holdfast/agent';
import { parseJsonText } from '@holdfast/base';
import { type Operation, runEngine, within } from './operation.ts';
import { containerProcesses } from './processes.ts';

export type Container = {
  readonly id: string;
  readonly name: string;
  readonly service: string;
  readonly dependencies: readonly string[];
  /** Whether `compose run` created the container. */
  readonly isOneOff: boolean;
  readonly status: string;
  readonly health: string | undefined;
  readonly exitCode: number;
  readonly startedAt: string;
  /** Whether Podman reports that a user has stopped the container. */
  readonly isStoppedByUser: boolean;
  /** The ID of the container whose network namespace this one shares. */
  readonly networkOwner: string | undefined;
  readonly restartPolicy: string;
  readonly stopSignal: string;
  readonly graceMs: number;
};

/** The output of `inspect`. Docker's config.v2.json has the same `Name` and `Config`. */
type Inspected = {
  readonly Id: string;
  readonly Name?: string;
  readonly Config?: {
    readonly Labels?: Readonly<Record<string, string>> | null;
    readonly StopSignal?: string | number;
    readonly StopTimeout?: number;
  };
  readonly State?: {
    readonly Status?: string;
    readonly ExitCode?: number;
    readonly StartedAt?: string;
    readonly StoppedByUser?: boolean;
    readonly Health?: { readonly Status?: string } | null;
  };
  readonly HostConfig?: {
    readonly RestartPolicy?: { readonly Name?: string };
    readonly NetworkMode?: string;
  };
  /** Only in config.v2.json. */
  readonly HasBeenManuallyStopped?: boolean;
};

const LABEL = 'com.docker.compose';
const QUERY_MS = 15_000;

export async function listContainers(
  operation: Operation,
): Promise<Result<readonly Container[], string>> {
  const limited = within(operation, QUERY_MS);
  const first = await queryContainers(limited);
  // A container may have been removed between the two commands.
  return first.ok ? first : queryContainers(limited);
}

/** Returns the project's running containers from Docker's files. Podman has no daemon that could be down. */
export async function findContainersOnDisk(operation: Operation): Promise<readonly Container[]> {
  const { settings, system } = operation;
  const ids = [...containerProcesses(system).keys()];
  if (settings.engine !== 'docker' || ids.length === 0) return [];
  const found: Container[] = [];
  for (const id of ids) {
    const stored: Inspected = await readStoredContainer(operation, id);
    if (labelOf(stored, 'project') === settings.project) found.push(containerOf(stored));
  }
  return found;
}

/** Returns Docker's own file about a container. Only `Id` is set if the file cannot be read. */
export async function readStoredContainer(operation: Operation, id: string): Promise<Inspected> {
  const root = await dockerDirectory(operation);
  return { ...(await readJson(operation, `${root}/containers/${id}/config.v2.json`)), Id: id };
}

export function isActive({ status }: Container): boolean {
  return ['running', 'paused', 'restarting', 'stopping'].includes(status);
}

export function idsOf(containers: readonly Container[]): readonly string[] {
  return containers.map(({ id }) => id);
}

async function queryContainers(
  operation: Operation,
): Promise<Result<readonly Container[], string>> {
  const { engine, project } = operation.settings;
  const filter = `label=${LABEL}.project=${project}`;
  const listed = await runEngine(operation, 'ps', '--all', '--quiet', '--filter', filter);
  if (!listed.ok) return listed;
  const ids = listed.value.match(/\S+/g);
  if (ids === null) return ok([]);
  const output = await runEngine(operation, 'inspect', '--type=container', ...ids);
  if (!output.ok) return output;
  const parsed = parseJsonText(output.value);
  if (!parsed.ok || !Array.isArray(parsed.value))
    return fail(`${engine} inspect printed invalid JSON`);
  const own = (parsed.value as Inspected[]).filter((each) => labelOf(each, 'project') === project);
  return ok(own.map(containerOf));
}

function labelOf({ Config: config }: Inspected, name: string): string {
  return config?.Labels?.[`${LABEL}.${name}`] ?? '';
}

function containerOf(inspected: Inspected): Container {
  const { Id: id, Name: name = id, Config: config = {} } = inspected;
  const { StopSignal: signal = 'TERM', StopTimeout: seconds = 10 } = config;
  return {
    id,
    name: name.replace(/^\//, ''),
    service: labelOf(inspected, 'service'),
    dependencies: labelOf(inspected, 'depends_on')
      .split(',')
      .map((each) => each.replace(/:.*/, '')),
    isOneOff: labelOf(inspected, 'oneoff') === 'True',
    ...stateOf(inspected),
    ...hostSettingsOf(inspected),
    stopSignal: String(signal).replace(/^SIG/, ''),
    graceMs: 1000 * (seconds > 0 ? seconds : 10),
  };
}

function hostSettingsOf({
  HostConfig: host = {},
}: Inspected): Pick<Container, 'restartPolicy' | 'networkOwner'> {
  return {
    restartPolicy: host.RestartPolicy?.Name || 'no',
    networkOwner: /^container:(.+)/.exec(host.NetworkMode ?? '')?.[1],
  };
}

function stateOf({
  State: state = {},
}: Inspected): Pick<Container, 'status' | 'health' | 'exitCode' | 'startedAt' | 'isStoppedByUser'> {
  const { Status: status = 'running', ExitCode: exitCode = 0, StartedAt: startedAt = '' } = state;
  return {
    status,
    exitCode,
    startedAt,
    health: state.Health?.Status,
    isStoppedByUser: state.StoppedByUser === true,
  };
}

async function dockerDirectory(operation: Operation): Promise<string> {
  const settings: { 'data-root'?: string } = await readJson(operation, '/etc/docker/daemon.json');
  return settings['data-root'] ?? '/var/lib/docker';
}

async function readJson({ context }: Operation, path: string): Promise<object> {
  const parsed = parseJsonText((await context.files.read(path).catch(() => undefined)) ?? '');
  return parsed.ok ? { ...(parsed.value as object) } : {};
}
