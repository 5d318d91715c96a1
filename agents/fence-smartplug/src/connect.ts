/** Finds out which API a plug has, and remembers that and its login from one action to the next. */
import type { DeviceAnswer } from '@holdfast/agent';
import { errorMessage, fail, ok } from '@holdfast/base';
import {
  type DeviceEndpoint,
  httpTransport,
  identityOf,
  numberAt,
  readEndpoint,
  textAt,
} from '@holdfast/device-http';
import { type PlugClient, request } from './client.ts';
import type { DigestNonce } from './digest.ts';
import type { Firmware } from './firmware.ts';
import type { PlugContext } from './parameters.ts';
import { SHELLY, SHELLY_GEN1 } from './shelly.ts';
import { isTasmota, TASMOTA } from './tasmota.ts';

const HTTP_PORT = 80;
const HTTPS_PORT = 443;
const FORGOTTEN_AFTER_MS = 3_600_000;
const FIRMWARES = { auto: undefined, shelly: SHELLY, 'shelly-gen1': SHELLY_GEN1, tasmota: TASMOTA };

type PlugMemory = {
  readonly nonces: DigestNonce[];
  detected?: Firmware | undefined;
  certificateValidUntilMs?: number;
  usedAtMs: number;
};

export type Plug = {
  readonly client: PlugClient;
  readonly firmware: Firmware;
  readonly memory: PlugMemory;
};

const memories = new Map<string, PlugMemory>();
/** All steps of one action share a context, so `password_script` runs once per action. */
const endpoints = new WeakMap<PlugContext, DeviceAnswer<DeviceEndpoint>>();

/** Runs `work` with the configured plug, and turns an exception into an error that names the plug. */
export async function withPlug<Value>(
  context: PlugContext,
  work: (plug: Plug) => Promise<Value>,
  { retries } = { retries: true },
): Promise<DeviceAnswer<Value>> {
  const { parameters, signal } = context;
  if (parameters.shell_timeout <= 0) return fail('shell_timeout must be longer than 0');
  const endpoint =
    endpoints.get(context) ?? (await readEndpoint(context, ...schemeAndPortOf(context)));
  endpoints.set(context, endpoint);
  if (!endpoint.ok) return endpoint;
  const memory = recallPlug(identityOf(endpoint.value), context.monotonicNow());
  const transport = httpTransport(endpoint.value, signal, (validUntilMs) => {
    memory.certificateValidUntilMs = validUntilMs;
  });
  const client = { context, endpoint: endpoint.value, transport, nonces: memory.nonces, retries };
  try {
    const firmware = FIRMWARES[parameters.firmware] ?? (memory.detected ??= await detect(client));
    return ok(await work({ client, firmware, memory }));
  } catch (cause) {
    // The plug may have been replaced by another model.
    memory.detected = undefined;
    return fail(`smart plug ${endpoint.value.origin.host}: ${errorMessage(cause)}`);
  }
}

/** Each new password starts a new entry, so unused ones are removed. */
function recallPlug(key: string, nowMs: number): PlugMemory {
  for (const [each, { usedAtMs }] of memories)
    if (nowMs - usedAtMs > FORGOTTEN_AFTER_MS) memories.delete(each);
  const memory: PlugMemory = memories.get(key) ?? {
    nonces: [],
    usedAtMs: nowMs,
  };
  memory.usedAtMs = nowMs;
  memories.set(key, memory);
  return memory;
}

function schemeAndPortOf({ parameters }: PlugContext): ['http' | 'https', number] {
  const {
    ipport,
    ssl_fingerprint: pinned,
    ssl_ca_file: caFile,
    ssl_insecure: isInsecure,
  } = parameters;
  const isSecure = ipport === HTTPS_PORT || isInsecure || (pinned ?? caFile) !== undefined;
  return isSecure ? ['https', ipport ?? HTTPS_PORT] : ['http', ipport ?? HTTP_PORT];
}

async function detect(client: PlugClient): Promise<Firmware> {
  const { json } = await request(client, '/shelly');
  if (textAt(json, 'mac') !== undefined)
    return (numberAt(json, 'gen') ?? 1) > 1 ? SHELLY : SHELLY_GEN1;
  if (await isTasmota(client)) return TASMOTA;
  throw new Error('the device is neither a Shelly nor runs Tasmota; check ip, or set firmware');
}
