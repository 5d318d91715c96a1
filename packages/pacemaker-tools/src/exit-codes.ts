/** Exit codes of Pacemaker's command-line tools (C0.4) and their descriptions in XML output. */
import type { RpcFault } from '@holdfast/ipc';

export const CRM_EXIT = {
  ok: 0,
  error: 1,
  invalidParameter: 2,
  unsupported: 3,
  usage: 64,
  dataError: 65,
  noInput: 66,
  noHost: 68,
  unavailable: 69,
  software: 70,
  ioError: 74,
  protocol: 76,
  denied: 4,
  configuration: 78,
  disconnected: 102,
  old: 103,
  digest: 104,
  noSuch: 105,
  noQuorum: 106,
  unsafe: 107,
  exists: 108,
  multiple: 109,
  expired: 110,
  notYetInEffect: 111,
  undetermined: 112,
  unsatisfied: 113,
  noDc: 114,
  timeout: 124,
} as const;

const WORDS: Readonly<Record<number, string>> = {
  0: 'OK',
  1: 'Error occurred',
  2: 'Invalid parameter',
  3: 'Unimplemented',
  4: 'Insufficient privileges',
  5: 'Not installed',
  6: 'Not configured',
  7: 'Not running',
  64: 'Incorrect usage',
  65: 'Invalid data given',
  66: 'Input file not available',
  68: 'Host does not exist',
  69: 'Necessary service unavailable',
  70: 'Internal software bug',
  74: 'I/O error occurred',
  76: 'Protocol violated',
  78: 'Invalid configuration',
  102: 'Not connected',
  103: 'Update was older than existing configuration',
  104: 'Digest mismatch',
  105: 'No such object',
  106: 'Quorum required',
  107: 'Operation not safe',
  108: 'Requested item already exists',
  109: 'Multiple items match request',
  110: 'Requested item has expired',
  111: 'Requested item is not yet in effect',
  112: 'Could not determine status',
  113: 'Not applicable under current conditions',
  114: 'No DC',
  124: 'Timeout occurred',
};

export function toolExitCodeWords(code: number): string {
  return WORDS[code] ?? `Exit code ${code}`;
}

const CODES: Readonly<Record<RpcFault['code'], number>> = {
  invalid: CRM_EXIT.configuration,
  stale: CRM_EXIT.old,
  'no-quorum': CRM_EXIT.noQuorum,
  'unknown-node': CRM_EXIT.noSuch,
  'unknown-resource': CRM_EXIT.noSuch,
  'unknown-agent': CRM_EXIT.noSuch,
  'unknown-method': CRM_EXIT.unsupported,
  'not-ready': CRM_EXIT.disconnected,
  timeout: CRM_EXIT.timeout,
  unsafe: CRM_EXIT.unsafe,
  forbidden: CRM_EXIT.denied,
  unsupported: CRM_EXIT.unsupported,
  failed: CRM_EXIT.error,
  unreachable: CRM_EXIT.disconnected,
  garbled: CRM_EXIT.protocol,
};

/** Returns the exit code for an error from the daemon. */
export function toolExitCodeOfFault({ code }: RpcFault): number {
  return CODES[code];
}
