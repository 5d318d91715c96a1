/** Explains a placement that an administrator has forced. The scores and colocations behind it would not name the move. */
import { shellLine } from '@holdfast/base';
import { manualMoves, type StatusWithFindings } from '@holdfast/crm-status';
import { type Answer, wayOut } from '@holdfast/crm-status/explain';
import {
  type ClusterResource,
  everyResourcePart,
  primitivesOf,
  tiedResources,
  topAncestorOf,
} from '@holdfast/status';

/** Returns the only node on which every part of the resource works, or is promoted. */
function servingNode(top: ClusterResource): string | undefined {
  const parts = primitivesOf(top).filter(({ role }) => !top.isPromotable || role === 'Promoted');
  const [node, other] = new Set(parts.flatMap(({ active }) => active.map(({ name }) => name)));
  const isWorking = parts.every(
    ({ active, isFailed, isManaged }) => active[0]?.isOnline === true && !isFailed && isManaged,
  );
  return isWorking && other === undefined ? node : undefined;
}

/** Returns undefined unless the resource, or one that is tied to it, runs on the node to which it was moved. */
export function explainManualMove(
  { found, now }: StatusWithFindings,
  id: string,
): Answer | undefined {
  const topOf = (wanted: string): ClusterResource | undefined => {
    const part = everyResourcePart(found.resources).find(({ xmlId }) => xmlId === wanted);
    return part && topAncestorOf(part);
  };
  const top = topOf(id);
  const node = top && servingNode(top);
  if (top === undefined || node === undefined) return undefined;
  const tied = tiedResources(found)(top);
  const moves = manualMoves(found, now).filter((move) => {
    const moved = topOf(move.resource);
    const isTied = moved !== undefined && tied.includes(moved);
    return isTied && move.kind === 'move' && move.node === node && servingNode(moved) === node;
  });
  const [reason, ...notes] = moves.map(
    (move) => `${move.resource} was ${move.text} (constraint ${move.id})`,
  );
  if (reason === undefined) return undefined;
  const commands = moves.map(({ resource }) => shellLine('crm', 'resource', 'clear', resource));
  return {
    state: `${top.xmlId} ${top.isPromotable ? 'is promoted' : 'runs'} on ${node}`,
    reason,
    notes: [...notes, `until it is released, it returns to ${node} after every failover`],
    ways: [wayOut({ command: commands.join('; ') })],
    waysLabel: 'To release it',
    sinceMs: null,
  };
}
