/** Derives how each service starts and stops. */
import type { Configuration, ServiceDefinition } from './configuration.ts';
import type { ImageCheck, Images } from './images.ts';
import type { ComposeService, PublishedPort, RestartPolicy, ServiceDependency } from './project.ts';

const UNIT_SECONDS: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 0.001 };

/** The time for the `pre_stop` hooks of a service, in addition to its grace period. */
export const STOP_HOOK_SECONDS = 30;

export function describeServices(
  configuration: Configuration,
  images: Images,
): readonly ComposeService[] {
  return Object.entries(configuration.services).map(([name, service]) => {
    const image = imageName(configuration, name);
    const startSeconds = healthSeconds(service.healthcheck, images.get(image)?.check);
    const policy = restartPolicyOf(service);
    const isServer = startSeconds > 0 || service.ports !== undefined;
    const isJob = isAwaited(configuration, name) || (/^(no|on-failure)/.test(policy) && !isServer);
    return {
      name,
      image,
      isJob,
      startSeconds,
      needsHostname: hostnameSource(service) === 'agent',
      hasStopHooks: (service.pre_stop ?? []).length > 0,
      engineSocket: engineSocketOf(service),
      mayBeJob: !isJob && policy === '' && service.ports === undefined,
      replicas: replicasOf(service),
      restart: parseRestartPolicy(policy),
      dependencies: dependenciesOf(service),
      hasPorts: service.ports !== undefined,
      stopSeconds: Math.ceil(parseSeconds(service.stop_grace_period ?? '10s')),
    };
  });
}

export function imageName({ name, services }: Configuration, service: string): string {
  return services[service]?.image ?? `${name}-${service}`;
}

export function replicasOf(service: ServiceDefinition | undefined): number {
  return service?.scale ?? service?.deploy?.replicas ?? 1;
}

/** A read-only mount does not restrict the requests that a socket accepts. */
export function engineSocketOf({
  volumes = [],
  use_api_socket,
}: ServiceDefinition): string | undefined {
  if (use_api_socket === true) return '/var/run/docker.sock';
  return volumes
    .map(({ source = '' }) => source)
    .find((path) => /\/(docker|podman)\.sock$|^(\/var)?\/run(\/podman)?\/?$/.test(path));
}

/** Replicas need distinct names, and a client of the engine may look up its own container by its host name. */
export function hostnameSource(
  service: ServiceDefinition,
): 'file' | 'node' | 'container-id' | 'agent' {
  const { hostname, uts, network_mode: mode = '' } = service;
  if (hostname !== undefined || /^(service|container):/.test(mode)) return 'file';
  if (uts === 'host' || mode === 'host') return 'node';
  return replicasOf(service) > 1 || engineSocketOf(service) !== undefined
    ? 'container-id'
    : 'agent';
}

/** Leaves out the ports that the engine chooses. */
export function publishedPorts({ services }: Configuration): readonly PublishedPort[] {
  return Object.values(services)
    .flatMap(({ ports = [] }) => ports)
    .filter(({ published }) => Number(published) > 0)
    .map(({ published, host_ip: address, protocol }) => ({
      port: Number(published),
      address,
      protocol: protocol === 'udp' ? 'udp' : 'tcp',
    }));
}

function restartPolicyOf({ deploy, restart = '' }: ServiceDefinition): string {
  const { condition, max_attempts: attempts = 0 } = deploy?.restart_policy ?? {};
  return condition === undefined ? restart : `${condition}:${attempts}`;
}

function parseRestartPolicy(text: string): RestartPolicy {
  const [name = '', attempts = 0] = text.split(':');
  if (name === 'on-failure') return { when: name, attemptsMax: Number(attempts) };
  const isAlways = ['always', 'unless-stopped', 'any'].includes(name);
  return { when: isAlways ? 'always' : 'no', attemptsMax: 0 };
}

function dependenciesOf(definition: ServiceDefinition): readonly ServiceDependency[] {
  return Object.entries(definition.depends_on ?? {}).map(
    ([service, { condition = 'service_started', required = true }]) => ({
      service,
      condition,
      isRequired: required,
    }),
  );
}

function isAwaited({ services }: Configuration, name: string): boolean {
  return Object.values(services).some(
    (other) => other.depends_on?.[name]?.condition === 'service_completed_successfully',
  );
}

function healthSeconds(own: ServiceDefinition['healthcheck'] = {}, image: ImageCheck = {}): number {
  const [kind = 'NONE'] = own.test ?? image.Test ?? [];
  if (own.disable === true || kind === 'NONE') return 0;
  const seconds = (text: string | undefined, nanoseconds = 30e9): number =>
    text === undefined ? nanoseconds / 1e9 : parseSeconds(text);
  const attempt = seconds(own.interval, image.Interval) + seconds(own.timeout, image.Timeout);
  const retries = own.retries ?? image.Retries ?? 3;
  return Math.ceil(seconds(own.start_period, image.StartPeriod ?? 0) + retries * attempt);
}

/** Parses a duration such as `1m30s`. */
function parseSeconds(text: string): number {
  return [...text.matchAll(/([\d.]+)([^\d.]+)/g)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (UNIT_SECONDS[unit] ?? 0),
    0,
  );
}
