/** Describes the outcome of one row in a few words. */
import { listOf } from '@holdfast/base';
import type { Cause, Outcome } from '../run/outcome.ts';
import { shortListOf } from '../text.ts';

export function verdictText({ verdict, recoveryMs = 0, hasMoved }: Outcome): string {
  switch (verdict) {
    case 'continues':
      return 'continues';
    case 'fails-over':
      return `${hasMoved ? 'fails over' : 'restarts'} in ${Math.ceil(recoveryMs / 1000)} s`;
    case 'stops-safely':
      return 'stops safely';
    case 'waits-for-operator':
      return 'waits for an operator';
    case 'unsafe':
      return 'UNSAFE';
  }
}

const CAUSE_TEXTS: Readonly<Record<Cause, (outcome: Outcome) => string>> = {
  'two-owners': () => 'active on two nodes',
  'mutual-fencing': () => 'both nodes fenced',
  'wrong-node-fenced': () => 'wrong node fenced',
  'fencing-loop': () => 'fencing loop',
  unsettled: () => 'never stable',
  'no-power': () => 'no node has power',
  'no-node-left': () => 'no node is running',
  'fencing-blocked': ({ unconfirmed }) => `cannot fence ${listOf(unconfirmed)}`,
  'waiting-for-all': () => 'waits for all nodes',
  'no-quorum': () => 'no quorum',
  'not-monitored': () => 'no monitor',
  'failed-stop': () => 'resource is blocked',
  'operation-timeout': () => 'operation times out',
  'no-eligible-node': ({ unavailable }) => `no node for ${shortListOf(unavailable, 1)}`,
};

export function detailText(outcome: Outcome): string {
  const { cause, switchedOff, unconfirmed, movesAfterReboot } = outcome;
  if (cause !== undefined) return CAUSE_TEXTS[cause](outcome);
  return [
    ...switchedOff.map(({ node, by }) => `${node} ${by === 'fence' ? 'fenced' : 'reset'}`),
    ...(unconfirmed.length === 0 ? [] : [`cannot fence ${listOf(unconfirmed)}`]),
    ...(movesAfterReboot ? ['moves after reboot'] : []),
  ].join(', ');
}
