/**
 * Identifies the resolved configuration of a project, in a way that does not depend on the version of Compose.
 *
 * Versions differ in the defaults that they print, and in the form of some values, so only the listed settings count.
 * The nodes also compare the project's files. The digest adds what Compose has read from files that were not found.
 */
import { ownValue, sha256 } from '@holdfast/base';
import type { Configuration } from './configuration.ts';

/** Change this together with the digest, so that nodes with different releases do not compare theirs. */
export const COMPOSE_DIGEST_BASIS = 'settings-1';

/** Selects fields, each with its own shape. `*` stands for every key. A list has the shape of its items. */
type Shape = typeof VALUE | { readonly [key: string]: Shape };

const VALUE = 'value';
const fields = (names: string): Record<string, Shape> =>
  Object.fromEntries(names.split(' ').map((name) => [name, VALUE]));

const OBJECT = {
  ...fields('name driver external file content environment'),
  driver_opts: { '*': VALUE },
} as const;
const SERVICE: Shape = {
  ...fields('image command entrypoint user group_add working_dir hostname container_name restart'),
  ...fields('network_mode pid ipc privileged read_only cap_add cap_drop security_opt dns tmpfs'),
  ...fields('cpus cpuset mem_limit shm_size scale stop_signal stop_grace_period volumes_from'),
  environment: { '*': VALUE },
  labels: { '*': VALUE },
  sysctls: { '*': VALUE },
  ports: fields('host_ip published target protocol'),
  volumes: fields('type source target read_only'),
  configs: fields('source'),
  secrets: fields('source'),
  depends_on: { '*': fields('condition') },
  networks: { '*': fields('aliases ipv4_address ipv6_address') },
  healthcheck: fields('test disable interval timeout retries start_period'),
  deploy: { replicas: VALUE, resources: { limits: fields('cpus memory') } },
};
const PROJECT: Shape = {
  name: VALUE,
  services: { '*': SERVICE },
  ...Object.fromEntries(
    ['volumes', 'networks', 'configs', 'secrets'].map((kind) => [kind, { '*': OBJECT }]),
  ),
};

export function configurationDigest(configuration: Configuration): string {
  return sha256(JSON.stringify(settingsOf(configuration, PROJECT, []).sort()));
}

/** Returns a line for each value and each key that the user has named. An absent value equals null and false. */
function settingsOf(value: unknown, shape: Shape, path: readonly string[]): string[] {
  if (Array.isArray(value))
    return value.flatMap((item, index) => settingsOf(item, shape, [...path, String(index)]));
  if (typeof value === 'string' || typeof value === 'number' || value === true)
    return [JSON.stringify([...path, String(value)])];
  if (typeof value !== 'object' || value === null || shape === VALUE) return [];
  const { '*': any } = shape;
  return Object.entries(value).flatMap(([key, item]) => {
    const inner = [...path, key];
    if (any !== undefined) return [JSON.stringify(inner), ...settingsOf(item, any, inner)];
    const own = ownValue(shape, key);
    return own === undefined ? [] : settingsOf(item, own, inner);
  });
}
