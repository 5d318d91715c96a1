/** Finds operations that are valid but probably do not do what was intended. */
import { formatDuration, milliseconds, nearestWord } from '@holdfast/base';
import type { CibFault } from '../fault.ts';
import { parseDurationLeniently } from '../model/literals.ts';
import type { Configuration, OpEntry, Primitive } from '../model/model.ts';
import { metaOption, operationOptionValue } from '../options/typed-options.ts';
import { metaAttributesOf } from '../options/merged-attributes.ts';

/** The other parts of the configuration that these checks depend on. */
export type OperationSurroundings = Pick<Configuration, 'resourceDefaults'> & {
  readonly isFencingEnabled: boolean;
};

/** Checks a primitive's operations. `isPromotable` is true if the primitive can have the Promoted role. */
export function verifyOperations(
  surroundings: OperationSurroundings,
  primitive: Primitive,
  isPromotable: boolean,
): readonly CibFault[] {
  const { operations } = primitive;
  return [
    ...checkTwins(operations),
    ...operations.flatMap(checkTimes),
    ...operations.flatMap(checkFailureThreshold),
    ...operations.flatMap((op) => checkOnFail(surroundings, op)),
    ...checkWatching(primitive, isPromotable),
    ...checkForgetting(surroundings, primitive),
  ];
}

function at(op: OpEntry, attribute: string, value: string, what: string): CibFault {
  return { severity: 'warning', element: op.id, attribute, value, what };
}

function intervalOf({ interval }: OpEntry): number {
  return parseDurationLeniently(interval) ?? 0;
}

const KNOWN_TASKS = [
  ...['start', 'stop', 'monitor', 'promote', 'demote', 'notify', 'reload', 'reload-agent'],
  ...['migrate', 'migrate_to', 'migrate_from', 'status', 'validate-all', 'meta-data'],
];

/**
 * Checks operation names and intervals. Results are keyed by name and interval, so if two operations have the same
 * name and interval, only the first one runs.
 */
function checkTwins(operations: readonly OpEntry[]): readonly CibFault[] {
  const seen = new Map<string, OpEntry>();
  return operations.flatMap((op) => {
    const key = `${op.name} ${intervalOf(op)}`;
    const twin = seen.get(key);
    seen.set(key, op);
    if (twin !== undefined) {
      const what = `${twin.id} has the same name and interval, so only that operation will run; change the interval by one second`;
      return [at(op, 'interval', op.interval, what)];
    }
    const known = KNOWN_TASKS.includes(op.name) ? undefined : nearestWord(op.name, KNOWN_TASKS);
    if (known !== undefined) {
      return [
        at(op, 'name', op.name, `the cluster never calls this action; did you mean ${known}?`),
      ];
    }
    if (op.name === 'monitor' && intervalOf(op) > 0 && intervalOf(op) < 1000) {
      const what = 'this runs several times per second; check the unit, for example 10s';
      return [at(op, 'interval', op.interval, what)];
    }
    if (intervalOf(op) === 0 || op.name === 'monitor') return [];
    const what = `only monitor can be recurring; ${op.name} should have an interval of 0`;
    return [at(op, 'interval', op.interval, what)];
  });
}

/** At or above this value, a unitless number that ends in 000 was probably intended to be in milliseconds. */
const LIKELY_MS = 5000;

function checkTimes(op: OpEntry): readonly CibFault[] {
  const { timeout } = op.options;
  const times: readonly (readonly [string, string | undefined])[] = [
    ['interval', op.interval],
    ['timeout', timeout],
    ['start-delay', op.options['start-delay']],
  ];
  const faults = times.flatMap(([name, text = '']) => {
    const number = /^\d+000$/.test(text) ? Number(text) : 0;
    if (number < LIKELY_MS) return [];
    const taken = formatDuration(milliseconds(number * 1000));
    const what = `a number without a unit is interpreted as seconds, so this value means ${taken}; use ${number / 1000}s, or ${number}s if you meant seconds`;
    return [at(op, name, text, what)];
  });
  const ms = parseDurationLeniently(timeout);
  if (timeout === undefined || ms === undefined || ms >= 1000) return faults;
  const what =
    ms === 0
      ? '0 does not mean unlimited, so the default of 20s applies; set an explicit timeout'
      : 'few agents finish in less than a second, and a timeout counts as a failure';
  return [...faults, at(op, 'timeout', timeout, what)];
}

function checkFailureThreshold(op: OpEntry): readonly CibFault[] {
  const name = 'failure-threshold';
  const value =
    op.options[name] ??
    op.meta.flatMap(({ pairs }) => pairs).find((pair) => pair.name === name)?.value;
  const applies =
    op.name === 'monitor' &&
    intervalOf(op) > 0 &&
    operationOptionValue('role', op.role) !== 'Stopped';
  if (value === undefined || applies) return [];
  return [
    at(op, name, value, 'is ignored here; set it on a recurring monitor of the running resource'),
  ];
}

/** Finds `on-fail` values that are invalid for the operation. The cluster uses the default instead (B1.6.1). */
function checkOnFail(
  { isFencingEnabled }: OperationSurroundings,
  op: OpEntry,
): readonly CibFault[] {
  const written = op.options['on-fail'];
  const onFail = operationOptionValue('on-fail', written);
  if (written === undefined || onFail === undefined) return [];
  const fault = (what: string): readonly CibFault[] => [at(op, 'on-fail', written, what)];
  if (op.name === 'stop' && ['standby', 'demote', 'stop'].includes(onFail)) {
    return fault('is not valid for a stop and is ignored; use fence or block');
  }
  const isPromoted = op.name === 'promote' || operationOptionValue('role', op.role) === 'Promoted';
  if (onFail === 'demote' && !isPromoted && op.name !== 'demote') {
    return fault(
      'is valid only for promote and for a monitor with role=Promoted, and is ignored here',
    );
  }
  if (onFail !== 'fence' || isFencingEnabled) return [];
  return fault('fencing is disabled (stonith-enabled), so the resource is stopped instead');
}

/**
 * Checks that the resource has recurring monitors. A monitor without a role covers started and unpromoted instances,
 * but never promoted ones.
 */
function checkWatching({ id, operations }: Primitive, isPromotable: boolean): readonly CibFault[] {
  const monitors = operations.filter(({ name }) => name === 'monitor');
  const recurring = monitors.filter((op) => intervalOf(op) > 0);
  const [first] = monitors;
  if (first === undefined) return [];
  if (recurring.length === 0) {
    const what = `a monitor without an interval does not recur, so failures of ${id} go undetected; set an interval, such as interval=10s`;
    return parseDurationLeniently(first.interval) === undefined
      ? []
      : [at(first, 'interval', first.interval, what)];
  }
  const roles = recurring.map((op) => operationOptionValue('role', op.role) ?? 'Unpromoted');
  const [watched] = recurring;
  if (!isPromotable || watched === undefined || roles.includes('Promoted')) return [];
  const what = `${id} is not monitored while it is promoted; add a monitor with role=Promoted and a different interval`;
  return [at(watched, 'role', watched.role ?? '', what)];
}

/** Warns if failures expire before the next monitor runs, because the fail count can then never accumulate. */
function checkForgetting(
  surroundings: OperationSurroundings,
  primitive: Primitive,
): readonly CibFault[] {
  const meta = metaAttributesOf(surroundings, primitive);
  const threshold = metaOption(meta, 'migration-threshold');
  const timeoutMs = metaOption(meta, 'failure-timeout');
  const intervals = primitive.operations
    .filter(({ name }) => name === 'monitor')
    .map(intervalOf)
    .filter((ms) => ms > 0);
  const shortest = Math.min(...intervals);
  if (intervals.length === 0 || timeoutMs === 0 || timeoutMs > shortest) return [];
  if (threshold < 2 || threshold >= 1_000_000) return [];
  const [element, attribute] = [primitive.id, 'failure-timeout'];
  const value = meta.get(attribute) ?? '';
  const what = `a failure expires before the next monitor runs, so migration-threshold=${threshold} is never reached; use a value several times as long as the monitor interval`;
  return [{ severity: 'warning', element, attribute, value, what }];
}
