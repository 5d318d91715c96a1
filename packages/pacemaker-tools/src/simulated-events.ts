/** The options of `crm_simulate` that describe hypothetical events (B8.3). */
import { fail, ok, type Result } from '@holdfast/base';
import { parseBoolean } from '@holdfast/cib';
import {
  describeWhatIfSimulationFault,
  parseWhatIfOperationResult,
  type WhatIfInjection,
  type WhatIfOperationResult,
} from '@holdfast/scheduler';
import type { GivenOption, OptionTable } from './options.ts';

export const SIMULATED_EVENT_OPTIONS = {
  up: { spelled: '-u --node-up', value: 'NODE', help: 'assume that this node joins' },
  down: { spelled: '-d --node-down', value: 'NODE', help: 'assume that this node has shut down' },
  fail: { spelled: '-f --node-fail', value: 'NODE', help: 'assume that this node is lost' },
  inject: {
    spelled: '-i --op-inject',
    value: 'RESULT',
    help: 'assume a result, such as web_monitor_10000@haone=7',
  },
  failing: {
    spelled: '-F --op-fail',
    value: 'RESULT',
    help: 'let an operation end with this result during the simulation',
  },
  quorum: { spelled: '-q --quorum', value: 'BOOLEAN', help: 'assume quorum, or its loss' },
  grant: { spelled: '-g --ticket-grant', value: 'TICKET', help: 'assume that it is granted' },
  revoke: { spelled: '-r --ticket-revoke', value: 'TICKET', help: 'assume that it is revoked' },
  standby: {
    spelled: '-b --ticket-standby',
    value: 'TICKET',
    help: 'assume that it is on standby',
  },
  activate: { spelled: '-e --ticket-activate', value: 'TICKET', help: 'assume that it is active' },
} as const satisfies OptionTable;

type SimulatedEvents = {
  readonly injections: readonly WhatIfInjection[];
  readonly failing: readonly WhatIfOperationResult[];
};

export function simulatedEventsOf(given: readonly GivenOption[]): Result<SimulatedEvents, string> {
  const injections: WhatIfInjection[] = [];
  const failing: WhatIfOperationResult[] = [];
  for (const { name, value = '' } of given) {
    if (name === 'inject' || name === 'failing') {
      const op = parseWhatIfOperationResult(value);
      if (!op.ok) return fail(describeWhatIfSimulationFault(op.fault));
      if (name === 'inject') injections.push({ kind: 'op', op: op.value });
      else failing.push(op.value);
    } else if (name === 'quorum') {
      const isQuorate = parseBoolean(value);
      if (isQuorate === undefined) return fail(`--quorum must be true or false, not ${value}`);
      injections.push({ kind: 'quorum', isQuorate, text: value });
    } else injections.push(...stateChangeOf(name, value));
  }
  return ok({ injections, failing });
}

const NODE_CHANGES = ['up', 'down', 'fail'] as const;
const TICKET_CHANGES = ['grant', 'revoke', 'standby', 'activate'] as const;

function stateChangeOf(name: string, subject: string): readonly WhatIfInjection[] {
  const ofNode = NODE_CHANGES.find((each) => each === name);
  if (ofNode !== undefined) return [{ kind: 'node', node: subject, to: ofNode }];
  const ofTicket = TICKET_CHANGES.find((each) => each === name);
  return ofTicket === undefined ? [] : [{ kind: 'ticket', ticket: subject, to: ofTicket }];
}
