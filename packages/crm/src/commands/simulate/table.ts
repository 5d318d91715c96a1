/** The options of `crm simulate`, for help and completion. They are parsed in options.ts. */
import type { ShellOption } from '../../core/command-table.ts';

const NODE = { name: 'NODE', kind: 'node' } as const;
const FILE = { name: 'FILE', kind: 'file' } as const;
const TICKET = { name: 'TICKET', kind: 'text' } as const;
const OPERATION = { name: 'RESOURCE_OPERATION_INTERVAL@NODE=RC', kind: 'text' } as const;

export const SIMULATE_OPTIONS: readonly ShellOption[] = [
  { name: '--xml-file', value: FILE, help: 'use this CIB instead of the live one' },
  { name: '--date', value: { name: 'DATE', kind: 'text' }, help: 'simulate this date and time' },
  {
    name: '--format',
    value: { name: 'FORMAT', kind: ['summary', 'dot', 'scores', 'graph', 'json'] },
    help: 'output format: summary, dot, scores, graph or json',
  },
  {
    name: '--explain',
    value: { name: 'RESOURCE', kind: 'resource' },
    help: 'briefly explain the placement of this resource',
  },
  {
    name: '--explain-all',
    value: { name: 'RESOURCE', kind: 'resource' },
    help: 'like --explain, with every score and action',
  },
  { name: '--node-up', value: NODE, isRepeated: true, help: 'simulate the node joining' },
  { name: '--node-down', value: NODE, isRepeated: true, help: 'simulate the node leaving' },
  { name: '--node-fail', value: NODE, isRepeated: true, help: 'simulate the node failing' },
  {
    name: '--op-inject',
    value: OPERATION,
    isRepeated: true,
    help: 'inject this operation result',
  },
  {
    name: '--op-fail',
    value: OPERATION,
    isRepeated: true,
    help: 'simulate a failure of this operation',
  },
  {
    name: '--quorum',
    value: { name: 'QUORUM', kind: ['yes', 'no'] },
    help: 'simulate having or lacking quorum',
  },
  { name: '--ticket-grant', value: TICKET, isRepeated: true, help: 'simulate granting the ticket' },
  {
    name: '--ticket-revoke',
    value: TICKET,
    isRepeated: true,
    help: 'simulate revoking the ticket',
  },
  {
    name: '--ticket-standby',
    value: TICKET,
    isRepeated: true,
    help: 'simulate putting the ticket in standby',
  },
  {
    name: '--ticket-activate',
    value: TICKET,
    isRepeated: true,
    help: 'simulate activating the ticket',
  },
  { name: '--save-input', value: FILE, help: 'save the input CIB' },
  { name: '--save-output', value: FILE, help: 'save the resulting CIB' },
  { name: '--save-dot', value: FILE, help: 'save the transition as a DOT graph' },
];
