/** The socket methods of `crm cluster patch`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, fail, monotonicNow, ok, type Result } from '@holdfast/base';
import { recordedPatch } from '@holdfast/crm-status';
import type { Caller, Methods, RpcFault } from '@holdfast/ipc';
import { surveyChanges } from '../members/changes.ts';
import { examineMembers } from '../members/preflight.ts';
import type { NodeDriver } from '../node/driver.ts';
import { readinessObstacle } from '../patch/machine.ts';
import { observeCluster } from '../patch/observe.ts';
import type { ClusterFacts } from '../patch/protocol.ts';
import { ONLY_ROOT } from './files.ts';

type Parts = { readonly world: NodeDriver; readonly caller: Caller };
type Plan = Methods['patch.plan']['result'];
type Found = Methods['patch.status']['result'];

const SETTLE_MS_MAX = 20_000;

export const PATCH_ANSWERS = {
  'patch.verify': asRoot(verifyPair),
  'patch.plan': asRoot(planPatch),
  'patch.status': asRoot(async ({ diagnostics: { patch } }): Promise<Found> => {
    const records = await patch.store.read();
    return { patch: recordedPatch(records) ?? records.lastPatch ?? null };
  }),
  'patch.discard': asRoot(async (world): Promise<Found> => {
    const patch = (await world.diagnostics.patch.discard()) ?? null;
    await surveyChanges(world);
    return { patch };
  }),
};

function asRoot<Value>(
  answer: (world: NodeDriver) => Promise<Value>,
): (parts: Parts) => Promise<Result<Value, RpcFault>> {
  return async ({ world, caller }) =>
    caller.isRoot === true
      ? answer(world).then(ok, (cause: unknown) =>
          fail<RpcFault>({ code: 'failed', message: errorMessage(cause) }),
        )
      : fail(ONLY_ROOT);
}

async function verifyPair(world: NodeDriver): Promise<Methods['patch.verify']['result']> {
  const { config, view } = world.parts.node.controller;
  if (config.names.size !== 2)
    throw new Error(
      `crm cluster patch supports two nodes, but the cluster has ${config.names.size}; for each node, run crm --wait node standby, update it, run crm --wait node online, and wait until crm status shows OK`,
    );
  for (const [id, name] of config.names)
    if (view.kind === 'agreed' && !view.members.includes(id))
      throw new Error(`${name} is not online; see crm status`);
  await world.diagnostics.patch.requireEncryption();
  await world.diagnostics.patch.exchange(null);
  return {};
}

async function planPatch(world: NodeDriver): Promise<Plan> {
  // An unfinished patch waits for the failover by itself, and may have left a node in standby.
  const isResumed = recordedPatch(await world.diagnostics.patch.store.read()) !== undefined;
  if (!isResumed) await examineMembers(world, {});
  const facts = await settledFacts(world, isResumed ? 0 : SETTLE_MS_MAX);
  const { self, peer, services } = facts;
  const nodes = [peer, self].map(({ name: node }) => ({
    node,
    services: services
      .filter((each) => each.nodes.length === 1 && each.nodes[0] === node)
      .map(({ name }) => name),
  }));
  return {
    obstacle: isResumed ? null : (readinessObstacle(facts, false) ?? null),
    nodes: nodes.toSorted((a, b) => a.services.length - b.services.length),
  };
}

async function settledFacts(world: NodeDriver, waitMs: number): Promise<ClusterFacts> {
  const until = monotonicNow() + waitMs;
  for (;;) {
    const facts = await observeCluster(world, 1000);
    if (facts === undefined)
      throw new Error('this node is not a quorate member of the cluster; see crm status');
    const { isIdle, obstacles, services } = facts;
    const isKnown = obstacles[0]?.code !== 'unknown';
    const isSettled = isIdle && isKnown && services.every(({ checks }) => checks === 'passed');
    if (isSettled || monotonicNow() >= until) return facts;
    await sleep(200);
  }
}
