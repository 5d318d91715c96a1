/** Finds out whether a device speaks SNMP version 2c or only version 1. */
import type { DeviceAnswer } from '@holdfast/agent';
import { ok } from '@holdfast/base';
import type { SnmpTarget } from './snmp.ts';

/** The head start of version 2c. It is short because it may be part of a fencing race. */
const VERSION_1_DELAY_MS = 300;
/** The head start after version 1 has worked. Some remains, so that one lost datagram does not select version 1 for good. */
const KNOWN_VERSION_1_DELAY_MS = 30;

type Contact<Value> = { readonly access: SnmpTarget; readonly response: Value };

/**
 * Performs a read, and returns the access that worked. Version 1 is tried while version 2c is still being retried, so
 * an unreachable device fails no later than with one version, and a slow response to version 2c still counts.
 */
export async function readWithAnyVersion<Value>(
  access: SnmpTarget,
  wasVersion1: boolean,
  read: (access: SnmpTarget) => Promise<DeviceAnswer<Value>>,
): Promise<DeviceAnswer<Contact<Value>>> {
  const { credentials, timeoutMs } = access;
  const finished = new AbortController();
  const signal = AbortSignal.any([access.signal, finished.signal]);
  const attempt = async (tried: SnmpTarget): Promise<DeviceAnswer<Contact<Value>>> => {
    const response = await read({ ...tried, signal });
    return response.ok ? ok({ access: tried, response: response.value }) : response;
  };
  if (!access.mayUseVersion1 || credentials.version !== '2c') return attempt(access);
  const preferred = attempt(access);
  const silenceMs = wasVersion1 ? KNOWN_VERSION_1_DELAY_MS : VERSION_1_DELAY_MS;
  let timer: NodeJS.Timeout | undefined;
  const fallback = new Promise((resolve) => {
    timer = setTimeout(resolve, Math.min(silenceMs, timeoutMs / 2));
  })
    .then(() => attempt({ ...access, credentials: { ...credentials, version: '1' } }))
    .then((contact) => (contact.ok ? contact : preferred));
  try {
    return await Promise.race([preferred, fallback]);
  } finally {
    clearTimeout(timer);
    finished.abort();
  }
}
