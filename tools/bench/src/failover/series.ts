/** Injects one kind of failure into a cluster of one product, once per round, and collects the outages. */
import { uptime } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@holdfast/base';
import { POSTGRES_CLIENT } from '../postgres/cluster.ts';
import { figureText, tellProgress } from '../runtime/comparison.ts';
import type { BenchmarkedPair, BenchmarkedProduct } from '../runtime/pair.ts';
import { TICKS_PER_SECOND } from '../runtime/usage.ts';
import {
  isSameServer,
  longestPauseSeconds,
  outageSeconds,
  type Server,
  withClient,
} from './client.ts';
import {
  configureCluster,
  MONITOR_INTERVAL_MS,
  postponeBoot,
  resumeBoot,
  serviceOverlaps,
  startCluster,
  untilServiceIsOnFirstNode,
} from './cluster.ts';
import { type FailoverRow, keepsServer } from './rows.ts';

/** How long the client runs before the failure and after the recovery. */
const STEADY_MS = 200;

export class FailoverSeries {
  readonly name: string;
  readonly row: FailoverRow;
  readonly product: BenchmarkedProduct;
  /** The outage of each round in seconds. A step that failed adds NaN. */
  readonly outages: number[] = [];
  /** How often the service ran twice. Complete after `close`. */
  overlaps = 0;
  #pair: BenchmarkedPair | undefined;

  constructor(name: string, row: FailoverRow, product: BenchmarkedProduct) {
    this.name = name;
    this.row = row;
    this.product = product;
  }

  /** Creates the cluster, or waits until it has recovered from the previous round. */
  prepare(): Promise<void> {
    return this.#reportingErrors(async () => {
      // PAF leaves the repair of a crashed primary to an administrator.
      if (this.row.isDatabase === true && this.product === 'pacemaker') await this.close();
      if (this.#pair === undefined) {
        this.#pair = startCluster(this.product, this.row);
        await configureCluster(this.#pair, this.row);
        return;
      }
      resumeBoot(this.#pair);
      await this.row.repair?.(this.#pair);
      await untilServiceIsOnFirstNode(this.#pair, this.row);
    });
  }

  /** Measures one outage. `phase` is the point in the monitor interval, from 0 to 1, for a row that depends on it. */
  measure(phase: number): Promise<void> {
    return this.#reportingErrors(async () => {
      if (this.#pair === undefined) return;
      const seconds = await measureOutage(this.#pair, this.row, phase);
      this.outages.push(seconds);
      tellProgress(`  ${this.name}, ${this.product}: ${figureText(seconds)} s`);
    });
  }

  async close(): Promise<void> {
    const pair = this.#pair;
    if (pair === undefined) return;
    this.#pair = undefined;
    this.overlaps += serviceOverlaps(pair);
    await pair.close();
  }

  /** After an error the cluster's state is unknown, so the next round gets a new cluster. */
  async #reportingErrors(step: () => Promise<void>): Promise<void> {
    try {
      await step();
    } catch (cause) {
      tellProgress(`  ${this.name}, ${this.product} FAILED: ${errorMessage(cause)}`);
      this.outages.push(NaN);
      await this.close();
    }
  }
}

function measureOutage(pair: BenchmarkedPair, row: FailoverRow, phase: number): Promise<number> {
  postponeBoot(pair);
  const isDatabase = row.isDatabase === true;
  return withClient(
    pair.enterOutside,
    async ({ requests, served }) => {
      const [first] = pair.machines;
      const before = await served(
        `${first} responds`,
        ({ machine }) => isDatabase || machine === first,
      );
      await sleep(STEADY_MS);
      if (row.dependsOnMonitor === true) await sleep(msUntilMonitorPhase(before, phase));
      const from = requests.findLastIndex(({ server }) => server !== undefined);
      await row.inject(pair);
      const mayBeSame = keepsServer(row);
      await served('the service recovers', (server) => mayBeSame || !isSameServer(server, before));
      await sleep(STEADY_MS);
      return (row.isPause === true ? longestPauseSeconds : outageSeconds)(requests.slice(from));
    },
    isDatabase ? POSTGRES_CLIENT : undefined,
  );
}

/** Both products run the first recurring monitor right after the start, so the server's age gives the phase. */
function msUntilMonitorPhase({ startedAtTicks }: Server, phase: number): number {
  const ageMs = (uptime() - startedAtTicks / TICKS_PER_SECOND) * 1000;
  return ((1 + phase) * MONITOR_INTERVAL_MS - (ageMs % MONITOR_INTERVAL_MS)) % MONITOR_INTERVAL_MS;
}
