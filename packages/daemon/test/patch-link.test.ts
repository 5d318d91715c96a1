import { fail } from '@holdfast/base';
import { NO_CHANGE_RECORDS, PATCH_CHANGE, patchProgress } from '@holdfast/crm-status';
import type { PatchState, RpcFault } from '@holdfast/ipc';
import t, { type Test } from 'tap';
import { PatchLink, type PatchLinkParts } from '#src/patch/link.js';
import { PatchWorld } from './support/patch-world.js';

const NAMES = new Map([
  [1, 'one'],
  [2, 'two'],
]);

function recordsIn(phase: PatchState['phase']) {
  const progress = patchProgress({ ...new PatchWorld().patch, phase });
  return {
    ...NO_CHANGE_RECORDS,
    serial: 1,
    records: [{ ...PATCH_CHANGE, startedAtMs: 0, ...progress }],
  };
}

/** The peer rejects every request. */
function linkFor(t: Test, cipher: string, members: readonly number[]) {
  const sent: unknown[] = [];
  const parts = {
    root: t.testdir(),
    log: { write: () => undefined },
    ring: { status: () => Promise.resolve({ sealing: { cipher } }) },
    node: { controller: { view: { kind: 'agreed', members }, config: { self: 1, names: NAMES } } },
  };
  const link = new PatchLink(parts as unknown as PatchLinkParts, {
    send: (records) => {
      sent.push(records);
      return Promise.resolve(
        fail<RpcFault>({ code: 'unsupported', message: 'that node is too old' }),
      );
    },
    publish: () => Promise.resolve(),
  });
  return { link, sent };
}

void t.test('a patch is neither sent nor accepted without encryption', async (t) => {
  const { link, sent } = linkFor(t, 'off', [1, 2]);
  await t.rejects(link.serve(recordsIn('ready')), /not encrypted/);
  t.same(await link.store.read(), NO_CHANGE_RECORDS);
  await link.store.adopt(recordsIn('ready'));
  t.same([await link.share(), sent], [false, []]);
});

void t.test('a peer without the command is named', async (t) => {
  await t.rejects(linkFor(t, 'aes', [1, 2]).link.exchange(null), /the daemon on two is too old/);
});

for (const [phase, members, isPlanned] of [
  ['command', [1, 2], true],
  ['command', [1], false],
  ['reboot', [1], true],
  ['stopped', [1, 2], false],
] as const)
  void t.test(
    `${phase} with ${members.length} members is ${isPlanned ? 'planned' : 'an incident'}`,
    async (t) => {
      const { link } = linkFor(t, 'aes', members);
      await link.store.adopt(recordsIn(phase));
      t.equal(await link.isPlanned(), isPlanned);
    },
  );
