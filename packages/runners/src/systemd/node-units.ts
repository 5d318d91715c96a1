/** The state that all operations on a node's units share. */
import { realpath } from 'node:fs/promises';
import { basename } from 'node:path';
import { type AgentName, monotonicNow, systemdUnitName } from '@holdfast/base';
import { readTextIfPresent, statIfPresent } from '../metadata/files.ts';
import { DormantUnits } from './dormant-units.ts';
import { UnitDropIns } from './drop-ins.ts';
import { type GuardedResource, UnitGuards } from './guards/guards.ts';
import { UnitExits } from './unit-exits.ts';
import { UnitSuspensions } from './unit-suspensions.ts';
import { TimerStamps } from './timers/stamps.ts';

/** A configured resource of the class `systemd`, `service` or `lsb`. */
export type ConfiguredService = GuardedResource & {
  readonly agent: AgentName;
  readonly isManaged: boolean;
  /** Whether the resource, or another member of its group, has a service check. */
  readonly hasCheck: boolean;
  /** Whether a stop through systemd is no failure, and neither is an exit with status 0 that `Restart=` covers. */
  readonly mayRecycle: boolean;
  /** The resource's state on this node according to the operation history. */
  readonly recorded: 'active' | 'stopped' | 'unknown';
  /** Returns true if the resource may run only once, and another node's history shows it as active. */
  readonly isActiveElsewhere: () => boolean;
  /** The stop timeout, if the configuration sets one. */
  readonly stopTimeoutMs: number | undefined;
};

/** On a host that has both, Debian's function library for init scripts passes every action on to systemctl. */
const REDIRECTION = ['/run/systemd/system', '/lib/lsb/init-functions.d/40-systemd'];

export class NodeUnits {
  readonly dormant: DormantUnits;
  readonly dropIns: UnitDropIns;
  readonly guards: UnitGuards;
  readonly exits = new UnitExits();
  readonly suspensions = new UnitSuspensions();
  readonly stamps: TimerStamps;
  /** The start commands of each resource's unit, whose arguments must be masked in its output. */
  readonly startCommands = new Map<string, readonly string[]>();
  /** The timers whose running job is being polled. */
  readonly followedTimers = new Set<string>();
  /** Whether the daemon is exiting, and has returned its units to systemd. */
  isReleased = false;
  /** The unit to which each known init script redirects, or undefined if the script does the work itself. */
  readonly #scripts = new Map<string, string | undefined>();
  /** The units with a start or stop in progress, once for each operation. */
  readonly #changing = new Set<{ readonly unit: string; readonly at: number }>();
  readonly #observers = new Set<Set<string>>();

  constructor(directory: string | undefined, root: string) {
    this.dormant = new DormantUnits(root);
    this.stamps = new TimerStamps(root);
    this.guards = new UnitGuards(root);
    this.dropIns = new UnitDropIns(directory);
  }

  /** Records the init script that was found for an agent type, or that there is none. */
  async noteScript(type: string, path: string | undefined): Promise<void> {
    if (path === undefined) this.#scripts.delete(type);
    else this.#scripts.set(type, await redirectedUnit(path));
  }

  /** Returns the unit behind an agent that has been located, or undefined if there is none (C3.2.2). */
  unitOf({ class: standard, type }: AgentName): string | undefined {
    if (standard === 'systemd' || (standard === 'service' && !this.#scripts.has(type)))
      return systemdUnitName(type);
    return standard === 'service' || standard === 'lsb' ? this.#scripts.get(type) : undefined;
  }

  /** Runs a start or stop of the unit with this name. */
  async change<Value>(unit: string, work: () => Promise<Value>): Promise<Value> {
    const end = this.beginChange(unit);
    return work().finally(end);
  }

  /** Returns the function that ends the change. */
  beginChange(unit: string): () => void {
    const change = { unit, at: monotonicNow() };
    this.#changing.add(change);
    for (const changed of this.#observers) changed.add(unit);
    return () => void this.#changing.delete(change);
  }

  /** Counts the starts and stops in progress that have begun at or after this monotonic time. */
  countChanges(since: number): number {
    return [...this.#changing].filter(({ at }) => at >= since).length;
  }

  /** Gives `work` a live set of the units whose start or stop overlaps with it, and whose state it cannot rely on. */
  async observe<Value>(work: (changed: ReadonlySet<string>) => Promise<Value>): Promise<Value> {
    const changed = new Set([...this.#changing].map(({ unit }) => unit));
    this.#observers.add(changed);
    return work(changed).finally(() => this.#observers.delete(changed));
  }
}

async function redirectedUnit(script: string): Promise<string | undefined> {
  if (!(await realpath(script).catch(() => '')).startsWith('/etc/init.d/')) return undefined;
  for (const path of REDIRECTION) if ((await statIfPresent(path)) === undefined) return undefined;
  const text = (await readTextIfPresent(script)) ?? '';
  return isRedirectingScript(text) ? scriptUnitName(script) : undefined;
}

/** Returns the unit through which systemd starts an init script at boot. */
export function scriptUnitName(script: string): string {
  return `${basename(script, '.sh')}.service`;
}

/** Returns true if the script loads Debian's function library before it looks at its argument. */
export function isRedirectingScript(text: string): boolean {
  const [head = ''] = text.replace(/^[ \t]*#(?!!).*$/gm, '').split(/\bcase\s+"?\$\{?1/);
  const loadsLibrary = /\/lib\/(lsb\/init-functions|init\/init-d-script)\b/.test(head);
  return loadsLibrary && !head.includes('SYSTEMCTL_SKIP_REDIRECT');
}
