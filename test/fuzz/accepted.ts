/**
 * A property test: a simulated pair runs whatever input is accepted, and no daemon stops. The simulation does not catch
 * exceptions from the scheduler, so they also fail a case.
 */
import { errorStack, type Prng } from '@holdfast/base';
import { changeChild, formatCibVersion, readCibVersion, type XmlElement } from '@holdfast/cib';
import { verifyCibWithFencing } from '@holdfast/fencing';
import { type AgentModel, randomStream, type World } from '@holdfast/world';
import { simulatedPair } from '@holdfast/world/test/support/pair.js';
import { InputDraw } from './accepted-draw.ts';

const OBJECTS = 5;
const REQUESTS = 3;
const EXIT_CODES = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 127, 190, 191, 193, 255];
/** Bounds a phase in which a monitor has a very short interval, or a resource fails continuously. */
const EVENTS_MAX = 1500;

export type AcceptedTally = { objects: number; requests: number; operations: number };

/** Runs one case, and adds the accepted inputs to `tally`. Returns the error, or undefined if the case has passed. */
export function runAcceptedCase(seed: number, tally: AcceptedTally): string | undefined {
  try {
    play(randomStream(seed, 'inputs'), tally);
    return undefined;
  } catch (cause) {
    return `seed ${seed}: ${errorStack(cause)}`;
  }
}

function play(random: Prng, tally: AcceptedTally): void {
  // Agents that return arbitrary exit codes void the guarantee of a single owner.
  const { world, haone } = simulatedPair({ level: 'memberships', isOwnershipChecked: false });
  const draw = new InputDraw(random);
  const run = (lengthMs: number): void => {
    const until = world.now() + lengthMs;
    for (let count = 0; count < EVENTS_MAX; count += 1) if (!world.queue.next(until)) return;
  };
  const before = haone.disk.read().root;
  let root = before;
  let objects = 0;
  for (let count = 0; count < OBJECTS; count += 1) {
    const next = withObject(root, ...draw.object());
    if (verifyCibWithFencing(next).some(({ severity }) => severity === 'error')) continue;
    root = next;
    objects += 1;
  }
  world.on('operation-started', () => (tally.operations += 1));
  world.on('answered', ({ id, answer }) => {
    if (answer.kind === 'fault') return;
    if (id === 'load') tally.objects += objects;
    else tally.requests += 1;
  });
  for (const id of draw.resources) world.agentModels.set(id, erraticAgent(world, draw, random));
  const base = formatCibVersion(readCibVersion(before));
  haone.request('load', { kind: 'replace-configuration', base, root, user: 'root' });
  run(2000);
  for (let count = 0; count < REQUESTS; count += 1)
    draw.pick(world.hosts).request(`request-${count}`, draw.request());
  run(6000);
  haone.disk.read();
  if (!random.chance(1, 4)) return;
  // The DC changes, and a new daemon reads the stored state and a snapshot.
  haone.crashDaemon();
  haone.startDaemon();
  run(4000);
}

function withObject(root: XmlElement, section: string, object: XmlElement): XmlElement {
  return changeChild(root, 'configuration', (configuration) =>
    changeChild(configuration, section, (part) => ({
      ...part,
      children: [...part.children, object],
    })),
  );
}

function erraticAgent(world: World, draw: InputDraw, random: Prng): AgentModel {
  return (run) => {
    world.serviceModel({
      ...run,
      exit: (rc) => {
        const texts = { reason: draw.text(), output: draw.text(), lastOutput: draw.text() };
        run.exit(random.chance(1, 12) ? draw.pick(EXIT_CODES) : rc, {
          ...texts,
          restartParameters: [draw.text()],
        });
      },
    });
  };
}
