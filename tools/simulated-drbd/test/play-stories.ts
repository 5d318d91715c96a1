/** Runs the stories on the simulation, and records the same observations as on the virtual machines. */
import { BLOCK_BYTES, drbdStatus, formatProcDrbd } from '@holdfast/simulated-drbd';
import {
  describeStep,
  type NodeObservation,
  OBSERVED_BLOCKS,
  type StepRecord,
  STORIES,
  STORY_DISK_BYTES,
  type StoryNode,
  type StoryStep,
} from './stories.ts';
import { type VirtualNode, VirtualPair } from './virtual-pair.ts';

/** A step is observed after several rounds, in each of which the running handlers exit. */
const SETTLE_ROUNDS = 3;
const ROUND_MS = 2000;
const ERROR_TEXTS: Readonly<Record<string, string>> = { EROFS: 'Read-only file system' };

export function playStories(): readonly StepRecord[] {
  const player = new Player();
  return STORIES.flatMap(({ name, steps }) =>
    steps.map((step) => ({ story: name, step: describeStep(step), ...player.play(step) })),
  );
}

class Player {
  readonly #pair = new VirtualPair({ sizeBytes: STORY_DISK_BYTES, isSynchronized: false });
  readonly #lastWrites = new Map<StoryNode, number>();
  #handlerExit: number | 'wait' = 1;

  play(step: StoryStep): Omit<StepRecord, 'story' | 'step'> {
    const pair = this.#pair;
    const id = step.kind === 'run' ? pair.command(pair[step.node], step.command) : 0;
    this.#apply(step);
    for (let round = 0; round < SETTLE_ROUNDS; round += 1) {
      for (const node of pair.nodes)
        if (this.#handlerExit !== 'wait') pair.exitHandlers(node, this.#handlerExit);
      pair.advance(ROUND_MS);
    }
    const running = pair.nodes.filter(({ state }) => state !== undefined);
    const nodes = Object.fromEntries(running.map((node) => [node.name, this.#observe(node)]));
    const result = pair.results.get(id);
    if (typeof result !== 'object') return { nodes };
    return { code: result.code, output: result.stdout + result.stderr, nodes };
  }

  #apply(step: StoryStep): void {
    const pair = this.#pair;
    switch (step.kind) {
      case 'run':
        break;
      case 'write': {
        const data = new Uint8Array(BLOCK_BYTES).fill(step.value);
        const request = { kind: 'write', offset: step.block * BLOCK_BYTES, data } as const;
        this.#lastWrites.set(step.node, pair.device(pair[step.node], request));
        break;
      }
      case 'open':
      case 'close':
        pair.device(pair[step.node], { kind: step.kind, holder: 'story' });
        break;
      case 'power-off':
        for (const name of step.nodes) {
          pair.powerOff(pair[name]);
          this.#lastWrites.delete(name);
        }
        break;
      case 'power-on':
        for (const name of step.nodes) pair.powerOn(pair[name]);
        break;
      case 'link':
        pair.isLinkCut = step.state === 'cut';
        break;
      case 'handler':
        this.#handlerExit = step.exit;
        break;
      case 'fencing':
        pair.configure(step.policy);
        break;
    }
  }

  #observe(node: VirtualNode): NodeObservation {
    const pair = this.#pair;
    const status = node.state && drbdStatus(node.state);
    const generations = status && pair.results.get(pair.command(node, 'drbdadm get-gi r0'));
    const blocks = Array.from({ length: OBSERVED_BLOCKS }, (_, at) => node.image[at * BLOCK_BYTES]);
    const id = this.#lastWrites.get(node.name);
    const write = id === undefined ? '' : pair.results.get(id);
    return {
      proc: formatProcDrbd(status),
      generations: typeof generations === 'object' ? generations.stdout.trim() : '',
      data: blocks.join(' '),
      handlers: node.handlers.join(' '),
      write: typeof write === 'string' ? (ERROR_TEXTS[write] ?? write) : 'pending',
    };
  }
}
