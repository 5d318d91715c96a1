/** Forwards host events to the checks. */
import type { NodeName } from '@holdfast/base';
import type { SimulatedAttributeAgents } from './attribute-agents.ts';
import { DampeningChecker } from './checks/dampening.ts';
import type { ExplanationChecker } from './checks/explanations.ts';
import type { FencingChecker } from './checks/fencing.ts';
import { DeliveryOrderChecker } from './checks/order.ts';
import type { OwnershipChecker } from './checks/owners.ts';
import { checkSplitQuorum } from './checks/split-quorum.ts';
import type { WorldRecord } from './checks/world-record.ts';
import type { SimulatedHost } from './host.ts';
import type { SimulatedHostWatch } from './host-setup.ts';
import type { SimulatedOperator } from './operator.ts';
import type { SimulationContext } from './simulation-context.ts';

type Watchers = {
  readonly stage: SimulationContext;
  readonly byId: ReadonlyMap<number, SimulatedHost>;
  readonly owners: OwnershipChecker;
  readonly shots: FencingChecker;
  readonly operator: SimulatedOperator;
  readonly attributes: SimulatedAttributeAgents;
  readonly record: WorldRecord;
  /** Undefined if an unrelated bug is injected, in which case explanations are not checked. */
  readonly explanations: ExplanationChecker | undefined;
  readonly hasArbitrator: boolean;
};

export function watchHosts(watchers: Watchers): SimulatedHostWatch {
  const { stage, byId, owners, attributes, record, explanations, hasArbitrator } = watchers;
  const order = new DeliveryOrderChecker(stage);
  const dampening = new DampeningChecker(stage);
  const views = new Map<number, string>();
  const namesOf = (ids: readonly number[]): readonly NodeName[] =>
    ids.flatMap((id) => byId.get(id)?.name ?? []);
  return {
    ...watchActions(watchers),
    began: (host) => {
      order.forget(host);
      record.onDaemonStart(host.name);
      attributes.began(host);
    },
    started: (host, resource) => {
      owners.started(host, resource);
      explanations?.onServiceStart(host.name, resource);
    },
    stopped: (host, resource) => {
      owners.stopped(host, resource);
    },
    lost: (host, resources) => {
      owners.lost(host, resources);
      record.onDown(host.name);
      attributes.ended(host);
    },
    left: (host) => {
      record.onDown(host.name);
      attributes.ended(host);
    },
    stepped: (host, node) => {
      dampening.stepped(host, node);
      const { view } = node.controller;
      if (view.kind === 'agreed' && views.get(host.id) !== view.id) {
        views.set(host.id, view.id);
        record.onViewAgreed(host.name, namesOf(view.members));
      }
      const stepped = hasArbitrator ? byId.get(host.id) : undefined;
      if (stepped !== undefined) checkSplitQuorum(stage, [...byId.values()], stepped);
    },
    proven: (host, at) => {
      owners.proven(host.name, at);
    },
    delivered: (host, from, payload) => {
      order.delivered(host, from, payload);
    },
    membership: (host, event) => {
      order.membership(host, event);
      if (event.kind !== 'regular') return;
      attributes.membership(host, event.members);
      record.onMembership(host.name, namesOf(event.members));
      for (const id of event.members) {
        const member = byId.get(id);
        if (member?.daemon !== undefined && id !== host.id)
          owners.back(member.name, member.daemon.startedAt);
      }
    },
  };
}

type ActionWatch = Pick<
  SimulatedHostWatch,
  'shoots' | 'decided' | 'operationStarted' | 'operationEnded' | 'requested' | 'answered'
>;

/** Forwards the decisions and actions of daemons and operators to the checks. */
function watchActions(watchers: Watchers): ActionWatch {
  const { shots, operator, attributes, record, explanations } = watchers;
  return {
    shoots: (host, target) => {
      if (operator.hasAskedToFence(target)) return;
      shots.onFenceOrdered(host, target);
      explanations?.onFenceOrdered(host.name, target);
    },
    decided: (host, decision) => {
      explanations?.onDecision(host.name, decision);
    },
    operationStarted: (host, op) => {
      record.onOperationStart(host.name, op);
    },
    operationEnded: (host, op, rc) => {
      record.onOperationEnd(host.name, op, rc);
    },
    requested: (host, id, request) => {
      record.onRequest(host.name, id, request);
    },
    answered: (_, id, answer) => {
      record.onAnswer(id, answer);
      operator.answered(id, answer);
      attributes.answered(id, answer);
    },
  };
}
