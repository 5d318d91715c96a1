/** Opens the ring's sockets. */
import { note, type Note } from '@holdfast/base';
import { openUdp, type UdpOptions } from '@holdfast/transport-udp';
import type { RingThreadOptions } from './options.ts';

export function openRingSockets(
  { addresses: links, blocksUnlisted, checkEveryMs }: RingThreadOptions,
  log: (entry: Note) => void,
  events: Omit<UdpOptions['events'], 'onTrouble'>,
): ReturnType<typeof openUdp> {
  const onTrouble = (text: string): void => {
    log(note('warning', 'network', text));
  };
  return openUdp({ links, blocksUnlisted, checkEveryMs, events: { ...events, onTrouble } });
}
