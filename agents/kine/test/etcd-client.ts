/** A minimal etcd client that reads and creates keys like the Kubernetes API server. */
import { callEtcd, type EtcdCall } from '@holdfast/base/etcd-call';
import {
  decodeCreateResponse,
  decodeRangeResponse,
  encodeCreateRequest,
  encodeRangeRequest,
  type EtcdKeyValue,
} from './etcd-messages.js';

type Options = Partial<Pick<EtcdCall, 'limitMs' | 'tls'>>;

const LIMIT_MS = 1000;

/**
 * Returns all keys under `directory`, which must end with a slash. Like the other functions here, it rejects if the
 * request fails.
 */
export async function readEtcdKeys(
  address: string,
  directory: string,
  options: Options = {},
): Promise<readonly EtcdKeyValue[]> {
  // "0" is the character that follows "/" in ASCII.
  const end = directory.replace(/\/$/, '0');
  return decodeRangeResponse(
    await askEtcd(address, 'KV/Range', encodeRangeRequest(directory, end), options),
  );
}

/** Creates a key. Returns false if the key already exists. */
export async function createEtcdKey(
  address: string,
  pair: EtcdKeyValue,
  options: Options = {},
): Promise<boolean> {
  return decodeCreateResponse(await askEtcd(address, 'KV/Txn', encodeCreateRequest(pair), options));
}

export async function askEtcd(
  address: string,
  method: string,
  message: Buffer,
  options: Options = {},
): Promise<Buffer> {
  const answer = await callEtcd({ address, method, message, limitMs: LIMIT_MS, ...options });
  if (answer.kind === 'answered') return answer.message;
  throw new Error(answer.reason);
}
