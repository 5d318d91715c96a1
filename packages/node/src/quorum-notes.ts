/** Log messages about the vote count. */
import { note } from '@holdfast/base';
import { QUORUM_OVERRIDE_LOSS } from '@holdfast/cib';
import type { OperatorAnswer } from '@holdfast/controller';
import type { QuorumView } from '@holdfast/quorum';
import type { NodeEffect } from './protocol.ts';
import type { NodeMachine } from './state.ts';

export function quorumRequestAnswer({
  isDone,
  text,
}: {
  readonly isDone: boolean;
  readonly text: string;
}): OperatorAnswer {
  if (isDone) return { kind: 'outcome', text };
  return { kind: 'fault', fault: { code: 'refused', message: text } };
}

/** Logs the nodes that wait_for_all is waiting for, once each time the list changes. */
export function noteWaitForAll(
  state: NodeMachine,
  { waitingFor }: QuorumView,
  out: NodeEffect[],
): void {
  const words = waitingFor.map((id) => state.config.names.get(id)).join(', ');
  if (words === state.lastWaitingFor) return;
  state.lastWaitingFor = words;
  if (words === '') return;
  const text = `waiting for ${words}: after startup or a loss of quorum, no resources will be started until all nodes have been online at the same time (wait_for_all); if the absent nodes are not running any resources, and you accept that ${QUORUM_OVERRIDE_LOSS}, use: crm quorum unblock`;
  out.push(note('notice', 'waiting-for', text));
}
