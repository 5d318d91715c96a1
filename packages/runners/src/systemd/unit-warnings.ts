/** Finds the settings and units that can stop a resource's unit without the cluster, or hide its failure. */
import { formatDuration, milliseconds } from '@holdfast/base';
import { DROP_IN } from './drop-ins.ts';
import type { ConfiguredService } from './node-units.ts';
import { OF_THE_HOST, targetMemberNames, UNIT_STARTERS, unitStepTimeoutMs } from './unit-family.ts';
import {
  isUnitActive,
  relatedUnitNames,
  type UnitProperties,
  type UnitRelation,
} from './unit-properties.ts';
import { jobFailed, jobInterrupted, jobUnscheduled, type TimerFacts } from './timers/warnings.ts';
import { jobOf } from './timers/jobs.ts';

export type UnitWarning = {
  readonly resource: string;
  readonly code: string;
  readonly message: string;
  /** Whether the setting may well be intended. Advice is shown on request, and not in the status. */
  readonly isAdvice: boolean;
  /** Set if the warning says nothing about whether a failover would work. */
  readonly isHarmless?: true;
};

export type UnitFacts = TimerFacts & {
  readonly service: ConfiguredService;
  /** The units that `neighborNames` lists. */
  readonly neighbors: readonly UnitProperties[];
  /** The units of all resources. */
  readonly resources: ReadonlySet<string>;
  /** Whether systemd had loaded the cluster's drop-in when the properties were read. */
  readonly isControlled: boolean;
  /** Whether the unit runs although the cluster has recorded it as stopped. */
  readonly isStray: boolean;
  readonly isCompose: boolean;
};

const STOPPERS = ['PartOf', 'BindsTo', 'Requires', 'StopPropagatedFrom'] as const;
const RIVALS = ['Conflicts', 'ConflictedBy'] as const;

type Check = (facts: UnitFacts) => string | undefined;

const CHECKS: readonly (readonly [code: string, check: Check, isAdvice?: true])[] = [
  ['unit-stray', stray],
  ['unit-restarts', restarts],
  ['unit-compose', compose],
  ['unit-unmonitored', unmonitored],
  ['unit-member-failed', memberFailed],
  ['job-failed', jobFailed],
  ['job-interrupted', jobInterrupted],
  ['job-unscheduled', jobUnscheduled],
  ['unit-masked', masked, true],
  ['unit-bound', bound, true],
  ['unit-conflicts', conflicts, true],
  ['unit-time-limit', timeLimit, true],
  ['unit-stop-timeout', stopTimeout, true],
];

/** Returns the other units whose properties the checks need. */
export function neighborNames(unit: UnitProperties): readonly string[] {
  const names = relatedUnitNames(unit, ...STOPPERS, ...RIVALS);
  return [...new Set([...names, ...targetMemberNames(unit)])].filter(
    (name) => !OF_THE_HOST.test(name),
  );
}

export function unitWarnings(facts: UnitFacts): readonly UnitWarning[] {
  const { resource, isManaged } = facts.service;
  if (!isManaged) return [];
  return CHECKS.flatMap(([code, check, isAdvice = false]) => {
    const message = check(facts);
    return message === undefined
      ? []
      : [
          {
            resource,
            code,
            message,
            isAdvice,
            ...(code.startsWith('job-') && { isHarmless: true as const }),
          },
        ];
  });
}

function stray({ unit, isStray, service }: UnitFacts): string | undefined {
  if (!isStray) return undefined;
  return `${unit.Id} was started outside the cluster, which considers it stopped on this node; run there: systemctl stop ${argumentsOf([unit])}, or let the cluster decide with: crm resource refresh ${service.resource}`;
}

function startsAtBoot({ unit, resources }: UnitFacts): boolean {
  const starters = relatedUnitNames(unit, 'WantedBy', 'RequiredBy');
  const targets = starters.filter((name) => name.endsWith('.target') && !resources.has(name));
  if (unit.UnitFileState === 'generated') return targets.length > 0;
  // systemd lists no target for a symbolic link that was made after its last reload.
  return isEnabled(unit) && (targets.length > 0 || starters.length === 0);
}

function restarts({ unit, isControlled }: UnitFacts): string | undefined {
  if (!isControlled || /^(no)?$/.test(unit.Restart)) return undefined;
  return `${unit.Id} keeps Restart=${unit.Restart}, which hides crashes from the cluster; rename the drop-in that sets it so that it sorts before ${DROP_IN}`;
}

function compose({ unit, isCompose }: UnitFacts): string | undefined {
  if (!isCompose) return undefined;
  return `${unit.Id} starts a Compose project, whose containers are not monitored; replace the resource using: crm setup service --compose FILE (see docs/operate/compose.md)`;
}

/** Without a main process, such a unit stays active even after the last process that it started has exited. */
function unmonitored({ unit, service, isCompose }: UnitFacts): string | undefined {
  const isBlind = isUnitActive(unit) && unit.RemainAfterExit === 'yes' && unit.MainPID === '0';
  if (!isBlind || service.hasCheck || isCompose) return undefined;
  return `${unit.Id} is unmonitored: it has no main process, and stays active if the application fails; use the unit that runs the application, or run: crm resource meta ${service.resource} set service-check URL`;
}

function memberFailed(facts: UnitFacts): string | undefined {
  const { unit } = facts;
  const found = members(facts).filter(({ ActiveState }) => ActiveState === 'failed');
  if (found.length === 0 || !isUnitActive(unit)) return undefined;
  return `${unit.Id} stays active although ${namesOf(found)} failed; list the members in its BindsTo= and After= so that the cluster recovers them`;
}

function masked({ unit }: UnitFacts): string | undefined {
  if (unit.LoadState !== 'masked') return undefined;
  return `${unit.Id} is masked and cannot be started; on that node, run: systemctl unmask ${argumentsOf([unit])}`;
}

function bound(facts: UnitFacts): string | undefined {
  const found = outsiders(facts, STOPPERS).filter(
    (each) => !isPart(facts, each) && !each.Id.endsWith('.mount'),
  );
  if (found.length === 0) return undefined;
  return `stopping or restarting ${namesOf(found)} also stops ${facts.unit.Id}; put the resource in maintenance first, or remove the dependency`;
}

function conflicts(facts: UnitFacts): string | undefined {
  const found = outsiders(facts, RIVALS);
  if (found.length === 0) return undefined;
  return `starting ${namesOf(found)} stops ${facts.unit.Id} (Conflicts=); on that node, run: systemctl disable --now ${argumentsOf(found)}`;
}

function timeLimit({ unit }: UnitFacts): string | undefined {
  if (/^(infinity)?$/.test(unit.RuntimeMaxUSec)) return undefined;
  return `systemd stops ${unit.Id} after ${unit.RuntimeMaxUSec}, which counts as a failure; remove RuntimeMaxSec=`;
}

function stopTimeout({ unit, parts, service }: UnitFacts): string | undefined {
  if (jobOf({ unit, parts }) !== undefined) return undefined;
  const { stopTimeoutMs = Infinity } = service;
  const limits = [unit, ...parts].map((each) => unitStepTimeoutMs(each, 'stop'));
  const ownMs = Math.max(...limits.filter(Number.isFinite));
  if (stopTimeoutMs > ownMs) return undefined;
  const text = (ms: number): string => formatDuration(milliseconds(ms));
  return `the stop timeout is ${text(stopTimeoutMs)}, but systemd allows ${unit.Id} ${text(ownMs)}, and a stop that times out gets the node fenced; raise the timeout, or remove it to use the unit's`;
}

/** Returns the related units that are not resources, and that run or are enabled independently of this unit. */
function outsiders(
  facts: UnitFacts,
  relations: readonly UnitRelation[],
): readonly UnitProperties[] {
  const { unit, neighbors, resources } = facts;
  const names = relatedUnitNames(unit, ...relations);
  const isStartedByCluster = (other: UnitProperties): boolean =>
    relatedUnitNames(other, ...UNIT_STARTERS, 'TriggeredBy').some((name) => resources.has(name));
  return neighbors
    .filter(({ Id }) => names.includes(Id) && !resources.has(Id))
    .filter((other) =>
      isStartedByCluster(other)
        ? startsAtBoot({ ...facts, unit: other })
        : isEnabled(other) || isUnitActive(other),
    );
}

function members({ unit, neighbors, resources }: UnitFacts): readonly UnitProperties[] {
  const names = targetMemberNames(unit).filter((name) => !resources.has(name));
  return neighbors.filter(({ Id, LoadState }) => names.includes(Id) && LoadState === 'loaded');
}

function isPart({ parts }: UnitFacts, other: UnitProperties): boolean {
  return parts.some(({ Id }) => Id === other.Id);
}

function isEnabled({ UnitFileState }: UnitProperties): boolean {
  return UnitFileState.startsWith('enabled');
}

function namesOf(units: readonly UnitProperties[]): string {
  return units.map(({ Id }) => Id).join(', ');
}

function argumentsOf(units: readonly UnitProperties[]): string {
  return units.map(({ Id }) => (Id.includes('\\') ? `'${Id}'` : Id)).join(' ');
}
