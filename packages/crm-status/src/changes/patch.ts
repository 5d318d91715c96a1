/** How a patch appears in the records of changes (`docs/internals/decisions/0049-patching.md`). */
import { PATCH_KIND } from '@holdfast/findings';
import type { PatchState } from '@holdfast/ipc';
import {
  type ChangeIdentity,
  type ChangeRecord,
  type ChangeRecords,
  CLUSTER_SUBJECT,
  isSameChange,
  SETUP_DIRECTORY,
} from './record.ts';

export const PATCH_CHANGE: ChangeIdentity = {
  kind: PATCH_KIND,
  subject: CLUSTER_SUBJECT,
  command: 'crm cluster patch',
};

/** Holds the command and its output on each node. Only root can read it. */
export const PATCH_DIRECTORY = `${SETUP_DIRECTORY}/patch`;
export const PATCH_OUTPUT_PATH = `${PATCH_DIRECTORY}/output.log`;

/** The steps of each node's turn. */
const STEPS: readonly (readonly [readonly PatchState['phase'][], (node: string) => string])[] = [
  [
    ['resume', 'ready', 'move', 'standby'],
    (node) => `move any services off ${node}, wait for their checks, and put it in standby`,
  ],
  [['command'], (node) => `run the command on ${node}`],
  [['patched', 'reboot', 'restart'], (node) => `reboot ${node} if required`],
  [['return'], (node) => `bring ${node} online, and wait for current data and a ready failover`],
];

export function patchStepTitles(node: string): readonly string[] {
  return STEPS.map(([, title]) => title(node));
}

export function findPatchRecord({
  records,
}: Pick<ChangeRecords, 'records'>): ChangeRecord | undefined {
  return records.find((each) => isSameChange(each, PATCH_CHANGE));
}

/** Returns the running or unfinished patch. */
export function recordedPatch(records: Pick<ChangeRecords, 'records'>): PatchState | undefined {
  return findPatchRecord(records)?.data as PatchState | undefined;
}

export function isPatchRunning({ phase }: PatchState): boolean {
  return phase !== 'stopped' && phase !== 'done';
}

/** Returns the fields of the record that describe the patch. Only `data` may contain secrets. */
export function patchProgress(
  patch: PatchState,
): Pick<ChangeRecord, 'step' | 'owner' | 'isDelegated' | 'data' | 'consequence'> {
  const { turns, node, phase, failure } = patch;
  const index = STEPS.findIndex(([phases]) => phases.includes(phase));
  const title = STEPS[index]?.[1](node);
  const number = turns.findIndex((each) => each.node === node) * STEPS.length + index + 1;
  return {
    owner: null,
    isDelegated: isPatchRunning(patch),
    step: title === undefined ? null : { number, count: turns.length * STEPS.length, title },
    ...(failure !== null && { consequence: failure.text }),
    data: patch,
  };
}
