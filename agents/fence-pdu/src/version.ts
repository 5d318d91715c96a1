/** Finds out whether a device speaks SNMP version 2c or only version 1. */
import type { DeviceAnswer } from '@holdfast/agent';
import { ok, timerDelayMs } from '@holdfast/base';
import type { SnmpTarget } from './snmp.ts';

/** Version 2c keeps a head start even then, so that one lost datagram does not select version 1 for good. */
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
  const { credentials, timeoutMs, retries } = access;
  const finished = new AbortController();
  const signal = AbortSignal.any([access.signal, finished.signal]);
  const attempt = async (tried: SnmpTarget): Promise<DeviceAnswer<Contact<Value>>> => {
    const response = await read({ ...tried, signal });
    return response.ok ? ok({ access: tried, response: response.value }) : response;
  };
  if (!access.mayUseVersion1 || credentials.version !== '2c') return attempt(access);
  const preferred = attempt(access);
  const silenceMs = retries === 0 ? timeoutMs / 2 : timeoutMs;
  let timer: NodeJS.Timeout | undefined;
  const fallback = new Promise((resolve) => {
    timer = setTimeout(resolve, wasVersion1 ? KNOWN_VERSION_1_DELAY_MS : timerDelayMs(silenceMs));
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
