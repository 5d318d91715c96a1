/** Reports the fencing limits that have been reached, in the status, in the log and to the alert agents. */
import type { NodeName } from '@holdfast/base';
import { mayChangeConfiguration } from '../configuration/change-requests.ts';
import { emitEffect, logEvent } from '../emit-effects.ts';
import { type ControllerState, isViewMember } from '../state.ts';
import { type FenceIncident, isLimiting, relatedIncidents } from './incidents.ts';
import { fencedNodes, limitedResources } from './resource-limits.ts';

/** Returns the node that each message concerns, by message. */
function limitReports(state: ControllerState): ReadonlyMap<string, NodeName> {
  const reports = new Map<string, NodeName>();
  for (const [resource, incidents] of limitedResources(state)) {
    const nodes = fencedNodes(incidents);
    const where = nodes.length > 1 ? 'on any node' : 'there';
    const text = `${resource} has caused repeated fencing (${nodes.join(', ')}) and will not be started ${where}; fix the cause, then run: crm resource cleanup ${resource}`;
    for (const { node } of incidents) reports.set(text, node);
  }
  for (const each of state.fenceIncidents)
    if (isLeftOff(state, each)) reports.set(leftOffText(state, each), each.node);
  return reports;
}

function isLeftOff(state: ControllerState, { cause, stage, node, life }: FenceIncident): boolean {
  if (cause === 'resource' || stage !== 'final' || isViewMember(state, node)) return false;
  return cause === 'unseen' || state.replica.incarnations.get(node) === life;
}

const LEFT_OFF_REASONS: Partial<Record<FenceIncident['cause'], string>> = {
  unseen: 'without joining in between; repair the node or the cluster network',
  unfit: 'for a hanging disk, safe mode or a permanent terminate attribute; fix the cause',
  lost: 'within a day after it stopped responding (fence-loss-limit); repair the node or the cluster network',
};

function leftOffText({ fenceIncidents }: ControllerState, incident: FenceIncident): string {
  const { cause, node } = incident;
  const count = relatedIncidents(fenceIncidents, incident).length;
  return `${node} is left off because it had to be fenced ${count} times ${LEFT_OFF_REASONS[cause] ?? ''}, then run: crm fence on ${node}`;
}

export function fenceLimitWarnings(state: ControllerState): readonly string[] {
  return [...limitReports(state).keys()];
}

/** Each daemon reports a limit once. A new daemon repeats it, because the fencing may have cut off the first alert. */
export function emitFenceLimitAlerts(state: ControllerState): void {
  const { alerted, quorum, fenceIncidents } = state;
  if (alerted.fenceLimits.length === 0 && !fenceIncidents.some(isLimiting)) return;
  // A node that is waiting for its peers may have missed a cleanup.
  if (quorum.kind === 'pending' || !mayChangeConfiguration(state)) return;
  const reports = limitReports(state);
  for (const [text, node] of reports) {
    if (alerted.fenceLimits.includes(text)) continue;
    logEvent(state, 'error', 'fence-limit', { text, node });
    const event = { kind: 'fencing', node, isGood: false, description: text } as const;
    emitEffect(state, { kind: 'alert', event });
  }
  alerted.fenceLimits = [...reports.keys()];
}
