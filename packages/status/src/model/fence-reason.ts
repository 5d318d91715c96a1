/**
 * The reasons for fencing that the controller must recognize. Transition graphs and the commands between members
 * carry a reason only as text, in Pacemaker's wording, so this text is a data format and must not be reworded.
 */
const SUFFIX = ' failed there';

export const TICKET_FENCE_REASON = 'deadman ticket was lost';
export const REQUESTED_FENCE_REASON = 'fencing was requested';

export function formatResourceFenceReason(resourceId: string): string {
  return `${resourceId}${SUFFIX}`;
}

/** Returns the ID of the failed resource, or undefined if the node is fenced for another reason. */
export function parseResourceFenceReason(reason: string): string | undefined {
  const [id = ''] = reason.split(' ', 1);
  return reason === formatResourceFenceReason(id) ? id : undefined;
}

export function isResourceFenceReason(reason: string): boolean {
  return reason === TICKET_FENCE_REASON || parseResourceFenceReason(reason) !== undefined;
}
