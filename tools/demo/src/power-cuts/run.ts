/** One run of the power cut test, on a new cluster and optionally with an injected bug. */
import { prng } from '@holdfast/base';
import { labNowMs } from '@holdfast/lab';
import { startCluster } from '../demo-cluster.ts';
import {
  applyConfiguration,
  createContext,
  type DemoContext,
  outageSince,
} from '../demo-context.ts';
import { type DemoDirectory, NODE_NAMES } from '../paths.ts';
import { demoReportOf, formatSeconds } from '../report.ts';
import { clearStaleDemo, performSteps } from '../run.ts';
import { shopConfiguration } from '../shop/configuration.ts';
import { describeAudit } from '../shop/receipts.ts';
import { judgeLeftovers } from '../steps/verdict.ts';
import { FINAL_STEP } from '../story.ts';
import type { Timeline } from '../timeline.ts';
import { auditDisk } from '../volume-view.ts';
import { waitForCondition } from '../waits.ts';
import { planRounds, reopenShop, runRound, waitForPrimary, waitForRedundancy } from './rounds.ts';

export const INJECTED_BUGS = ['acknowledge-early', 'no-fsync', 'promote-outdated'] as const;
export type InjectedBug = (typeof INJECTED_BUGS)[number];

const NAME = 'power cuts';
/** A short token timeout shortens every round. The safety of the data must not depend on it. */
const TOKEN_MS = 500;
const VOLUME_BYTES = 4 * 1024 * 1024;

export type PowerCutOptions = {
  readonly directory: DemoDirectory;
  readonly cuts: number;
  readonly seed: number;
  readonly bug: InjectedBug | undefined;
  readonly timeline: Timeline;
};

export type PowerCutResult = {
  /** The number of cuts that were completed. The run ends at the first lost receipt. */
  cuts: number;
  receipts: number;
  lost: number;
  /** Whether every check of the run passed. */
  held: boolean;
};

export async function runPowerCuts(options: PowerCutOptions): Promise<PowerCutResult> {
  const { directory, bug, timeline } = options;
  await clearStaleDemo(directory, timeline);
  const world = await startCluster(directory, {
    isDetached: false,
    volumeBytes: VOLUME_BYTES,
    tokenMs: TOKEN_MS,
    ...(bug === undefined || bug === 'no-fsync' ? {} : { drbdBug: bug }),
  });
  const stage = createContext(world, timeline);
  const result: PowerCutResult = { cuts: 0, receipts: 0, lost: 0, held: false };
  const run = async (): Promise<string> => {
    await openShop(stage, bug !== 'no-fsync');
    await cutRepeatedly(stage, options, result);
    return '';
  };
  const description = `seed ${options.seed}, ${bug === undefined ? 'no injected bug' : `with the bug ${bug}`}`;
  await performSteps(stage, [{ name: NAME, description, run }]);
  if (demoReportOf(stage.rows).held) await performSteps(stage, [FINAL_STEP]);
  await stage.customer.pause();
  judgeLeftovers(stage, await world.close());
  return { ...result, held: demoReportOf(stage.rows).held };
}

async function openShop(stage: DemoContext, usesFsync: boolean): Promise<void> {
  await Promise.all(NODE_NAMES.map((node) => stage.pdu.switch(node, 'on')));
  await waitForCondition('the cluster has elected a DC', async () => {
    const status = await stage.status('haone');
    return status?.quorum.quorate === true && status.dc !== null;
  });
  const lines = shopConfiguration(stage.world.net, {
    fenceDelayMs: 0,
    usesFsync,
    preferredNode: 'haone',
  });
  await applyConfiguration(stage, 'haone', [...lines, 'property fence-loss-limit=0']);
  await reopenShop(stage);
}

async function cutRepeatedly(
  stage: DemoContext,
  { cuts, seed }: PowerCutOptions,
  result: PowerCutResult,
): Promise<void> {
  const random = prng(seed);
  let isCorrect = true;
  for (const round of planRounds(cuts)) {
    await waitForRedundancy(stage);
    const from = labNowMs();
    await runRound(stage, round, random);
    await reopenShop(stage);
    const audit = auditDisk(stage, await waitForPrimary(stage));
    result.cuts += round.cuts;
    result.receipts = audit.held;
    result.lost = audit.lost.length;
    const outage = formatSeconds(outageSince(stage, from));
    stage.timeline.say(
      'PDU',
      `cut ${result.cuts}, ${round.name}: outage ${outage}; ${describeAudit(audit)}`,
    );
    ({ isCorrect } = audit);
    if (!isCorrect) break;
  }
  stage.promise({
    name: NAME,
    promise: "after every round, each receipt is on the primary's disk, once",
    measured: `${result.lost} of ${result.receipts} receipts lost by cut ${result.cuts}`,
    held: isCorrect,
  });
  if (isCorrect) await waitForRedundancy(stage);
}
