/** Simulates the heuristics of each node. Each run takes a random amount of time and either passes, fails or hangs. */
import type { QdeviceClientEffect } from '@holdfast/qdevice';
import type { SimulatedHostFace } from './host-face.ts';
import { drawInSimulation } from './simulation-context.ts';

export type HeuristicsBehaviour = 'pass' | 'fail' | 'hang';

export class SimulatedHeuristics {
  /** Behavior by node ID. The default is to pass. */
  readonly behaviours = new Map<number, HeuristicsBehaviour>();

  run(
    host: SimulatedHostFace,
    { run, timeoutMs }: QdeviceClientEffect & { kind: 'run-heuristics' },
  ): void {
    const { dice } = host.setup.stage;
    const behaviour = this.behaviours.get(host.id) ?? 'pass';
    const longestMs = dice.chance(1, 5) ? timeoutMs : 100;
    const lengthMs = behaviour === 'hang' ? timeoutMs : drawInSimulation(dice, 5, longestMs);
    const failure = { pass: undefined, fail: 'exited with code 1', hang: 'timed out' }[behaviour];
    host.laterInDaemon(lengthMs, () => {
      host.nodeInput({ kind: 'qdevice', input: { kind: 'heuristics', run, failure } });
    });
  }
}
