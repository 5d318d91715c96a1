import t from 'tap';
import type { PostgresDataState, PostgresNodeState, PostgresRole } from '#src/election/election.js';
import { findPostgresObstacle, type PostgresStanding } from '#src/election/obstacles.js';
import {
  formatPostgresReport,
  parsePostgresReport,
  type PostgresReport,
} from '#src/election/report.js';

/** The standby hatwo is at location 100 on timeline 1; the other fields describe haone. */
type Given = Partial<Omit<PostgresStanding, 'view'>> & {
  readonly states?: Record<string, PostgresDataState>;
  readonly nodes?: Record<string, PostgresNodeState>;
  readonly recordedSystem?: string;
  readonly role?: PostgresRole;
  readonly report?: PostgresReport;
  readonly wasPrimary?: boolean;
};

type Row = readonly [why: string, given: Given, expected: string | undefined];

const ALONE = { timeline: 1, covered: [] };
const SAME = { system: '7' };
const at = (location?: bigint, timeline = 1): PostgresRole => ({
  kind: 'standby',
  position: location === undefined ? undefined : { timeline, location },
});

function obstacleOf(given: Given): string | undefined {
  const { states = { haone: 'complete', hatwo: 'complete' }, role, report } = given;
  const own: PostgresReport = { ...SAME, alone: given.wasPrimary === true ? ALONE : undefined };
  const published = report && parsePostgresReport(formatPostgresReport(report));
  return findPostgresObstacle({
    ...{ system: '7', position: { timeline: 1, location: 100n }, peers: ['haone'] },
    ...{ isSynchronous: true, isCurrent: false, hasStartedAlone: false },
    ...{ isLagging: false, isLossAccepted: false, ...given },
    view: {
      ...{ self: 'hatwo', system: given.recordedSystem },
      nodes: new Map(Object.entries({ haone: 'member', hatwo: 'member', ...given.nodes })),
      states: new Map(Object.entries(states)),
      roles: new Map(role && [['haone', role]]),
      reports: new Map([['hatwo', own], ...(published ? [['haone', published] as const] : [])]),
    },
  })?.kind;
}

function check(name: string, common: Given, rows: readonly Row[]): void {
  void t.test(name, (t) => {
    for (const [why, given, expected] of rows)
      t.equal(obstacleOf({ ...common, ...given }), expected, why);
    t.end();
  });
}

check('the first promotion waits for every node, and never chooses a database', { states: {} }, [
  ['the peer has not reported', {}, 'unheard'],
  ['the peer is off', { nodes: { haone: 'down' } }, 'unheard'],
  ['the peer has no data', { report: {} }, undefined],
  ['the peer has another database', { report: { system: '8' }, role: at(5n) }, 'conflict'],
  ['its copy is still recovering', { report: SAME, role: at() }, 'unheard'],
  ['its copy is newer', { report: SAME, role: at(200n) }, 'behind'],
  ['its copy is older', { report: SAME, role: at(50n), wasPrimary: true }, undefined],
  [
    'both were primaries',
    { report: { ...SAME, alone: ALONE }, role: at(50n), wasPrimary: true },
    'conflict',
  ],
  [
    'one is a copy of the stopped other',
    { report: { ...SAME, alone: ALONE }, role: at(100n), wasPrimary: true },
    undefined,
  ],
  [
    'the operator has chosen',
    { report: { system: '8' }, states: { hatwo: 'complete' } },
    undefined,
  ],
]);

check('after a boot, a node does not trust its own record', {}, [
  ['it started alone', { hasStartedAlone: true, nodes: { haone: 'down' } }, 'started-alone'],
  [
    'it started alone, and led last by its own record',
    { hasStartedAlone: true, states: { haone: 'outdated', hatwo: 'complete' } },
    'started-alone',
  ],
  ['the operator accepts the loss', { hasStartedAlone: true, isLossAccepted: true }, undefined],
  ['the peer left again before it reported', { nodes: { haone: 'down' } }, 'unheard'],
  ['a majority has met', { nodes: { haone: 'down', hathree: 'member' } }, undefined],
  ['the peer has joined, and not reported', {}, 'unheard'],
  ['the peer continued alone, and is stopped', { report: { ...SAME, alone: ALONE } }, 'unheard'],
  ['the peer has more', { report: { ...SAME, alone: ALONE }, role: at(200n) }, 'behind'],
  ['it has caught up', { report: { ...SAME, alone: ALONE }, role: at(100n) }, undefined],
  [
    'it was restored from a snapshot',
    { report: { ...SAME, checkpoint: { timeline: 1, location: 150n } } },
    'behind',
  ],
  ['its database was created again', { recordedSystem: '8', report: {} }, 'other-database'],
  [
    'the outdated peer was promoted by force',
    {
      states: { haone: 'outdated', hatwo: 'complete' },
      report: { ...SAME, alone: { timeline: 2, covered: [] } },
    },
    'conflict',
  ],
]);

check('a standby that has seen the primary takes over', { isCurrent: true }, [
  ['the primary is fenced', { nodes: { haone: 'down' } }, undefined],
  ['the primary runs an older agent, and is stopped', {}, undefined],
  ['the primary has more, which was not acknowledged', { report: SAME, role: at(200n) }, undefined],
  [
    'only a third node was left behind',
    { report: { ...SAME, alone: { timeline: 1, covered: ['hatwo'] } } },
    undefined,
  ],
  [
    'asynchronous, and the primary has more',
    { isSynchronous: false, report: SAME, role: at(200n) },
    'behind',
  ],
  ['it was disconnected for long', { isLagging: true, nodes: { haone: 'down' } }, 'lagging'],
  [
    'accepting a loss does not override the record',
    { isLossAccepted: true, states: { haone: 'complete', hatwo: 'outdated' } },
    'outdated',
  ],
]);

check('restored and freshly initialized databases', { isCurrent: true }, [
  [
    'this node may have been rolled back',
    { hasRestarted: true, report: SAME, role: at(200n) },
    'behind',
  ],
  ['a complete node was restored', { report: { ...SAME, origin: 'restore' } }, 'unadopted'],
  [
    'an outdated node was restored',
    { report: { ...SAME, origin: 'restore' }, states: { haone: 'outdated', hatwo: 'complete' } },
    undefined,
  ],
  [
    'the other database is empty',
    { report: { system: '8', origin: 'blank' }, states: {} },
    undefined,
  ],
]);

check('a node that has resumed does not wait for its peer', { nodes: { haone: 'down' } }, [
  ['it is current', { resumption: 'current' }, undefined],
  [
    'it is recorded as outdated',
    { resumption: 'current', states: { haone: 'complete', hatwo: 'outdated' } },
    'outdated',
  ],
  ['it was detached', { resumption: 'current', isDetached: true }, 'unheard'],
  ['it was lagging', { resumption: 'current', isLagging: true }, 'lagging'],
  ['it served after an unblock', { resumption: 'unblocked', hasStartedAlone: true }, undefined],
  [
    'it is forced',
    { resumption: 'forced', hasStartedAlone: true, isDetached: true, isLagging: true },
    undefined,
  ],
  [
    'it is forced, with another database',
    { resumption: 'forced', recordedSystem: '8' },
    'other-database',
  ],
  ['it is forced before the first promotion', { resumption: 'forced', states: {} }, 'unheard'],
  [
    'the record decides between diverged copies',
    {
      ...{ prefersAvailability: true, nodes: {} },
      states: { haone: 'outdated', hatwo: 'complete' },
      report: { ...SAME, alone: { timeline: 2, covered: [] } },
    },
    undefined,
  ],
]);
