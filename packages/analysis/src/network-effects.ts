/** Applies the rule for a lost cable or switch to the clients and the replication, which the simulation lacks. */
import {
  findSeparateLink,
  listOf,
  type LossEffect,
  lossEffect,
  type NetworkLoss,
} from '@holdfast/base';
import { cablingFindings } from '@holdfast/findings/producers';
import { addLink, type Fix } from './advice/fixes.ts';
import { type Advice, manual } from './advice/situation.ts';
import type { Design } from './design/design.ts';
import { type Failure, stepsOf } from './failures.ts';
import { CABLING_KINDS, type Finding, isCutBy } from './findings.ts';
import type { Link } from './layout/model.ts';
import { nodesOffLink } from './layout/reach.ts';
import type { Outcome } from './run/outcome.ts';

export type NetworkEffect = { readonly resource: string; readonly effect: LossEffect };

export type NetworkResult = {
  readonly losesRing: boolean;
  readonly effects: readonly NetworkEffect[];
};

type IsDead = (element: string) => boolean;

const REACH: readonly NetworkLoss['clients'][] = ['none', 'some', 'all'];

const EFFECT_TEXTS: Readonly<Record<LossEffect, string>> = {
  'writes-wait': 'writes wait',
  unreachable: 'clients cannot reach it',
  'no-failover': 'no failover',
};

/** The simulation decides what happens after the loss of a node, so such a row has no effects. */
export function networkResult(
  design: Design,
  failures: readonly Failure[],
  outcome: Outcome,
): NetworkResult {
  const { layout, traffic, nodes } = design;
  const faults = stepsOf(failures).map(({ fault }) => fault);
  const failed = faults.flatMap((fault) => (fault.kind === 'hardware' ? fault.elements : []));
  const isDead: IsDead = (element) => isCutBy(design, element, failed);
  if (nodes.length !== 2 || nodes.some(isDead) || faults.some(({ kind }) => kind !== 'hardware'))
    return { losesRing: false, effects: [] };
  const linksOf = (ids: readonly string[]): readonly Link[] =>
    layout.links.filter(({ carries }) => carries.some((id) => ids.includes(id)));
  const clientsOf = (ids: readonly string[]): NetworkLoss['clients'] => {
    const lost = linksOf(ids).map((link) => lostClients(design, link, isDead));
    return REACH.findLast((each) => lost.includes(each)) ?? 'none';
  };
  const ring = layout.links.every((link) => isCut(design, link, isDead));
  const common = { ring, fencing: outcome.unconfirmed.length > 0, replication: false };
  const effects = [
    ...traffic.replicas.flatMap(({ id: resource, services }) => {
      const replication = linksOf([resource]).some((link) => isCut(design, link, isDead));
      const effect = lossEffect({ ...common, replication, clients: clientsOf(services) });
      // The addresses and guests report the effects that do not come from the replication.
      return !replication || effect === undefined || effect === 'unreachable'
        ? []
        : { resource, effect };
    }),
    ...traffic.clients.flatMap(({ id: resource, followsLink }) => {
      const effect = lossEffect({
        ...common,
        clients: clientsOf([resource]),
        ignoresLink: !followsLink,
      });
      return effect === undefined ? [] : { resource, effect };
    }),
  ];
  return { losesRing: ring, effects };
}

function isCut({ wiring, nodes }: Design, { number }: Link, isDead: IsDead): boolean {
  const names: readonly string[] = nodes;
  return wiring.routes
    .filter(({ to, link }) => link === number && names.includes(to))
    .every(({ via }) => via.some(isDead));
}

/** Clients are assumed to be on every switch of the link. Without a switch, a cut link is one node's cable. */
function lostClients(design: Design, link: Link, isDead: IsDead): NetworkLoss['clients'] {
  if (link.via.length === 0) return isCut(design, link, isDead) ? 'some' : 'none';
  return REACH[nodesOffLink(design, link, isDead).length] ?? 'all';
}

export function networkEffectsText({ effects }: NetworkResult): readonly string[] {
  return effects.map(({ resource, effect }) => `${resource}: ${EFFECT_TEXTS[effect]}`);
}

export function adviseNetwork(design: Design, { effects }: NetworkResult): readonly Advice[] {
  const idsWith = (wanted: LossEffect): readonly string[] =>
    effects.flatMap(({ resource, effect }) => (effect === wanted ? resource : []));
  const [waiting, unreachable] = [idsWith('writes-wait'), idsWith('unreachable')];
  const writes = {
    problem: `Synchronous writes to ${listOf(waiting)} wait, because the lost peer cannot be fenced.`,
    fix: addLink(design),
  };
  const clients = {
    problem: `Clients cannot reach ${listOf(unreachable)} on either node.`,
    fix: manual('Connect the nodes to the clients with a bond whose ports are on two switches.'),
  };
  return [
    ...(waiting.length > 0 ? [writes] : []),
    ...(unreachable.length > 0 ? [clients] : []),
    ...idsWith('no-failover').map((id) => advisePinned(design, id)),
  ];
}

function advisePinned(design: Design, id: string): Advice {
  const problem = `${id} stays on a node that clients cannot reach`;
  const client = design.traffic.clients.find((each) => each.id === id);
  if (client === undefined)
    return {
      problem: `${problem}, because its replication uses the same cable.`,
      fix: moveReplication(design, id),
    };
  const follow = {
    text: 'Make it follow its link.',
    commands: [`crm resource meta ${id} set follow-link true`],
  };
  return { problem: `${problem}.`, fix: client.followsLink ? addLink(design) : follow };
}

/** Only a running pair knows which links share a port. */
function moveReplication({ layout, conf, traffic: { cabling } }: Design, id: string): Fix {
  const replica = cabling?.replicas.find(({ resource }) => resource === id);
  const link =
    cabling === undefined || replica === undefined
      ? layout.links.find(({ carries }) => !carries.includes(id))
      : findSeparateLink(cabling, replica);
  const other = link?.number ?? -1;
  const ends = conf.nodes.map(({ name, addresses }) => `${name}=${addresses[other] ?? 'ADDRESS'}`);
  return {
    text: 'Replicate over a link that does not carry the clients.',
    commands: [`crm setup update ${id} --replication-network ${ends.join(',')}`],
  };
}

/** Returns the running pair's findings that no row shows, such as those about a network that is not a link. */
export function unmodeledCabling(
  { traffic: { cabling } }: Design,
  results: readonly NetworkResult[],
): readonly Finding[] {
  const has = (wanted: LossEffect, ids: readonly string[]): boolean =>
    ids.every((id) =>
      results.some(({ effects }) =>
        effects.some((each) => each.effect === wanted && each.resource === id),
      ),
    );
  return (cabling === undefined ? [] : cablingFindings(cabling)).flatMap(
    ({ code, subject, text, fix }) => {
      const onNic = cabling?.clients.flatMap(({ resource, attachment }) =>
        attachment.nic === subject ? resource : [],
      );
      const isShown = {
        'replication-shares-cable': has('no-failover', [subject]),
        'single-link': results.some(({ losesRing }) => losesRing),
        'single-switch': has('unreachable', onNic ?? []),
      };
      const kind = CABLING_KINDS.find((each) => each === code);
      return kind === undefined || isShown[kind]
        ? []
        : { kind, isUnsafe: false, node: '', text: `${text}.`, fix: manual(`Fix: ${fix ?? ''}`) };
    },
  );
}
