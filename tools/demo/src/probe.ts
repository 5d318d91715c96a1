/** The client, which polls the service continuously and records when it responds. */
import { createConnection } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { labNowMs } from '@holdfast/lab';
import type { DemoProbeSample } from './judge.ts';

const PAUSE_MS = 20;
/** Response timeout, after which the client tries again. */
const PATIENCE_MS = 200;

export type ServiceProbe = {
  readonly samples: readonly DemoProbeSample[];
  stop(): Promise<void>;
};

export function startServiceProbe(address: string, port: number): ServiceProbe {
  const samples: DemoProbeSample[] = [];
  let isStopped = false;
  const run = async (): Promise<void> => {
    while (!isStopped) {
      const from = labNowMs();
      const isServed = await isAnswered(address, port);
      samples.push({ from, to: labNowMs(), isServed });
      await sleep(PAUSE_MS);
    }
  };
  const running = run();
  return {
    samples,
    stop: () => {
      isStopped = true;
      return running;
    },
  };
}

function isAnswered(address: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ host: address, port });
    const settle = (isServed: boolean): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(isServed);
    };
    const timer = setTimeout(settle, PATIENCE_MS, false);
    socket.once('data', () => {
      settle(true);
    });
    socket.once('error', () => {
      settle(false);
    });
    socket.once('close', () => {
      settle(false);
    });
  });
}
