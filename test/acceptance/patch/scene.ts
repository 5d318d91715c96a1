/** A running shop under its clients, and the verdicts that all rows share. */
import assert from 'node:assert/strict';
import { errorMessage, monotonicNow } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { drbdRefusals } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import type { PatchState } from '@holdfast/ipc';
import { receiveMail } from '../../system/hosts/shop/observers.ts';
import { hostOf } from '../../system/hosts/shop/site.ts';
import { bootCopy, statusOf } from '../host-pool.ts';
import { lengthOf } from '../served/verdict.ts';
import { type ShopClient, startClients } from './clients.ts';
import { SHOP_TEMPLATE } from './setup/template.ts';
import { installExtras } from './updates.ts';

export type Scene = {
  readonly hosts: SystemdHosts;
  /** The node that serves nothing at the start, and is therefore patched first. */
  readonly first: SystemdHost;
  readonly second: SystemdHost;
  readonly clients: readonly ShopClient[];
  /** The length of one planned move, for each client. */
  readonly movesMs: readonly number[];
  readonly sinceMs: number;
  readonly mail: () => string;
  readonly subjects: () => readonly string[];
};

export type PatchResult = Pick<PatchState, 'services' | 'failure'> & {
  readonly state: 'done' | 'stopped';
  readonly nodes: PatchState['turns'];
};

const PATCH_WAIT = { timeoutMs: 1_800_000, intervalMs: 5000 };
/** The length of a move varies with the load of the machine, and a client measures it in whole attempts. */
const MOVE_TOLERANCE = { factor: 1.5, marginMs: 5000 };

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export async function untilServed({
  hosts,
  clients,
}: Pick<Scene, 'hosts' | 'clients'>): Promise<void> {
  await Promise.all(clients.map((each) => each.untilServed()));
  await hosts.one.until('sleep 2; crm status', /Failover: ready/);
}

/** Moves all services off a node, and returns the time that each client has lost. */
async function vacate(
  scene: Pick<Scene, 'hosts' | 'clients'>,
  host: SystemdHost,
): Promise<readonly number[]> {
  const fromMs = monotonicNow();
  await host.must('crm --wait node standby');
  await Promise.all(scene.clients.map((each) => each.untilServed()));
  const lossesMs = scene.clients.map((each) => each.lossSince(fromMs));
  await host.must('crm --wait node online');
  await untilServed(scene);
  return lossesMs;
}

/** Gathers the services on one node before it measures a move, because they delay each other on a single processor. */
async function openScene(hosts: SystemdHosts): Promise<Scene> {
  const clients = startClients(hosts);
  await installExtras(hosts);
  await untilServed({ hosts, clients });
  const first = await hostOf(hosts, 'nginx');
  await vacate({ hosts, clients }, hosts.peerOf(first));
  const movesMs = await vacate({ hosts, clients }, first);
  const mail = await receiveMail(hosts);
  const subjects = (): readonly string[] => mail().match(/(?<=^Subject: ).*/gm) ?? [];
  const second = hosts.peerOf(first);
  return { hosts, first, second, clients, movesMs, sinceMs: monotonicNow(), mail, subjects };
}

/** `act` returns the hosts that it has switched off, which alone may be fenced. */
export async function playRow(
  name: string,
  act: (scene: Scene) => Promise<readonly SystemdHost[]>,
): Promise<void> {
  const hosts = await bootCopy(SHOP_TEMPLATE);
  try {
    const scene = await openScene(hosts);
    const failed = await act(scene).finally(() => process.stdout.write(figures(name, scene)));
    for (const client of scene.clients) {
      await client.untilServed();
      assert.deepEqual(await client.lostOrders(), [], `${client.name} has lost writes`);
    }
    const fenced = (await hosts.fencings()).flatMap((each) =>
      each.kind === 'set' ? each.outlet : [],
    );
    assert.deepEqual(
      fenced.filter((each) => !failed.some(({ outlet }) => outlet === each)),
      [],
    );
    assert.deepEqual(drbdRefusals(hosts.pair), []);
  } catch (cause) {
    const log = await hosts.pair.each((host) =>
      host.run(
        'tail -n 30 /var/lib/holdfast-setup/patch/output.log; journalctl -u holdfast -g patch:',
      ),
    );
    const details = [await statusOf(hosts.pair), ...log.map(({ out }) => out)];
    throw new Error([errorMessage(cause), ...details].join('\n'), { cause });
  } finally {
    await hosts.close();
  }
}

function figures(name: string, { clients, movesMs, sinceMs, subjects }: Scene): string {
  const lines = clients.map((client, index) => {
    const lengths = client.interruptionsSince(sinceMs).map((each) => seconds(lengthOf(each)));
    return `  ${client.name}: ${client.acknowledged.length} served; interrupted for ${lengths.join(' + ') || '0 s'}; one planned move: ${seconds(movesMs[index] ?? 0)}`;
  });
  return [name, ...lines, ...subjects().map((each) => `  mail: ${each}`), ''].join('\n');
}

/** The session may end with a reboot, so the result is read from either node. */
export async function runPatch(
  { hosts }: Scene,
  host: SystemdHost,
  options = '',
): Promise<PatchResult> {
  const typed = await host.crm(`cluster patch --yes ${options}`);
  assert.match(typed.out, /The cluster continues/, typed.err);
  return patchResult(hosts);
}

export async function patchResult(
  hosts: SystemdHosts,
  from = hosts.pair.all,
): Promise<PatchResult> {
  const read = async (): Promise<PatchResult | undefined> => {
    for (const host of from) {
      const { out } = await host.crm('cluster patch --status --json');
      const { patch } = (out.endsWith('}\n') ? JSON.parse(out) : {}) as {
        patch?: PatchResult | null;
      };
      if (patch) return patch;
    }
    return undefined;
  };
  const result = await eventuallyValue('the patch has ended', read, Boolean, PATCH_WAIT);
  assert.ok(result !== undefined);
  process.stdout.write(`  ${JSON.stringify(result)}\n`);
  return result;
}

/** `extraMs` is the time that a failed check may add. */
export async function assertTwoMoves(
  { clients, movesMs, sinceMs }: Scene,
  extraMs = 0,
): Promise<void> {
  for (const [index, client] of clients.entries()) {
    await client.untilServed();
    const limitMs =
      2 * (movesMs[index] ?? 0) * MOVE_TOLERANCE.factor + MOVE_TOLERANCE.marginMs + extraMs;
    assert.ok(
      client.interruptionsSince(sinceMs).length <= 2,
      `${client.name} was interrupted too often`,
    );
    assert.ok(
      client.lossSince(sinceMs) <= limitMs,
      `${client.name} has lost more than ${seconds(limitMs)}`,
    );
  }
}
