/** Skews the wall clocks and keeps setting them. Nothing repairs them, and no check makes allowance for them. */
import { between, drawFrom, pick, randomStream, type World } from '@holdfast/world';

const HOUR_MS = 3_600_000;

export function disturbClocks(world: World, seed: number): void {
  const random = randomStream(seed, 'clocks');
  const drawStepMs = (): number =>
    pick(random, [-1, 1]) *
    drawFrom(random, [1000, 60_000], [60_000, 2 * HOUR_MS], [2 * HOUR_MS, 2400 * HOUR_MS]);
  const stepLater = (): void => {
    world.queue.after(between(random, 1000, 40_000), () => {
      pick(random, world.hosts).stepClock(drawStepMs());
      stepLater();
    });
  };
  for (const host of world.hosts) host.stepClock(drawStepMs());
  stepLater();
}
