/** Encodes and decodes JSON-RPC 2.0 messages. Neither side trusts the other. */
import { fail, isRecord, ok, parseJson, type Result } from '@holdfast/base';
import { type FaultCode, isRpcFaultCode, type RpcFault, jsonRpcErrorCode } from './faults.ts';

export type RpcRequestId = number | string;

export type RpcRequest = {
  readonly id: RpcRequestId;
  readonly method: string;
  readonly params: unknown;
  /** A client that announces its version tolerates new fields, enum values and notifications. */
  readonly clientVersion: string | undefined;
};

type WireResponse = {
  readonly id: RpcRequestId | null;
  readonly outcome: Result<unknown, RpcFault>;
};

/**
 * `clientVersion` is a top-level member instead of a parameter, because daemons reject unknown parameters but ignore
 * unknown members.
 */
export function writeRpcRequest({ id, method, params, clientVersion }: RpcRequest): string {
  return `${JSON.stringify({ jsonrpc: '2.0', id, method, params, clientVersion })}\n`;
}

export function writeRpcResponse(
  id: RpcRequestId | null,
  outcome: Result<unknown, RpcFault>,
): string {
  if (outcome.ok) return `${JSON.stringify({ jsonrpc: '2.0', id, result: outcome.value })}\n`;
  const { code, message, details } = outcome.fault;
  const data = details === undefined ? { code } : { code, details };
  return `${JSON.stringify({ jsonrpc: '2.0', id, error: { code: jsonRpcErrorCode(code), message, data } })}\n`;
}

/** Parses a request. Its method and parameters are not validated yet. */
export function readRpcRequest(line: string): Result<RpcRequest, string> {
  const document = parse(line);
  if (document === undefined) return fail('the request is not a JSON object');
  const id = document['id'];
  const method = document['method'];
  if (document['jsonrpc'] !== '2.0') return fail('the request lacks "jsonrpc": "2.0"');
  if (typeof id !== 'number' && typeof id !== 'string') return fail('the request has no id');
  if (typeof method !== 'string') return fail('the request has no method');
  const clientVersion = document['clientVersion'];
  if (clientVersion !== undefined && (typeof clientVersion !== 'string' || clientVersion === ''))
    return fail('"clientVersion" in the request must be a non-empty string, such as "0.3.0"');
  return ok({ id, method, params: document['params'] ?? {}, clientVersion });
}

/** Returns a response with its result unchecked, or undefined if the message is a notification. */
export function readRpcResponse(line: string): Result<WireResponse | undefined, string> {
  const document = parse(line);
  if (document?.['jsonrpc'] !== '2.0') return fail('the response is not a JSON-RPC 2.0 object');
  const id = document['id'];
  if (id === undefined && typeof document['method'] === 'string') return ok(undefined);
  if (typeof id !== 'number' && typeof id !== 'string' && id !== null) {
    return fail('the response has no id');
  }
  if (Object.hasOwn(document, 'error'))
    return ok({ id, outcome: fail(readFault(document['error'])) });
  if (!Object.hasOwn(document, 'result'))
    return fail('the response has neither a result nor an error');
  return ok({ id, outcome: ok(document['result']) });
}

function readFault(error: unknown): RpcFault {
  if (!isRecord(error))
    return { code: 'garbled', message: 'the error in the response is not an object' };
  const data = isRecord(error['data']) ? error['data'] : {};
  const code: FaultCode = isRpcFaultCode(data['code']) ? data['code'] : 'failed';
  const message = typeof error['message'] === 'string' ? error['message'] : 'no reason was given';
  const details = data['details'];
  if (!Array.isArray(details)) return { code, message };
  return { code, message, details: details.map(String) };
}

function parse(line: string): Record<string, unknown> | undefined {
  const document = parseJson(line);
  return isRecord(document) ? document : undefined;
}
