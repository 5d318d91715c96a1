/**
 * Compares the readiness verdict with what a client gets after a power cut. Each row boots a copy of one proven pair.
 * `ROWS=H01,OK` selects rows by the start of their ID. `VERDICT_ONLY=1` omits the power cuts and rehearsals.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '@holdfast/base';
import {
  missingSystemdHosts,
  type SystemdHosts,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import type { Condition } from './condition.ts';
import { HARMFUL } from './harmful.ts';
import { HARMLESS } from './harmless.ts';
import { ASK, failOver, installShop, provePair, readinessOn, untilShopAtHome } from './shop.ts';

const PREFIXES = (process.env['ROWS'] ?? '').split(',');
const IS_VERDICT_ONLY = process.env['VERDICT_ONLY'] === '1';
const PARALLEL_ROWS = 3;
/** The harmless rows show that this is enough for a failover. */
const CLIENT_SECONDS = 25;
/** Fence devices are queried periodically, so their failure shows with a delay. */
const FENCING_NOTICE_MS = 120_000;

type Outcome = { verdict: string; causes: readonly string[]; client: string; rehearsal: string };

function prepare(snapshot: string): Promise<void> {
  return withHosts({ hasClientNetwork: true }, async (hosts) => {
    await installShop(hosts);
    await provePair(hosts);
    for (const host of [hosts.two, hosts.one]) await host.must('systemctl stop holdfast');
    await hosts.saveDisks(snapshot);
  });
}

function withCondition(
  snapshot: string,
  { both, setUp }: Condition,
  act: (hosts: SystemdHosts) => Promise<void>,
) {
  return withHosts({ snapshot, hasClientNetwork: true }, async (hosts) => {
    await untilShopAtHome(hosts);
    if (both !== undefined) {
      await hosts.each((host) => host.must(both));
      await hosts.one.must('crm --wait resource restart shop');
    }
    await readinessOn(hosts.one, ({ state }) => state === 'ready');
    await (typeof setUp === 'string' ? hosts.two.must(setUp) : setUp(hosts));
    await hosts.client.until(ASK, /haone/);
    await act(hosts);
  });
}

async function readVerdict({ one }: SystemdHosts, { cause }: Condition) {
  const until = performance.now() + (cause?.test('fencing') === true ? FENCING_NOTICE_MS : 0);
  // This repeats the periodic preflight checks at once.
  await one.crm('cluster health');
  const { state, isProven, causes } = await readinessOn(
    one,
    (each) => each.state === 'not-ready' || performance.now() > until,
  );
  return {
    verdict: isProven ? 'proven' : state,
    causes: causes.map(({ code, text }) => `${code}: ${text}`),
  };
}

/** Tries the derived checks, and then a check on the real client, for which two pipes replace SSH. */
async function rehearse({ two, client }: SystemdHosts): Promise<string> {
  const isFound = async (options: string) => {
    const { err } = await two.crm(`cluster rehearse --yes --check-timeout 5s ${options}`);
    await client.until(ASK, /haone/);
    return (
      /rehearsal failed: .*(failed on hatwo|failed from haone)/.test(err) &&
      !(await readinessOn(two)).isProven
    );
  };
  if (await isFound('')) return 'found';
  await two.must('mkfifo /srv/share/{request,response}');
  client.start(`cd /run/site/share; while read <request; do ${ASK} >response; done`);
  const check = 'cd /srv/share; echo >request; grep ha response';
  return (await isFound(`--check '${check}'`)) ? 'found by --check' : 'missed';
}

async function runRow(t: Test, snapshot: string, row: Condition): Promise<Outcome> {
  const outcome: Outcome = { verdict: '-', causes: [], client: '-', rehearsal: '-' };
  await withCondition(snapshot, row, async (hosts) => {
    Object.assign(outcome, await readVerdict(hosts, row));
    if (IS_VERDICT_ONLY) return;
    const tookMs = await failOver(hosts, 'powerOff', CLIENT_SECONDS);
    outcome.client = tookMs === undefined ? 'down' : `${tookMs} ms`;
    t.equal(tookMs === undefined, row.cause !== undefined, `${row.id} is classified correctly`);
  });
  if (row.cause === undefined)
    t.match(outcome.verdict, /^(ready|proven)$/, `${row.id} raises no false alarm`);
  else if (outcome.verdict !== 'not-ready' && !IS_VERDICT_ONLY)
    await withCondition(snapshot, row, async (hosts) => {
      outcome.rehearsal = await rehearse(hosts);
      t.not(outcome.rehearsal, 'missed', `a rehearsal finds ${row.id}`);
    });
  return outcome;
}

function lineOf({ id, title }: Condition, { verdict, client, rehearsal, causes }: Outcome): string {
  return [
    id.padEnd(4),
    title.padEnd(38),
    verdict.padEnd(9),
    client.padEnd(8),
    causes[0] ?? `rehearsal: ${rehearsal}`,
  ].join(' | ');
}

void t.test(
  'the verdict predicts the failover',
  { skip: missingSystemdHosts(['resource-agents']) },
  async (t) => {
    const rows = [...HARMFUL, ...HARMLESS].filter(({ id }) =>
      PREFIXES.some((each) => id.startsWith(each)),
    );
    if (rows.length === 0) throw new Error(`ROWS=${PREFIXES.join()} selects no row`);
    const snapshot = mkdtempSync(join(tmpdir(), 'holdfast-shop-'));
    t.teardown(() => {
      rmSync(snapshot, { recursive: true });
    });
    await prepare(snapshot);
    const harmful = rows.filter(({ cause }) => cause !== undefined);
    const missed = new Set(harmful.map(({ id }) => id));
    const queue = rows.values();
    const work = async () => {
      for (const row of queue)
        try {
          const outcome = await runRow(t, snapshot, row);
          if (outcome.causes.some((each) => row.cause?.test(each))) missed.delete(row.id);
          t.comment(lineOf(row, outcome));
        } catch (cause) {
          t.fail(`${row.id}: ${errorMessage(cause)}`);
        }
    };
    await Promise.all(Array.from({ length: PARALLEL_ROWS }, work));
    t.comment(
      `${harmful.length - missed.size} of ${harmful.length} named; missed: ${[...missed].join(' ')}`,
    );
    if (harmful.length === HARMFUL.length)
      t.ok(
        missed.size <= harmful.length / 10,
        '9 in 10 harmful conditions give NOT ready with the true cause',
      );
  },
);
