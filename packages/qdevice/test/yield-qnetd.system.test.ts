/** Tests that Debian's corosync-qnetd lets a node yield its vote, with the real client on both nodes. */
import { milliseconds, monotonicNow, nodeId } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing, PEERS } from '@holdfast/base/test/needs.js';
import {
  newQdeviceClient,
  type QdeviceClientConfig,
  type QdeviceClientInput,
  stepQdeviceClient,
} from '@holdfast/qdevice';
import { connect, type Socket } from 'node:net';
import t from 'tap';
import { CLIENT_CONFIG } from './support/client.ts';
import { startQnetd } from './support/qnetd-peer.ts';

function startClient(port: number, config: QdeviceClientConfig) {
  const state = newQdeviceClient(config, config.self);
  let socket: Socket | undefined;
  const step = (input: QdeviceClientInput): void => {
    for (const effect of stepQdeviceClient(state, input, monotonicNow())) {
      if (effect.kind === 'send') socket?.write(effect.bytes);
      if (effect.kind === 'vote' && effect.cast !== 'waiting')
        step({ kind: 'counted', ringSeq: effect.ringSeq, cast: effect.cast });
      if (effect.kind !== 'connect') continue;
      const { connection } = effect;
      socket = connect(port, '127.0.0.1', () => {
        step({ kind: 'connected', connection });
      }).on('data', (bytes: Buffer) => {
        step({ kind: 'received', connection, bytes });
      });
    }
  };
  const timer = setInterval(step, 50, { kind: 'tick' });
  return {
    state,
    ring: (ringSeq: number, ids: readonly number[], yieldReason?: string): void => {
      step({ kind: 'membership', ringSeq, members: ids.map(nodeId), yieldReason });
    },
    stop: (): void => {
      clearInterval(timer);
      socket?.destroy();
    },
  };
}

for (const algorithm of ['ffsplit', 'lms'] as const)
  void t.test(
    `${algorithm} prefers the node that does not yield`,
    { skip: missing({ packages: ['corosync-qnetd'] }) },
    async (t) => {
      const server = await startQnetd(`${PEERS}/usr/bin/corosync-qnetd`);
      const start = (id: number) =>
        startClient(server.port, {
          ...CLIENT_CONFIG,
          algorithm,
          self: nodeId(id),
          heartbeatMs: milliseconds(1000),
        });
      const [one, two] = [start(1), start(2)];
      t.teardown(async () => {
        one.stop();
        two.stop();
        await server.stop();
      });
      const decided = async (): Promise<string> => {
        const votes = () => [one, two].map(({ state }) => state.vote);
        await eventually('both nodes have a decision', () => !votes().includes(undefined));
        return votes().join();
      };
      let ringSeq = 0;
      // Like any node that was refused, one that has yielded may have to ask again after the merge.
      const join = async (): Promise<void> => {
        ringSeq += 4;
        for (const node of [one, two]) node.ring(ringSeq, [1, 2]);
        await eventually('both have the vote', async () => (await decided()) === 'ack,ack');
      };
      for (const [yielding, expected] of [
        [[1], 'nack,ack'],
        [[], 'ack,nack'],
        [[2], 'ack,nack'],
        [[1], 'nack,ack'],
        [[1, 2], 'ack,nack'],
      ] as [number[], string][]) {
        await join();
        ringSeq += 4;
        for (const [id, node] of [
          [1, one],
          [2, two],
        ] as const)
          node.ring(ringSeq, [id], yielding.includes(id) ? 'is in standby' : undefined);
        t.equal(await decided(), expected, `yielding: ${yielding.join()}`);
        const { echoSeq } = one.state;
        await eventually('the loser has asked again', () => one.state.echoSeq > echoSeq + 1);
        t.equal(await decided(), expected, 'the vote stays');
      }
      await join();
      two.stop();
      one.ring(ringSeq + 4, [1], 'is in standby');
      await eventually('the last node gets the vote', () => one.state.vote === 'ack');
    },
  );
