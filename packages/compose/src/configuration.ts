/** Reads the output of `compose config`. */
import { fail, hostInstallAdvice, ok, parseJsonText, type Result } from '@holdfast/base';
import type { RunEngine } from './project.ts';
import { composeCommand, type ComposeSettings, engineCommand } from './settings.ts';

type Table<Value> = Readonly<Record<string, Value>>;

export type MountDefinition = {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly bind?: object;
  readonly volume?: object;
};

type DeviceRequest = { readonly driver?: string };

export type ServiceDefinition = {
  readonly image?: string;
  readonly restart?: string;
  readonly scale?: number;
  readonly deploy?: {
    readonly replicas?: number;
    readonly resources?: {
      readonly limits?: { readonly cpus?: number | string };
      readonly reservations?: { readonly devices?: readonly DeviceRequest[] };
    };
    readonly restart_policy?: { readonly condition?: string; readonly max_attempts?: number };
  };
  readonly depends_on?: Table<{ readonly condition?: string; readonly required?: boolean }>;
  readonly healthcheck?: {
    readonly test?: readonly string[];
    readonly disable?: boolean;
    readonly interval?: string;
    readonly timeout?: string;
    readonly start_period?: string;
    readonly retries?: number;
  };
  readonly stop_grace_period?: string;
  readonly ports?: readonly {
    readonly published?: string | number;
    readonly host_ip?: string;
    readonly protocol?: string;
  }[];
  readonly volumes?: readonly MountDefinition[];
  readonly volumes_from?: readonly string[];
  readonly tmpfs?: string | readonly string[];
  readonly hostname?: string;
  readonly uts?: string;
  readonly ipc?: string;
  readonly pid?: string;
  readonly network_mode?: string;
  readonly networks?: Table<{
    readonly ipv4_address?: string;
    readonly mac_address?: string;
  } | null>;
  readonly mac_address?: string;
  readonly external_links?: readonly string[];
  readonly devices?: readonly (string | { readonly source: string })[];
  readonly gpus?: readonly DeviceRequest[];
  readonly blkio_config?: Table<
    number | readonly { readonly path?: string; readonly Path?: string }[]
  >;
  readonly cpus?: number | string;
  readonly cpuset?: string;
  readonly runtime?: string;
  readonly logging?: { readonly driver?: string };
  readonly security_opt?: readonly string[];
  readonly use_api_socket?: boolean;
  readonly pre_stop?: readonly object[];
};

/** A volume or a network. */
export type ObjectDefinition = {
  readonly name?: string;
  readonly external?: boolean;
  readonly driver?: string;
  readonly driver_opts?: Table<string>;
};

export type Configuration = {
  readonly name: string;
  readonly services: Table<ServiceDefinition>;
  readonly volumes?: Table<ObjectDefinition>;
  readonly networks?: Table<ObjectDefinition>;
  readonly configs?: Table<{ readonly file?: string }>;
  readonly secrets?: Table<{ readonly file?: string }>;
};

const UNSUPPORTED = /podman-compose|docker-compose version 1/;

export async function readConfiguration(
  run: RunEngine,
  settings: ComposeSettings,
): Promise<Result<Configuration, string>> {
  const files = settings.files.join(', ');
  const output = await run(composeCommand(settings, 'config', '--format', 'json'));
  if (!output.ok)
    return fail((await findComposeError(run, settings)) ?? `cannot read ${files}: ${output.fault}`);
  // Compose doubles every dollar sign in its output. A parser's message could quote a secret.
  const parsed = parseJsonText(output.value.replaceAll('$$', '$'));
  if (!parsed.ok)
    return fail(`${settings.engine} compose config printed invalid JSON for ${files}`);
  const {
    name = settings.project,
    services = {},
    ...rest
  } = { ...(parsed.value as Partial<Configuration>) };
  if (Object.keys(services).length > 0) return ok({ name, services, ...rest });
  return fail(`${files} has no active service; add one, or set COMPOSE_PROFILES in .env`);
}

/** Returns the reason why the engine cannot run a supported version of Compose, or undefined if it can. */
export async function findComposeError(
  run: RunEngine,
  { engine }: ComposeSettings,
): Promise<string | undefined> {
  const version = await run(engineCommand(engine, 'compose', 'version'));
  const provider = version.ok ? UNSUPPORTED.exec(version.value)?.[0] : undefined;
  if (version.ok && provider === undefined) return undefined;
  const advice = `for Docker Compose 2 or later, ${await hostInstallAdvice(run, 'compose')}`;
  if (version.ok)
    return `${engine} compose runs ${provider ?? ''}, which is not supported; ${advice}`;
  if (!(await run(engineCommand(engine, '--version'))).ok)
    return `cannot run ${engine} compose (${version.fault}); for ${engine}, ${await hostInstallAdvice(run, engine)}; ${advice}`;
  // Compose 1 is a separate program, which the engine does not know.
  const separate = await run(['docker-compose', 'version']);
  return separate.ok && UNSUPPORTED.test(separate.value)
    ? `docker-compose is Compose 1, which is not supported; ${advice}`
    : `cannot run ${engine} compose (${version.fault}); ${advice}`;
}
