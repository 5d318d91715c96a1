/** Writes the fencing delay of a simulated pair as device parameters and cluster properties. */
import type { FenceDelay } from '../scenario/scenario.ts';

type Values = Readonly<Record<string, string>>;

/** Both the priority delay and the delay of a device that cancels it. */
const CANCELING = '5s';

/** Returns the delay parameters of a device that fences `node`. */
export function delayParameters(delay: FenceDelay | undefined, node: string): Values {
  if (delay === undefined || delay.mistake === 'none') return {};
  const isProtected = delay.node === node;
  if (delay.mistake === 'equal') return { pcmk_delay_base: '4s' };
  if (delay.mistake === 'random') return { pcmk_delay_max: '3s' };
  if (delay.style === 'priority')
    return delay.mistake === 'canceling' && !isProtected
      ? { pcmk_delay_base: `${node}:${CANCELING}` }
      : {};
  const length = delay.mistake === 'short' ? '1s' : `${delay.ms}ms`;
  return isProtected ? { pcmk_delay_base: `${node}:${length}` } : {};
}

export function delayProperties(delay: FenceDelay | undefined): Values {
  if (delay?.style !== 'priority') return {};
  return { 'priority-fencing-delay': delay.mistake === 'canceling' ? CANCELING : `${delay.ms}ms` };
}
