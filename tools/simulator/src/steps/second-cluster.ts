/** A second cluster with the same name, whose nodes connect to the same arbitrator. */
import { instant, nodeName } from '@holdfast/base';
import {
  newQdeviceClient,
  type QdeviceClientInput,
  qdeviceClientDeadline,
  stepQdeviceClient,
} from '@holdfast/qdevice';
import type { ArbitratorClient, Host, World } from '@holdfast/world';
import { drawLongDuration, type StepKinds } from './step-kind.ts';

const TICK_MS = 200;
const RING_SEQ = 4;

/** Starts a quorum device client that has the ID of `twin`, but belongs to a cluster with other addresses. */
function startClient(world: World, twin: Host): ArbitratorClient | undefined {
  const { qdevice } = twin.settings.node;
  if (qdevice === undefined) return undefined;
  const name = nodeName(`other-${twin.name}`);
  const state = newQdeviceClient(
    { ...qdevice, identity: '0123456789abcdef', heuristics: undefined },
    twin.id,
  );
  const step = (input: QdeviceClientInput): void => {
    for (const effect of stepQdeviceClient(state, input, instant(world.now())))
      if (effect.kind !== 'vote' && effect.kind !== 'note')
        world.arbitrator?.perform(client, effect);
  };
  const client: ArbitratorClient = {
    machine: { name, random: world.random(name) },
    isAlive: true,
    input: ({ input }) => {
      step(input);
    },
    later: (waitMs, run) => {
      world.queue.after(waitMs, () => {
        if (client.isAlive) run();
      });
    },
  };
  const tick = (): void => {
    if ((qdeviceClientDeadline(state) ?? Infinity) <= world.now()) step({ kind: 'tick' });
    client.later(TICK_MS, tick);
  };
  step({ kind: 'membership', ringSeq: RING_SEQ, members: qdevice.nodes });
  tick();
  return client;
}

export const SECOND_CLUSTER: StepKinds = {
  'second-cluster': {
    weight: 3,
    suits: ({ arbitrator }) => arbitrator !== undefined,
    draw: drawLongDuration,
    apply: ({ world, step }) => {
      world.log(
        'world',
        `another cluster with the same name uses the arbitrator for ${step.forMs ?? 0} ms`,
      );
      const clients = world.hosts.flatMap((host) => startClient(world, host) ?? []);
      world.queue.after(step.forMs ?? 0, () => {
        for (const client of clients) {
          client.isAlive = false;
          world.arbitrator?.closeConnections(client);
        }
      });
    },
  },
};
