/** The errors that can occur between a client and the daemon, and their JSON-RPC encoding. */

/** All error codes that a call can return. The code is for programs; the accompanying message is for people. */
const FAULT_CODES = [
  /** The request is invalid, and retrying will not help. */
  'invalid',
  /** Another client changed the configuration after it was read. */
  'stale',
  /** This partition may not change anything. */
  'no-quorum',
  /** The cluster has no such node. */
  'unknown-node',
  /** The configuration has no such resource. */
  'unknown-resource',
  /** The agent is not installed on this node. */
  'unknown-agent',
  /** This version of the daemon has no such method. */
  'unknown-method',
  /** The daemon is running, but has not joined a cluster yet. */
  'not-ready',
  /** No result arrived in time. A change may still take effect. */
  'timeout',
  /** The request is possible but could cause harm, and must be forced. */
  'unsafe',
  /** The request is not allowed through this socket. */
  'forbidden',
  /** The cluster's settings or the version of a member do not allow the request. */
  'unsupported',
  /** The request was attempted and failed. */
  'failed',
  /** No daemon is listening on the socket, or the connection was lost. */
  'unreachable',
  /** The data received does not follow the protocol. */
  'garbled',
] as const;

export type FaultCode = (typeof FAULT_CODES)[number];

export type RpcFault = {
  readonly code: FaultCode;
  /** A one-sentence error message. */
  readonly message: string;
  /** Further details, one sentence each. */
  readonly details?: readonly string[];
  /** Set if the change may have been applied despite the error. */
  readonly isOutcomeUnknown?: boolean;
};

/**
 * The standard JSON-RPC error numbers for the errors that have one. All other errors use -32000 and are distinguished
 * by their code.
 */
const WIRE_CODES: Readonly<Partial<Record<FaultCode, number>>> = {
  garbled: -32700,
  'unknown-method': -32601,
  invalid: -32602,
};

export function jsonRpcErrorCode(code: FaultCode): number {
  return WIRE_CODES[code] ?? -32000;
}

export function isRpcFaultCode(word: unknown): word is FaultCode {
  return FAULT_CODES.some((code) => code === word);
}

/** Thrown if a socket cannot be served or reached. `fault` holds the machine-readable error. */
export class IpcError extends Error {
  readonly fault: RpcFault;

  constructor(fault: RpcFault, options?: ErrorOptions) {
    super(fault.message, options);
    this.name = 'IpcError';
    this.fault = fault;
  }
}
