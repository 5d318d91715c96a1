/**
 * Sends the same random histories to Holdfast's server state machine and to Debian's corosync-qnetd, and checks that
 * both respond identically.
 */
import { instant, prng } from '@holdfast/base';
import { missing, PEERS } from '@holdfast/base/test/needs.js';
import {
  qnetd,
  type QdeviceAlgorithm,
  type QdeviceMessage,
  type QnetdInput,
  type QnetdState,
  stepQnetd,
} from '#src/index.js';
import t from 'tap';
import { DrawnCluster, type DrawnStep } from './support/drawn-clusters.ts';
import { startQnetd } from './support/qnetd-peer.ts';
import { QnetdSockets } from './support/qnetd-sockets.ts';

type Answers = ReadonlyMap<number, readonly QdeviceMessage[]>;

const HISTORIES = Number(process.env['HISTORIES'] ?? 12);
const STEPS = 25;

class OurServer {
  readonly #state: QnetdState = qnetd(
    { tls: 'unsupported', isClientCertRequired: true },
    [],
    instant(0),
  );

  step(input: QnetdInput): Answers {
    const answers = new Map<number, QdeviceMessage[]>();
    for (const effect of stepQnetd(this.#state, input, instant(0))) {
      if (effect.kind !== 'send') continue;
      answers.set(effect.client, [...(answers.get(effect.client) ?? []), effect.message]);
    }
    return answers;
  }
}

/** Formats each message as one line, omitting Holdfast's extensions. */
function words(answers: Answers): readonly string[] {
  return [...answers]
    .sort(([a], [b]) => a - b)
    .flatMap(([client, messages]) => messages.map((message) => `${client} ${text(message)}`));
}

function text(message: QdeviceMessage): string {
  if (message.kind === 'init-reply') return `init-reply ${message.error}`;
  return JSON.stringify(message).replaceAll(/[{}"]|kind:|nodeId:|,state:member/g, '');
}

function inputOf(step: DrawnStep): QnetdInput {
  if (step.kind === 'say') return { kind: 'message', client: step.client, message: step.message };
  if (step.kind === 'connect') return { kind: 'connected', client: step.client };
  return { kind: 'closed', client: step.client, isClean: true };
}

async function tellPeer(sockets: QnetdSockets, step: DrawnStep): Promise<Answers> {
  if (step.kind === 'connect') await sockets.connect(step.client);
  if (step.kind === 'say') sockets.send(step.client, step.message);
  if (step.kind === 'close') await sockets.close(step.client);
  return step.kind === 'connect' ? new Map() : sockets.settle(step.client);
}

/**
 * Returns the steps in which the nodes acknowledge the votes that they received. These can trigger further messages.
 */
function acknowledgements(answers: Answers): readonly DrawnStep[] {
  return [...answers].flatMap(([client, messages]) =>
    messages
      .filter((message) => message.kind === 'vote-info')
      .map(
        ({ seq }) => ({ kind: 'say', client, message: { kind: 'vote-info-reply', seq } }) as const,
      ),
  );
}

/**
 * Returns the responses that can be compared. In corosync-qnetd, `lms` and `2nodelms` respond to a new list based on
 * the previous lists, and correct the result when the node requests the vote again. Only these later responses are
 * compared.
 */
function comparable(answers: Answers, algorithm: QdeviceAlgorithm): string {
  const lines = words(answers);
  return lines.filter((line) => algorithm !== 'lms' || line.includes('ask-for')).join('\n');
}

/** Returns the first difference with the history that led to it, or undefined if there is none. */
async function firstDifference(
  sockets: QnetdSockets,
  cluster: DrawnCluster,
  algorithm: QdeviceAlgorithm,
): Promise<readonly string[] | undefined> {
  const ours = new OurServer();
  const log: string[] = [];
  for (let count = 0; count < STEPS; count++) {
    const steps = [...cluster.next()];
    for (let step = steps.shift(); step; step = steps.shift()) {
      log.push(`> ${step.client} ${step.kind === 'say' ? text(step.message) : step.kind}`);
      const expected = await tellPeer(sockets, step);
      const found = ours.step(inputOf(step));
      if (comparable(found, algorithm) !== comparable(expected, algorithm)) {
        return [...log, 'corosync-qnetd:', ...words(expected), 'ours:', ...words(found)];
      }
      log.push(...words(expected));
      steps.unshift(...acknowledgements(expected));
    }
  }
  return undefined;
}

for (const algorithm of ['ffsplit', 'lms', '2nodelms'] as const) {
  const name = `${algorithm} decides like corosync-qnetd`;
  void t.test(name, { skip: missing({ packages: ['corosync-qnetd'] }) }, async (t) => {
    const peer = await startQnetd(`${PEERS}/usr/bin/corosync-qnetd`);
    t.teardown(peer.stop);
    for (let seed = 1; seed <= HISTORIES; seed++) {
      const sockets = new QnetdSockets(peer.port);
      const cluster = new DrawnCluster(prng(seed), `drawn-${algorithm}-${seed}`, algorithm);
      const difference = await firstDifference(sockets, cluster, algorithm);
      for (let client = 1; client <= 4; client++) await sockets.close(client);
      t.equal(difference?.join('\n'), undefined, `seed ${seed}`);
      if (difference) break;
    }
  });
}
