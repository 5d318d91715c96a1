/** The rounds of the power cut test. Each round cuts the power at least once, and ends when the shop has recovered. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Prng } from '@holdfast/base';
import { labNowMs } from '@holdfast/lab';
import { canFailOver, type DemoContext, waitForReceipts } from '../demo-context.ts';
import { type DemoNodeName, NODE_NAMES, otherNode } from '../paths.ts';
import { findPrimary } from '../volume-view.ts';
import { waitForCondition, waitForValue } from '../waits.ts';

const POWER_CHECK_MS = 5000;
/** The longest random wait before a cut. It spans many sales, so a cut can hit any phase of one. */
const MOMENT_MS_MAX = 200;
/** The longest random wait before a second cut. It spans the takeover, the reboot and the resynchronization. */
const RECOVERY_MS_MAX = 2500;
/** The time that a cluster with the bug gets to promote the outdated copy before the current copy returns. */
const PROMOTION_WAIT_MS = 1500;

type RoundContext = {
  readonly stage: DemoContext;
  readonly random: Prng;
  readonly primary: DemoNodeName;
};

export type Round = {
  readonly name: string;
  readonly cuts: number;
  readonly run: (context: RoundContext) => Promise<void>;
};

const PRIMARY: Round = {
  name: 'the primary',
  cuts: 1,
  run: ({ stage, primary }) => cutUntilFenced(stage, primary),
};

const SECONDARY: Round = {
  name: 'the secondary',
  cuts: 1,
  run: ({ stage, primary }) => cutUntilFenced(stage, otherNode(primary)),
};

const BOTH: Round = {
  name: 'both nodes at once',
  cuts: 1,
  run: ({ stage }) => switchBoth(stage, 'off'),
};

const DURING_RECOVERY: Round = {
  name: 'the primary, then its successor',
  cuts: 2,
  run: async ({ stage, random, primary }) => {
    await cutUntilFenced(stage, primary);
    await stage.pdu.switch(primary, 'on');
    await sleep(random.below(RECOVERY_MS_MAX));
    await stage.pdu.switch(otherNode(primary), 'off');
  },
};

const UNREPLICATED: Round = {
  name: 'the primary, without replication',
  cuts: 1,
  run: async ({ stage, random, primary }) => {
    await stage.link('replication', 'cut');
    await waitForReceipts(stage, 5 + random.below(10));
    await cutUntilFenced(stage, primary);
    await sleep(PROMOTION_WAIT_MS);
    await stage.link('replication', 'heal');
  },
};

/** The order is fixed, so that even a short run has every kind of round. */
const CYCLE = [
  ...[PRIMARY, UNREPLICATED, DURING_RECOVERY, SECONDARY, BOTH],
  ...[PRIMARY, DURING_RECOVERY, PRIMARY],
];

/** Returns rounds that cut the power exactly `cuts` times. */
export function planRounds(cuts: number): Round[] {
  const rounds: Round[] = [];
  for (let left = cuts; left > 0; left -= rounds.at(-1)?.cuts ?? 1) {
    const next = CYCLE[rounds.length % CYCLE.length] ?? PRIMARY;
    rounds.push(next.cuts <= left ? next : PRIMARY);
  }
  return rounds;
}

/** Waits for a random moment and runs the round. The power may still be off afterward. */
export async function runRound(stage: DemoContext, round: Round, random: Prng): Promise<void> {
  await sleep(random.below(MOMENT_MS_MAX));
  await round.run({ stage, random, primary: await waitForPrimary(stage) });
}

export function waitForPrimary(stage: DemoContext): Promise<DemoNodeName> {
  return waitForValue('a node is primary', () => findPrimary(stage.world.folder));
}

/** Restores the power of both nodes, and waits until the customer is served. */
export async function reopenShop(stage: DemoContext): Promise<void> {
  await switchBoth(stage, 'on');
  const wanted = stage.customer.receipts.length + 2;
  await waitWithPower(
    stage,
    'the customer is served',
    () => stage.customer.receipts.length >= wanted,
  );
}

export function waitForRedundancy(stage: DemoContext): Promise<void> {
  return waitWithPower(stage, 'both nodes have recovered', () => canFailOver(stage));
}

/**
 * On a busy host the short token timeout can expire, and without a fencing delay the nodes can then power off each
 * other. The test continues as an operator would, by restoring the power.
 */
function waitWithPower(
  stage: DemoContext,
  condition: string,
  isMet: () => boolean | Promise<boolean>,
): Promise<void> {
  let checkedAt = labNowMs();
  return waitForCondition(condition, async () => {
    if (labNowMs() - checkedAt > POWER_CHECK_MS) {
      checkedAt = labNowMs();
      const { outlets } = await stage.pdu.status();
      if (outlets.every(({ power }) => power === 'off')) {
        stage.timeline.say('PDU', 'the nodes have fenced each other; restoring the power');
        await switchBoth(stage, 'on');
      }
    }
    return isMet();
  });
}

async function switchBoth({ pdu }: DemoContext, power: 'on' | 'off'): Promise<void> {
  await Promise.all(NODE_NAMES.map((node) => pdu.switch(node, power)));
}

async function cutUntilFenced(stage: DemoContext, node: DemoNodeName): Promise<void> {
  const cursor = await stage.pdu.cursor();
  const from = labNowMs();
  await stage.pdu.switch(node, 'off');
  await waitForCondition(`${node} is fenced`, async () => {
    // The log is long, so it is read only after the PDU has received the command.
    if ((await stage.pdu.shots(cursor, node)).length > 0)
      return stage.log(otherNode(node), from).some(({ event }) => event === 'fence-confirmed');
    // A peer that lost power in the middle of a reboot completes its stored "on", which may undo this cut.
    const { outlets } = await stage.pdu.status();
    if (outlets.some(({ name, power }) => name === node && power === 'on'))
      await stage.pdu.switch(node, 'off');
    return false;
  });
}
