/** Daemons that cannot form a ring still find out about each other. */
import { randomBytes } from 'node:crypto';
import { eventually } from '@holdfast/base/test/eventually.js';
import { defaultRingThreadOptions } from '@holdfast/ring-thread';
import t from 'tap';
import { newPlace, removePlace, startMember } from './support/rings.js';

for (const [answer, listedHost] of [
  ['listed', 1],
  ['unlisted', 3],
] as const)
  void t.test(`a peer with another key answers "${answer}"`, async (t) => {
    const place = newPlace();
    const start = (self: number, first: number) => {
      const addresses = [[`${place.net}.${first}`, `${place.net}.2`]];
      return startMember(
        defaultRingThreadOptions({
          ...place,
          self,
          addresses,
          tokenMs: 1000,
          key: randomBytes(64),
        }),
      );
    };
    const [old, peer] = await Promise.all([start(1, 1), start(2, listedHost)]);
    await eventually('the peer answers', () => old.links.length > 0);
    t.equal(old.links[0], `presence ${answer}`);
    await peer.thread.close();
    await eventually('the answer expires', () => old.links.at(-1) === 'presence none');
    await old.thread.close();
    removePlace(place);
  });
