/** Injects faults into a simulated ring. */
import { nodeId } from '@holdfast/base';
import { boot, crash, part, type World } from './world.ts';

export function disturb(w: World, what: number, detail: number): void {
  const id = nodeId(1 + (detail % w.ids.length));
  switch (what) {
    case 0:
      w.lossPercent = detail % 31;
      w.delayMax = 1 + (detail % 20);
      return;
    case 1:
      w.cuts = new Set();
      part(w, new Set([id]), detail % 4 === 0);
      return;
    case 2:
      w.cuts = new Set();
      return;
    case 3:
      crash(w, id);
      return;
    case 4:
    case 5:
      if (!w.alive.has(id)) boot(w, id);
      return;
    case 6: {
      const life = w.alive.get(id);
      if (life !== undefined) life.frozenUntil = w.time + 50 + detail * 6;
      return;
    }
    default:
      return;
  }
}
