/**
 * An exhaustive model of the fence race of a pair (`docs/internals/decisions/0039-yielding.md`). Each node decides by
 * itself whether it yields, and may run 0.5.0, which never does. The real fencer determines when "off" is sent.
 */
import { milliseconds, type NodeName, nodeName } from '@holdfast/base';
import {
  fencePlanFor,
  fenceTurnAgainst,
  fenceYieldMs,
  type FencingConfig,
  type FencingPair,
  planFenceYield,
  priorityTieDelayMs,
} from '@holdfast/fencing';
import t from 'tap';
import { bench, config, device, level } from './support/bench.ts';
import { offTime, product } from './support/race.ts';

const [A, B] = [nodeName('a'), nodeName('b')];
const ROLES = ['0.5.0', 'serves', 'yields'] as const;
/** What has become of a waiver that `a` has given to `b`: the rows of decision 23. */
const WAIVERS = ['none', 'returned', 'unreturned', 'used', 'late'] as const;

type Role = (typeof ROLES)[number];
type Design = { readonly fencer: FencingConfig; readonly priorityDelayMs: number };
type Race = Design & {
  readonly roles: readonly [Role, Role];
  readonly waiver: (typeof WAIVERS)[number];
  /** The node whose resources have the highest priority. */
  readonly favorite: NodeName | undefined;
  readonly seed: number;
};

/** The delays of the devices never protect `b` more than `a`. */
const DESIGNS: readonly Design[] = product({
  delay: [
    {},
    { pcmk_delay_base: 'a:4s' },
    { pcmk_delay_base: 'a:10s' },
    { pcmk_delay_base: 'a:40s;b:5s' },
    { pcmk_delay_base: 'a:20s', pcmk_delay_max: '8s' },
    { pcmk_delay_max: '30s' },
    { pcmk_delay_base: 'a:10s', delay: '7' },
    { pcmk_delay_base: 'a:10s', discharge_time: '25' },
  ] as Record<string, string>[],
  twoLevels: [[], ['a'], ['b'], ['a', 'b']] as string[][],
  priorityDelayMs: [0, 25_000],
}).map(({ delay, twoLevels, priorityDelayMs }) => ({
  priorityDelayMs,
  fencer: config(
    [device('first', delay), device('second')],
    [
      ...['a', 'b'].map((node) => level(node, 1, 'first')),
      ...twoLevels.map((node) => level(node, 2, 'second')),
    ],
  ),
}));

function pairOf(design: Design, self: NodeName): FencingPair {
  return { ...design, self, peer: self === A ? B : A };
}

function holderMs(race: Race): number {
  const { sendMs, delayMs } = fenceTurnAgainst(pairOf(race, A), A);
  const levels = fencePlanFor(race.fencer, { target: A, action: 'off' }).length;
  return race.roles[0] === '0.5.0' ? levels * delayMs + 5000 : sendMs;
}

/** 0.5.0 calculates the wait of a waiver from the levels of the waiving node alone. */
function waiverMs(race: Race): number {
  const pair = pairOf(race, A);
  if (race.roles[0] !== '0.5.0') return fenceYieldMs(pair);
  return holderMs(race) + Math.max(fenceTurnAgainst(pair, A).delayMs, 15_000);
}

/** The holder of a waiver yields if its delays outlast its turn, which 0.5.0 calculates without a tie. */
function isLate(race: Race): boolean {
  if (race.waiver === 'none' || race.waiver === 'used') return false;
  return race.waiver === 'late' || offAt(race, B, 0) > holderMs(race);
}

function addedMs(race: Race, self: NodeName, peerResumesMs?: number): number {
  const { roles, waiver } = race;
  const isWaiting = self === A ? !['none', 'returned'].includes(waiver) : isLate(race);
  const yields = roles[self === A ? 0 : 1] === 'yields';
  const plannedMs = yields ? planFenceYield(pairOf(race, self), peerResumesMs).yieldMs : 0;
  // As in `yieldAdvice` of the node, a time that a waiver has announced replaces the planned one.
  return isWaiting || (plannedMs > 0 && waiver !== 'none') ? waiverMs(race) : plannedMs;
}

const offTimes = new Map<FencingConfig, Map<string, number>>();

function priorityMs(race: Race, self: NodeName): number {
  const pair = pairOf(race, self);
  if (race.favorite !== undefined) return race.favorite === self ? 0 : race.priorityDelayMs;
  return race.roles[self === A ? 0 : 1] === '0.5.0' ? 0 : priorityTieDelayMs(pair, self === A);
}

function offAt(race: Race, self: NodeName, yieldMs = addedMs(race, self)): number {
  if (self === B && race.waiver === 'used' && yieldMs === 0) return 0;
  const { peer } = pairOf(race, self);
  const delayMs = milliseconds(priorityMs(race, self));
  const known = offTimes.get(race.fencer) ?? new Map<string, number>();
  const key = [self, delayMs, yieldMs, race.seed].join();
  offTimes.set(race.fencer, known);
  const cached = known.get(key);
  if (cached !== undefined) return cached;
  const fencer = bench(race.fencer, race.seed + (self === A ? 0 : 100));
  const atMs = offTime(fencer, peer, { delayMs, yieldMs });
  known.set(key, atMs);
  return atMs;
}

/** Positive if `a` is first. */
function leadMs(race: Race): number {
  return offAt(race, B) - offAt(race, A);
}

const RACES: readonly Race[] = product({
  design: DESIGNS,
  one: ROLES,
  two: ROLES,
  waiver: WAIVERS,
  favorite: [undefined, A, B],
  seed: [1, 2],
}).map(({ design, one, two, ...rest }) => ({ ...design, ...rest, roles: [one, two] }));

void t.test('no combination has a smaller margin than it has without yielding', (t) => {
  const failures = RACES.filter((race) => {
    const before = leadMs({ ...race, roles: ['0.5.0', '0.5.0'] });
    const configured = leadMs({ ...race, roles: ['0.5.0', '0.5.0'], waiver: 'none' });
    return Math.abs(leadMs(race)) < Math.min(Math.abs(before), Math.abs(configured), 15_000);
  });
  t.same(failures.slice(0, 1), []);
  t.equal(RACES.length, 17_280);
  t.end();
});

void t.test('if one node yields, the other has a head start for its devices', (t) => {
  const failures = RACES.filter((race) => {
    const [one, two] = race.roles.map((role) => role === 'yields');
    if (one === two || race.waiver !== 'none') return false;
    const dischargeMs = 1000 * Number(race.fencer.devices[0]?.parameters['discharge_time']);
    return (one === true ? -1 : 1) * leadMs(race) < 3000 + Math.max(15_000, dischargeMs);
  });
  t.same(failures.slice(0, 1), []);
  t.end();
});

void t.test('if both yield, the configured delays decide', (t) => {
  const failures = RACES.filter(
    (race) =>
      race.waiver === 'none' &&
      race.roles.every((role) => role === 'yields') &&
      leadMs(race) !== leadMs({ ...race, roles: ['serves', 'serves'] }),
  );
  t.same(failures.slice(0, 1), []);
  t.end();
});

void t.test('a priority delay alone decides a tie, whatever the other node believes', (t) => {
  const rows = product({
    race: RACES.filter(
      (race) =>
        race.favorite === undefined &&
        race.waiver === 'none' &&
        priorityTieDelayMs(pairOf(race, A), true) > 0 &&
        race.fencer.devices[0]?.parameters['pcmk_delay_max'] === undefined,
    ),
    self: [A, B],
    belief: [undefined, A, B],
  }).filter(({ race, self }) => race.roles[self === A ? 0 : 1] !== '0.5.0');
  const failures = rows.filter(({ race, self, belief }) => {
    const peerMs = offAt({ ...race, favorite: belief }, pairOf(race, self).peer);
    return Math.abs(offAt(race, self) - peerMs) < race.priorityDelayMs;
  });
  t.same(failures.slice(0, 1), []);
  t.equal(rows.length, 288);
  t.end();
});

void t.test('a yield ends well before a restarted peer can send "off"', (t) => {
  const rows = product({
    race: RACES.filter(
      ({ waiver, roles }) => waiver === 'none' && roles.join() === 'yields,yields',
    ),
    self: [A, B],
    resumesMs: [30_000, 56_400, 86_400, 300_000],
  }).map((row) => ({ ...row, yieldMs: addedMs(row.race, row.self, row.resumesMs) }));
  const yielding = rows.filter(({ yieldMs }) => yieldMs > 0);
  const failures = yielding.filter(({ race, self, resumesMs, yieldMs }) => {
    const peerMs = resumesMs + offAt(race, pairOf(race, self).peer, 0);
    return peerMs - offAt(race, self, yieldMs) < 15_000;
  });
  t.same(failures.slice(0, 1), []);
  t.ok(yielding.length > 0 && yielding.length < rows.length, 'some waits fit, and others do not');
  t.end();
});
