/**
 * Whose replica a view goes on with: the highest term, then whoever is quorate, then the highest version, then
 * whoever came from a view (and is not just started), then whose term was begun in the later ring, then the lowest id.
 *
 * A term is begun only by a partition that may acknowledge changes, and every member of that partition has them on
 * disk, so no acknowledged change can lose. A quorate member knows who was lost and who is being fenced; one that has
 * been alone since its start knows nothing of it, and must not win by its id.
 */
import type { NodeId } from '@holdfast/base';
import { compareCibVersions } from '@holdfast/cib';
import type { ViewOffer } from '../commands.ts';
import { readCibVersionText } from '../configuration/version-text.ts';

export function chooseSnapshotSender(offers: ReadonlyMap<NodeId, ViewOffer>): NodeId | undefined {
  let winner: NodeId | undefined;
  let best: ViewOffer | undefined;
  for (const id of [...offers.keys()].sort((a, b) => a - b)) {
    const offer = offers.get(id);
    if (offer === undefined || (best !== undefined && compareOffers(offer, best) <= 0)) continue;
    winner = id;
    best = offer;
  }
  return winner;
}

function compareOffers(a: ViewOffer, b: ViewOffer): number {
  if (a.term !== b.term) return a.term - b.term;
  if (a.quorum.isQuorate !== b.quorum.isQuorate)
    return Number(a.quorum.isQuorate) - Number(b.quorum.isQuorate);
  const version = compareCibVersions(readCibVersionText(a.version), readCibVersionText(b.version));
  if (version !== 0) return version;
  const company = Number(a.previous !== '') - Number(b.previous !== '');
  // A term that reached only some members while their ring broke is begun again by the others.
  return company || (a.termRingSeq ?? 0) - (b.termRingSeq ?? 0);
}
