/** Starts rings of real threads and sockets, each on its own loopback addresses. */
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { milliseconds, type NodeId } from '@holdfast/base';
import {
  defaultRingThreadOptions,
  type RingThreadOptions,
  type RingThread,
  startRingThread,
} from '@holdfast/ring-thread';
import type { RingMembership } from '@holdfast/totem';

export type Place = { readonly folder: string; readonly net: string; readonly port: number };

export type Member = {
  readonly id: NodeId;
  readonly thread: RingThread;
  readonly delivered: string[];
  readonly memberships: RingMembership[];
  readonly notes: string[];
  readonly links: string[];
};

export function newPlace(): Place {
  const folder = mkdtempSync(join(tmpdir(), 'hf-ring-'));
  const net = `127.${randomInt(100, 250)}.${randomInt(1, 250)}`;
  return { folder, net, port: 5405 };
}

export function removePlace({ folder }: Place): void {
  rmSync(folder, { recursive: true, force: true });
}

export type RingChoice = {
  readonly nodes: number;
  readonly links?: number;
  readonly key?: Uint8Array | undefined;
  readonly tokenMs?: number;
};

export function optionsOf(place: Place, self: number, choice: RingChoice): RingThreadOptions {
  const { nodes, links = 1, key, tokenMs = 1000 } = choice;
  const addresses = Array.from({ length: links }, (_, link) =>
    Array.from({ length: nodes }, (_, index) => `${place.net}.${100 * link + index + 1}`),
  );
  const plain = defaultRingThreadOptions({ ...place, self, addresses, tokenMs, key });
  const pace = { pingIntervalMs: milliseconds(100), pingTimeoutMs: milliseconds(400) };
  const watched = plain.links.links.map((link) => ({ ...link, ...pace }));
  return { ...plain, links: { ...plain.links, links: watched }, checkEveryMs: 200 };
}

export async function startMember(options: RingThreadOptions): Promise<Member> {
  const heard = { delivered: [], memberships: [], notes: [], links: [] } as {
    delivered: string[];
    memberships: RingMembership[];
    notes: string[];
    links: string[];
  };
  const { thread, ...opened } = await startRingThread(options, {
    onDelivered: (from, payload) => {
      heard.delivered.push(`${from}:${Buffer.from(payload).toString('latin1')}`);
    },
    onMembership: (membership) => heard.memberships.push(membership),
    onRefused: (count) => heard.notes.push(`refused ${count}`),
    onLink: (event) =>
      heard.links.push(
        'link' in event
          ? `${event.kind} ${event.link}`
          : `${event.kind}${'answer' in event ? ` ${event.answer}` : ''}`,
      ),
    onNote: (note) => heard.notes.push(note.event),
    onBroken: (cause) => {
      throw cause;
    },
  });
  if (!opened.ok) throw new Error(opened.fault.kind);
  thread.start();
  return { id: options.ring.self, thread, ...heard };
}

/** Returns true if the members form one ring, and otherwise the last membership of each. */
export function areTogether(members: readonly Member[]): unknown {
  const ids = members.map(({ id }) => id).join();
  return (
    members.every(
      ({ memberships }) =>
        memberships.at(-1)?.kind === 'regular' && memberships.at(-1)?.members.join() === ids,
    ) || members.map(({ memberships }) => memberships.at(-1))
  );
}
