/** Determines which members a command would take away, and whether the others would keep quorum. */
import { type Instant, sameNodeName } from '@holdfast/base';
import { waitForStoppedNode } from '@holdfast/controller';
import type { DepartureCost, Methods } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import { stepQuorum, wouldKeepQuorum } from '@holdfast/quorum';
import type { Departure } from '@holdfast/readiness';

export function readDeparture(
  { controller, quorum }: NodeMachine,
  { nodes: named, action }: Methods['node.forecast']['params'],
  now: Instant,
): Departure {
  const leaving = [...controller.config.names].filter(
    ([id, name]) =>
      quorum.members.some((each) => each.id === id) &&
      (named?.some((each) => sameNodeName(each, name)) ?? id === controller.config.self),
  );
  const nodes = leaving.map(([, name]) => name);
  if (action === 'standby') return { nodes, action, isQuorate: quorum.isQuorate };
  const ids = leaving.map(([id]) => id);
  const after = structuredClone(quorum);
  // With allow_downscale, a clean departure lowers the expected votes.
  if (action === 'stop') for (const id of ids) stepQuorum(after, { kind: 'leaving', id }, now);
  return { nodes, action, isQuorate: wouldKeepQuorum(after, ...ids) };
}

export function readResumption(
  { controller }: NodeMachine,
  { nodes, action, isQuorate }: Departure,
): Pick<DepartureCost, 'resumption'> {
  // A peer that is quorate afterward is running.
  if (action !== 'stop' || !isQuorate) return {};
  const [node] = nodes;
  const peer = [...controller.config.names.values()].find((name) => name !== node);
  if (node === undefined || peer === undefined) return {};
  const wait = waitForStoppedNode(controller, node);
  return wait === undefined ? {} : { resumption: { node, peer, ...wait } };
}
