import { createAgentTestHost } from '@holdfast/agent/test-host';
import t from 'tap';
import type { PostgresView } from '#src/election/election.js';
import { readPostgresStanding } from '#src/election/standing.js';
import type { PostgresWorld } from '#src/world.js';

void t.test('a standby is detached until it streams again', async (t) => {
  const world = {
    ...createAgentTestHost(),
    ...{ resource: 'db', node: 'hatwo', meta: {} },
    settings: { data: '/nonexistent/main', addresses: new Map() },
    // The marks cannot be written, so only the memory is tested.
    warn: () => undefined,
    attributes: { get: () => Promise.resolve(undefined) },
  } as unknown as PostgresWorld;
  const view: PostgresView = {
    ...{ self: 'hatwo', system: '77' },
    ...{ states: new Map(), roles: new Map(), nodes: new Map(), reports: new Map() },
  };
  const isDetachedAfter = async (seen: object): Promise<boolean | undefined> => {
    const facts = { system: '77', position: { timeline: 1, location: 1n }, ...seen };
    return (await readPostgresStanding(world, view, facts)).isDetached;
  };
  t.equal(await isDetachedAfter({ isDetached: true }), true);
  t.equal(await isDetachedAfter({}), true, 'a restart hides it from the server');
  t.equal(await isDetachedAfter({ isStreaming: true }), false);
  t.equal(await isDetachedAfter({}), false);
});
