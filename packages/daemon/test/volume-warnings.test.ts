/** Follows recorded states of DRBD 9 from the daemon's survey to the forecasts and the metrics. */
import { setImmediate } from 'node:timers/promises';
import { type Instant, nodeName } from '@holdfast/base';
import { readDrbdVolumeFacts } from '@holdfast/drbd';
import { recordedHost } from '@holdfast/drbd/test/recordings.js';
import type { MemberReport } from '@holdfast/ipc/reports';
import { forecastDeparture, forecastFailover, type ReadinessInput } from '@holdfast/readiness';
import { settledCluster } from '@holdfast/readiness/test/support/settled.js';
import t from 'tap';
import { withReportedProblems } from '#src/api/status/drbd-facts.js';
import { ResourceWarningPublisher } from '#src/members/resource-warnings.js';
import { VolumeWatch } from '#src/members/volume-warnings.js';

const NODES = ['n1', 'n2'];

/** The recorded resource has no shared secret, so it always has the advice `volume-link`. */
function codesOf({ warnings }: ReadinessInput): readonly string[] {
  return [...new Set(warnings.map(({ code }) => code))];
}

function pair(primary: string, agent = 'ocf:linbit:drbd') {
  const input = settledCluster(NODES, [
    'primitive pdu stonith:fence-pdu params ip=x pcmk_host_map="n1:1;n2:2" pcmk_delay_base=n1:15s',
    ...NODES.map(
      (name, at) => `node ${at + 1}: ${name} attributes master-disk=${name === primary ? 10 : 5}`,
    ),
    `primitive disk ${agent} params drbd_resource=shop`,
    'clone disks disk meta promotable=true',
  ]);
  const { configuration, status } = input.cib;
  const reports = new Map<string, MemberReport<'warnings'>>();
  let states: readonly string[] = [];
  let nowMs = 0;
  const publishers = status.nodes.map(
    ({ name: node, history }) =>
      new ResourceWarningPublisher({
        executor: { warnings: new Map(), warningsRevision: 0 },
        volumes: new VolumeWatch({
          host: { run: (words) => recordedHost(node, ...states).run(words) },
          read: () => ({ node, configuration, history }),
          guard: { tend: () => Promise.resolve([]) },
          readRecord: () => Promise.resolve(undefined),
          onAdditions: () => undefined,
        }),
        read: () => reports.get(node),
        publish: (report) => void reports.set(node, report ?? { entries: [] }),
        log: () => undefined,
        wallClockNow: () => nowMs,
      }),
  );
  /** Lets one survey pass. Without a state, the query fails. */
  return async (...next: readonly string[]) => {
    states = next;
    nowMs += 10_000;
    for (const publisher of publishers) publisher.update(nowMs as Instant);
    await setImmediate();
    for (const publisher of publishers) publisher.update(nowMs as Instant);
    const warnings = NODES.flatMap((node) =>
      (reports.get(node)?.entries ?? []).map((each) => ({ node, ...each })),
    );
    return { ...input, warnings };
  };
}

void t.test('a volume of ocf:linbit:drbd is not ready until it is repaired', async (t) => {
  const survey = pair('n1');
  for (const [state, cause] of [
    ['03-verify-found-differences', /verify shop --repair-from NODE/],
    ['05-secondary-disk-failed', /replace-disk shop --node n2/],
    ['08-resync-after-resize', /resynchronizing to n2/],
  ] as const) {
    const input = await survey(state);
    t.match(forecastFailover(input), { state: 'not-ready', causes: [{ text: cause }] }, state);
    const departure = { nodes: [nodeName('n1')], action: 'standby', isQuorate: true } as const;
    t.match(forecastDeparture(input, departure), { causes: [{ text: cause }] });
    t.same((await survey()).warnings, input.warnings, 'a failed query changes nothing');
    t.same(codesOf(await survey('01-in-sync')), ['volume-link']);
  }
  t.not(forecastFailover(await survey('01-in-sync')).state, 'not-ready');
});

void t.test("a stall is reported when it lasts, also in the peer's metrics", async (t) => {
  const survey = pair('n1');
  const state = '14-primary-disk-hangs';
  await survey(state);
  t.same(codesOf(await survey(state)), ['volume-link']);
  const input = await survey(state);
  t.match(forecastFailover(input), { causes: [{ code: 'disk-stalled' }] });
  const facts = (await readDrbdVolumeFacts(recordedHost('n2', state))) ?? [];
  t.match(withReportedProblems(facts, input.cib.configuration, input.warnings), [
    { isInSync: false },
  ]);
});

void t.test('the standby cannot be spared if it has the only disk', async (t) => {
  const causes = async (primary: string, standby: string, state: string) =>
    forecastDeparture(await pair(primary)(state), {
      nodes: [nodeName(standby)],
      action: 'stop',
      isQuorate: true,
    }).causes;
  t.match(await causes('n2', 'n1', '04-primary-disk-failed'), [{ text: /on n2 has failed/ }]);
  t.same(await causes('n1', 'n2', '05-secondary-disk-failed'), []);
});

void t.test('an agent that reports its own warnings is not watched', async (t) => {
  t.same((await pair('n1', 'ocf:holdfast:volume')('05-secondary-disk-failed')).warnings, []);
});
