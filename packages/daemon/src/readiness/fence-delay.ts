/** Compares the fencing delay of a pair with the measured speed of its devices. */
import type { SafeFenceDelay } from '@holdfast/fencing';
import { type NodeMachine, readNodeFenceDelay } from '@holdfast/node';
import { ringTimeoutsFromConf } from '@holdfast/node-settings';
import type { ConfFile } from '../config/conf-file.ts';
import { slowQueryRecords } from '../members/power-reports.ts';

type Sources = { readonly node: NodeMachine; readonly confFile: ConfFile };

/** Returns undefined if the nodes do not race, or if no device has ever been drilled. */
export function measuredFenceDelay({ node, confFile }: Sources): SafeFenceDelay | undefined {
  if (node.controller.replica.proofs.every(({ drilledMs }) => drilledMs === undefined))
    return undefined;
  const { tokenMs, consensusMs } = ringTimeoutsFromConf(confFile.running);
  return readNodeFenceDelay(node, tokenMs + consensusMs, slowQueryRecords(node));
}
