/** A minimal etcd client that reads and creates keys like the Kubernetes API server. */
import { callEtcd } from '#src/etcd-call.js';
import {
  decodeCreateResponse,
  decodeRangeResponse,
  encodeCreateRequest,
  encodeRangeRequest,
  type EtcdKeyValue,
} from './etcd-messages.js';

const LIMIT_MS = 1000;

/**
 * Returns all keys under `directory`, which must end with a slash. Like the other functions here, it rejects if the
 * request fails.
 */
export async function readEtcdKeys(
  address: string,
  directory: string,
): Promise<readonly EtcdKeyValue[]> {
  // "0" is the character that follows "/" in ASCII.
  const end = directory.replace(/\/$/, '0');
  return decodeRangeResponse(
    await askEtcd(address, 'KV/Range', encodeRangeRequest(directory, end)),
  );
}

/** Creates a key. Returns false if the key already exists. */
export async function createEtcdKey(address: string, pair: EtcdKeyValue): Promise<boolean> {
  return decodeCreateResponse(await askEtcd(address, 'KV/Txn', encodeCreateRequest(pair)));
}

export async function askEtcd(address: string, method: string, message: Buffer): Promise<Buffer> {
  const answer = await callEtcd({ address, method, message, limitMs: LIMIT_MS });
  if (answer.kind === 'answered') return answer.message;
  throw new Error(answer.reason);
}
