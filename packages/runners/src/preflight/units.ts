/** Examines a systemd unit and the units that it requires. */
import { isIP } from 'node:net';
import { isTimerUnit } from '@holdfast/base';
import { checkAccount } from './accounts.ts';
import type { Inspection } from './inspection.ts';
import { offerPort } from './learned.ts';
import { checkMount } from './mounts.ts';
import { checkLocalAddress, checkPort } from './network.ts';
import { storageProvider, unitPath } from './provided.ts';
import { checkServiceUnit } from './unit-service.ts';
import {
  listed,
  readUnitSettings,
  recordUnitFiles,
  type ResourceUnit,
  type UnitSettings,
  writtenSettings,
} from './unit-settings.ts';

const ALWAYS_PRESENT = /\.slice$|^(-\.mount|dbus\.socket|systemd-.*|(sysinit|basic)\.target)$/;
const DEPTH_MAX = 8;

/** `resources` are the units of all resources, which a round examines separately and in this order. */
export async function examineUnit(
  inspection: Inspection,
  name: string,
  resources: readonly ResourceUnit[],
): Promise<void> {
  const upcoming = resources.slice(resources.findLastIndex((each) => each.name === name) + 1);
  const [unit] = await readUnitSettings(inspection, [name], upcoming);
  if (unit === undefined || !checkLoaded(inspection, unit, 'unit')) return;
  await recordUnitFiles(inspection, unit);
  if (unit.RefuseManualStart === 'yes')
    inspection.problem('unit-refuses', `unit ${name} has RefuseManualStart=yes`);
  if (unit.NeedDaemonReload === 'yes')
    inspection.unknown.add(`systemd has not loaded the latest changes of ${name}`);
  const { request, host } = inspection;
  if (
    request.isActive &&
    unit.Id.endsWith('.service') &&
    host.processesOf(request.op.resource).length === 0
  )
    inspection.unknown.add(`the ports of ${name}, because it has no main process`);
  inspection.inheritsSockets = unit.TriggeredBy.includes('.socket');
  const seen = new Set([unit.Id, ...resources.map((each) => each.name)]);
  if (isTimerUnit(unit.Id)) await examineJob(inspection, unit, seen);
  await checkRequired(inspection, unit, seen, 1);
  for (const kind of ['Condition', 'Assert']) await checkConditions(inspection, unit, kind);
  await checkByType(inspection, unit);
}

/** The files of the unit that a timer triggers are compared whether or not it is running, or would be skipped. */
async function examineJob(
  inspection: Inspection,
  timer: UnitSettings,
  seen: Set<string>,
): Promise<void> {
  const names = listed(timer, 'Triggers').filter((name) => !seen.has(name));
  for (const job of await readUnitSettings(inspection, names)) {
    seen.add(job.Id);
    if (!checkLoaded(inspection, job, 'required unit')) continue;
    await recordUnitFiles(inspection, job);
    await checkRequired(inspection, job, seen, 2);
    const unmet = await inspection.trial(() => checkConditions(inspection, job, 'Condition'));
    const { length } = inspection.problems;
    await checkConditions(inspection, job, 'Assert');
    await checkByType(inspection, job);
    if (unmet.length > 0) inspection.problems.length = length;
  }
}

function checkLoaded(
  inspection: Inspection,
  { Id, LoadState, LoadError }: UnitSettings,
  what: string,
): boolean {
  if (LoadState === 'loaded') return true;
  if (LoadState === 'masked') inspection.problem('unit-masked', `${what} ${Id} is masked`);
  else if (LoadState === 'not-found')
    inspection.problem('unit-missing', `${what} ${Id} is not installed`);
  else
    inspection.problem(
      'unit-invalid',
      `${what} ${Id} cannot be loaded: ${/"(.*)"/.exec(LoadError)?.[1] ?? LoadState}`,
    );
  return false;
}

async function checkByType(inspection: Inspection, unit: UnitSettings): Promise<void> {
  const { Id, What: device, Where: directory, Type: type, Options: options } = unit;
  if (Id.endsWith('.service')) await checkServiceUnit(inspection, unit);
  if (unit.ActiveState === 'active') return;
  if (Id.endsWith('.mount'))
    await checkMount(inspection, { kind: 'mount', device, directory, type, options });
  if (Id.endsWith('.socket')) await inspection.aside(() => checkSocket(inspection, unit));
}

async function checkRequired(
  inspection: Inspection,
  unit: UnitSettings,
  seen: Set<string>,
  depth: number,
): Promise<void> {
  const names = listed(unit, 'Requires', 'BindsTo', 'Requisite', 'Triggers').filter(
    (name) => !ALWAYS_PRESENT.test(name) && !seen.has(name),
  );
  if (depth > DEPTH_MAX && names.length > 0) {
    inspection.cannotTell(`only ${DEPTH_MAX} levels of required units are examined`);
    return;
  }
  for (const name of names) seen.add(name);
  for (const other of await readUnitSettings(inspection, names.sort())) {
    const { Id } = other;
    if (other.ActiveState !== 'active')
      await inspection.aside(() => checkInactive(inspection, other, unit));
    // The files that the unit creates must be left out of the digests on every node.
    else if (!isStartedAtBoot(other))
      await inspection.tolerate(() => checkByType(inspection, other));
    if (!isStartedAtBoot(other)) await checkRequired(inspection, other, seen, depth + 1);
    if (Id.endsWith('.mount') && !isStartedAtBoot(other))
      await inspection.paths.exclude(unitPath(Id), `is provided by ${Id}`);
  }
}

/** A mount without a unit file has been made by something other than systemd. */
function isStartedAtBoot(unit: UnitSettings): boolean {
  return (
    unit.FragmentPath === '' ||
    listed(unit, 'WantedBy', 'RequiredBy').some((name) => name.endsWith('.target'))
  );
}

async function checkInactive(
  inspection: Inspection,
  unit: UnitSettings,
  user: UnitSettings,
): Promise<void> {
  const { Id } = unit;
  if (Id.endsWith('.mount') && (await inspection.paths.look(unitPath(Id))).kind === 'unknown')
    return;
  if (!checkLoaded(inspection, unit, 'required unit')) return;
  const isDevice = Id.endsWith('.device');
  if (
    isDevice &&
    (user.Id.endsWith('.mount') || storageProvider(inspection.request, unitPath(Id)) !== undefined)
  )
    return;
  if (isDevice || listed(user, 'Requisite').includes(Id))
    inspection.problem('unit-inactive', `required unit ${Id} is not active`);
  else if (unit.ActiveState === 'failed' && isStartedAtBoot(unit))
    inspection.problem('unit-failed', `required unit ${Id} has failed`);
  // A unit that is skipped because of a condition does not fail the units that require it.
  if ((await inspection.trial(() => checkConditions(inspection, unit, 'Condition'))).length > 0)
    return;
  await checkConditions(inspection, unit, 'Assert');
  await checkByType(inspection, unit);
}

async function checkSocket(inspection: Inspection, unit: UnitSettings): Promise<void> {
  await checkAccount(inspection, unit.SocketUser, listed(unit, 'SocketGroup'));
  for (const [, address = '', port, kind] of unit.Listen.matchAll(
    /^\[?([\w.:]+?)\]?:(\d+) \((\w+)\)$/gm,
  )) {
    if (isIP(address) === 0) continue;
    if (unit.FreeBind !== 'yes') await checkLocalAddress(inspection, address);
    const protocol = kind === 'Datagram' ? 'udp' : 'tcp';
    await checkPort(inspection, { protocol, address, port: Number(port) });
    offerPort(inspection, { protocol, address, port: Number(port) });
  }
}

/** All plain conditions must hold, and one of those that begin with `|`. */
async function checkConditions(
  inspection: Inspection,
  unit: UnitSettings,
  kind: string,
): Promise<void> {
  if (unit.ActiveState === 'active') return;
  const all = writtenSettings(unit, `${kind}\\w+`);
  const unmet = [];
  for (const [name, value] of all)
    if (await isUnmet(inspection, name, value.replace(/^\|/, ''))) unmet.push(`${name}=${value}`);
  const plain = unmet.filter((each) => !each.includes('=|'));
  const hasTrigger =
    unmet.length - plain.length < all.filter(([, value]) => value.startsWith('|')).length;
  const failed = hasTrigger ? plain : unmet;
  if (failed.length > 0)
    inspection.problem(
      'unit-condition',
      `a condition of ${unit.Id} is not met: ${failed.join(', ')}`,
    );
}

async function isUnmet(inspection: Inspection, name: string, value: string): Promise<boolean> {
  const [, negation, path] = /^(!?)(\/.*)/.exec(value) ?? [];
  const state = path === undefined ? undefined : await inspection.paths.look(path);
  if (value.includes('%') || name.endsWith('Environment')) {
    inspection.cannotTell(`only systemd can evaluate ${name}=${value}`);
    return false;
  }
  if (state !== undefined && ('why' in state || inspection.isCreated(state.path))) {
    inspection.unknown.add(`${name}=${value}`);
    return false;
  }
  if (name.endsWith('PathExists')) return (state?.kind === 'found') === (negation === '!');
  const { code, stdout, stderr } = await inspection.host.run([
    'systemd-analyze',
    'condition',
    `${name}=${value}`,
  ]);
  const hasFailed = /^(Conditions|Asserts) failed/m.test(stdout + stderr);
  if (code !== 0 && !hasFailed)
    inspection.cannotTell(`systemd-analyze could not evaluate ${name}=${value}`);
  return hasFailed;
}
