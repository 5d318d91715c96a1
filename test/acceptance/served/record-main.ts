/** `npm run accept -- record`: compares the record of outages with what a client has seen during 20 mixed events. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow, wallClockNow } from '@holdfast/base';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import type { ServiceRecord } from '@holdfast/ipc';
import { runAcceptanceList } from '../program.ts';
import { Client } from './client.ts';
import { missingFor, withRehearsedPair } from './pair.ts';
import { type Roles, rolesOf } from './roles.ts';
import { ERRORING_FILE } from './setup/application.ts';
import { POSTGRES } from './setup/databases.ts';
import { lengthOf, outagesIn, type Period } from './verdict.ts';

const INTERVAL_MS = 100;
/** On a busy machine, a single order can take this long. */
const GAP_MS = 1500;
const TOLERANCE_MS = 3000;
/** The interval and the timeout of the service check. */
const CHECK_TOLERANCE_MS = 22_000;

type Event = {
  readonly name: string;
  readonly play: (roles: Roles) => Promise<unknown>;
  /** Undefined if the record must not change. */
  readonly cause?: RegExp;
  readonly toleranceMs?: number;
};

const EVENTS: readonly Event[] = [
  {
    name: 'move',
    play: ({ active, standby }) =>
      active.must(`crm --wait resource move db-clone ${standby.name} --until-done`),
    cause: /^moved by root$/,
  },
  { name: 'cleanup', play: ({ active }) => active.must('crm --wait resource cleanup shop') },
  {
    name: 'killed application',
    play: ({ active }) => active.must(POSTGRES.signalCommand('KILL')),
    cause: /^shop\.service failed on/,
  },
  { name: 'refresh', play: ({ active }) => active.must('crm --wait resource refresh') },
  {
    name: 'standby',
    play: ({ active }) =>
      active.must(
        `crm --wait node standby ${active.name}; sleep 6; crm node online ${active.name}`,
      ),
    cause: /was put in standby by root$/,
  },
  {
    name: 'power cut',
    play: ({ active }) => active.powerOff(),
    cause: /(lost power|stopped responding); fencing took/,
  },
  {
    name: 'restart',
    play: ({ active }) => active.must('crm resource restart shop'),
    cause: /^restarted by root$/,
  },
  {
    name: 'killed database',
    play: ({ active }) => active.must('pkill -KILL -x postgres'),
    cause: /^db failed on/,
  },
  {
    name: 'power cut of the standby',
    play: ({ standby }) => standby.powerOff(),
    // The commits wait for the fencing, which may end before the agent notices that.
    cause: /^$|could not complete commits/,
  },
  {
    name: 'failed check',
    play: async ({ active, standby }) => {
      await active.write(ERRORING_FILE, '');
      await standby.until('crm status services', RegExp(`shop +serving +${standby.name}`));
      await active.must(`rm ${ERRORING_FILE}`);
    },
    cause: /check .*failed/,
    toleranceMs: CHECK_TOLERANCE_MS,
  },
];

type Outage = Period & { readonly cause: string };

/** Returns the outages of all services since a monotonic time. The hosts share this machine's clock. */
async function recordedSince({ one }: SystemdHosts, fromMs: number): Promise<readonly Outage[]> {
  const text = await one.must('crm status outages --json');
  const { records } = JSON.parse(text) as { records: readonly ServiceRecord[] };
  const offsetMs = wallClockNow() - monotonicNow();
  return records
    .flatMap(({ outages }) => outages.filter(({ state }) => state === 'down'))
    .map(({ beganAtMs, endedAtMs, cause }) => ({
      cause,
      fromMs: beganAtMs - offsetMs,
      toMs: (endedAtMs ?? Infinity) - offsetMs,
    }))
    .filter(({ toMs }) => toMs > fromMs)
    .sort((a, b) => a.fromMs - b.fromMs);
}

/** The client needs the database and the application, so it is unserved while either is down. */
function coveredMs(outages: readonly Period[]): number {
  let [totalMs, endMs] = [0, -Infinity];
  for (const { fromMs, toMs } of outages) {
    totalMs += Math.max(0, toMs - Math.max(fromMs, endMs));
    endMs = Math.max(endMs, toMs);
  }
  return totalMs;
}

async function settle(hosts: SystemdHosts, client: Client): Promise<void> {
  await client.untilServedFor(5000);
  await hosts.each(async (host) => {
    await host.untilBooted();
    await host.until('crm status', /Online: \[ haone hatwo \]/);
  });
  await hosts.one.until('crm status services', /db +serving .*in sync/);
}

/** Returns what is wrong with the record of the event. */
async function judge(hosts: SystemdHosts, client: Client, event: Event): Promise<string[]> {
  const { name, cause, toleranceMs = TOLERANCE_MS } = event;
  const [roles, fromMs] = [await rolesOf(hosts), monotonicNow()];
  await event.play(roles);
  await sleep(6000);
  await settle(hosts, client);
  const gaps = outagesIn(client.observations, { fromMs, toMs: monotonicNow() }, 3 * INTERVAL_MS);
  const hasFailed = (gap: Period): boolean =>
    client.observations.some(
      ({ kind, atMs }) => kind === 'failed' && atMs >= gap.fromMs && atMs < gap.toMs,
    );
  const seenMs = coveredMs(
    gaps.filter((gap) => hasFailed(gap) || (cause && lengthOf(gap) > GAP_MS)),
  );
  const recorded = await recordedSince(hosts, fromMs);
  const recordedMs = coveredMs(recorded);
  const causes = [...new Set(recorded.map((each) => each.cause))];
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(1).padStart(5)} s`;
  process.stdout.write(
    `${name.padEnd(25)} client ${seconds(seenMs)}, record ${seconds(recordedMs)}\n`,
  );
  for (const each of recorded)
    process.stdout.write(
      `  ${seconds(each.fromMs - fromMs)} to ${seconds(each.toMs - fromMs)}  ${each.cause}\n`,
    );
  await hosts.one.must('crm --wait resource cleanup');
  if (cause === undefined) return recorded.length === 0 ? [] : [`${name}: an outage was invented`];
  return [
    ...(cause.test(causes[0] ?? '') ? [] : [`${name}: the cause is "${causes[0] ?? ''}"`]),
    ...(Math.abs(seenMs - recordedMs) <= toleranceMs ? [] : [`${name}: the length is wrong`]),
  ];
}

async function run(hosts: SystemdHosts): Promise<void> {
  const client = new Client(hosts, INTERVAL_MS);
  await settle(hosts, client);
  const errors: string[] = [];
  for (const event of [...EVENTS, ...EVENTS]) errors.push(...(await judge(hosts, client, event)));
  assert.deepEqual(errors, []);
}

const row = { number: 1, name: 'the record of 20 events' };
const needs = missingFor(POSTGRES);
await runAcceptanceList({
  name: 'record',
  rows: [
    needs === false ? { ...row, run: () => withRehearsedPair(POSTGRES, run) } : { ...row, needs },
  ],
  count: 1,
  needsMax: 0,
  atOnce: 1,
});
