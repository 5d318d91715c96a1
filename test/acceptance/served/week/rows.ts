/** Plays each event on a pair and on its control, and measures what the clients of all services lose. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, monotonicNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missingEngines } from '@holdfast/harness/engines.js';
import { drbdRefusals } from '@holdfast/harness/mock-drbd.js';
import { HOST_WAIT, type SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import { statusOf } from '../../host-pool.ts';
import type { Row } from '../../row.ts';
import { PACKAGES } from '../setup/week/install.ts';
import { type Service, SERVICES } from '../setup/week/services.ts';
import { activeNodeOf, type Scene, type WeekEvent } from './event.ts';
import { EVENTS } from './events.ts';
import { LOCAL_FAULTS } from './local-faults.ts';
import { isSteady, type Stage, STAGES } from './stage.ts';
import { cellsOf, type Result, tableOf } from './table.ts';
import { bansIn, type Comparison, objectionsTo, type Outcome } from './verdict.ts';

/** Longer than the check's 20 s and the monitor's interval, so that a needless recovery has begun. */
const WATCH_MS_MIN = 35_000;
/** Longer than the monitor's interval. */
const STEADY_MS = 12_000;
/** Longer than the client's timeout. */
const READY_MS = 6000;
/** A service that has not returned this long after the event counts as down. */
const RETURN_MS_MAX = 120_000;

const results: Result[] = [];

export const weekTable = (): string => (results.length === 0 ? '' : `\n${tableOf(results)}`);

async function untilReady({ hosts, clients }: Stage): Promise<void> {
  await hosts.one.until('crm status || exit; sleep 1', /Failover: ready/);
  const waiting = (): readonly string[] =>
    clients.flatMap(({ service, pair, control }) => [
      ...(isSteady(pair, READY_MS) ? [] : [service.name]),
      ...(isSteady(control, READY_MS) ? [] : [`${service.name} on the control`]),
    ]);
  await eventually('all clients are served', () => waiting().length === 0 || waiting(), HOST_WAIT);
}

/** Waits until the services have returned, except for one that stays down on the control as expected. */
async function watch({ clients }: Stage, { cause }: WeekEvent, fromMs: number): Promise<void> {
  const deadlineMs = monotonicNow() + RETURN_MS_MAX;
  await sleep(Math.max(STEADY_MS, fromMs + WATCH_MS_MIN - monotonicNow()));
  const awaited = clients.flatMap(({ pair, control }) =>
    cause === 'local' ? [pair] : [pair, control],
  );
  while (monotonicNow() < deadlineMs && !awaited.every((each) => isSteady(each, STEADY_MS)))
    await sleep(500);
}

function compare({ clients }: Stage, { targets }: WeekEvent, fromMs: number): Comparison[] {
  return clients.map(({ service: { name }, pair, control }) => ({
    service: name,
    isTarget: targets.includes(name),
    controlMs: control.lossSince(fromMs),
    pairMs: pair.lossSince(fromMs),
    moves: pair.movesSince(fromMs),
    isControlServed: control.hasBeenServedFor(READY_MS),
    isPairServed: pair.hasBeenServedFor(READY_MS),
  }));
}

/** Returns the milliseconds that the service itself needs to stop cleanly and to serve again. */
async function timeRestart(control: SystemdHost, service: Service): Promise<number> {
  const fromMs = monotonicNow();
  await control.must(`${service.restartCommand}
    timeout 60 sh -c 'until curl -fs 127.0.0.1:${service.port}/health; do sleep 0.1; done'`);
  return monotonicNow() - fromMs;
}

/** Returns the outcome, and the errors of the event's own steps. */
async function measure(stage: Stage, event: WeekEvent): Promise<readonly [Outcome, string[]]> {
  const { hosts, clients } = stage;
  const [target] = event.targets;
  const scene: Scene = { hosts, active: await activeNodeOf(hosts, target), control: hosts.three };
  const errors: string[] = [];
  const note = (cause: unknown): void => void errors.push(errorMessage(cause));
  const fencingsBefore = (await hosts.fencings()).length;
  const fromMs = monotonicNow();
  await event.play(scene).catch(note);
  await watch(stage, event, fromMs);

  const services = compare(stage, event, fromMs);
  const served = clients.filter(({ pair }) => pair.hasBeenServedFor(READY_MS));
  const lost = await Promise.all(served.map(({ pair }) => pair.lostOrders([], fromMs - STEADY_MS)));
  const bans = bansIn(await hosts.one.must('crm_mon --output-as=xml --include=all'));
  const fencings = (await hosts.fencings()).length - fencingsBefore;
  assert.deepEqual(drbdRefusals(hosts), []);
  if (services.every(({ moves }) => moves === 0)) await event.verify?.(scene).catch(note);
  await event.undo?.(scene);
  const limitMs =
    event.limitMs === undefined
      ? undefined
      : event.limitMs + (await timeRestart(scene.control, SERVICES[target]));
  return [
    { cause: event.cause, services, limitMs, lostOrders: lost.flat(), bans, fencings },
    errors,
  ];
}

async function playRow(number: number, event: WeekEvent): Promise<void> {
  const stage = await STAGES.take();
  const { hosts } = stage;
  let result: Result = { number, event: event.name, hasPassed: false };
  let isReusable = false;
  try {
    await untilReady(stage);
    const [outcome, errors] = await measure(stage, event);
    const objections = [...objectionsTo(outcome), ...errors];
    result = { ...result, outcome, hasPassed: objections.length === 0 };
    isReusable =
      event.cause !== 'maintenance' &&
      errors.length === 0 &&
      outcome.services.every(({ isPairServed }) => isPairServed);
    if (!result.hasPassed) throw new Error(objections.join('\n'));
  } catch (cause) {
    process.stdout.write(`row ${number} has failed: ${errorMessage(cause)}\n`);
    throw new Error(`${errorMessage(cause)}\n${await statusOf(hosts.pair)}`, { cause });
  } finally {
    results.push(result);
    process.stdout.write(`${cellsOf(result).join(' | ')}\n`);
    // The cleanup resets the fail counts and the delay of the next recovery.
    if (isReusable && (await hosts.one.crm('--wait resource cleanup')).code === 0)
      STAGES.release(stage);
    else await hosts.close();
  }
}

/** The rows with a time limit run one at a time, because the limits hold only on an idle machine. */
export function weekRows(firstNumber: number): readonly Row[] {
  const needs = missingEngines(PACKAGES);
  return [...EVENTS, ...LOCAL_FAULTS].map((event, index) => {
    const isAlone = event.limitMs !== undefined;
    const number = firstNumber + index;
    const row = { number, name: event.name, column: isAlone ? 'timed' : 'week', isAlone };
    return needs === false ? { ...row, run: () => playRow(number, event) } : { ...row, needs };
  });
}
