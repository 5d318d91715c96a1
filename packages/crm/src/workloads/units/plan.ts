/** Plans the units and commands of `--service`. */
import { posix } from 'node:path';
import {
  fail,
  isBelow,
  isTimerUnit,
  knownDatabases,
  ok,
  LOCAL_DATA,
  type Result,
  UNIT_TIMEOUT_MS_MAX,
} from '@holdfast/base';
import { START_TIME_MS } from '@holdfast/status';
import { type NodePair, onBothNodes } from '../../change/nodes.ts';
import { type CrmObject, findValueConflicts, primitiveObject } from '../common/objects.ts';
import { releaseUnitSteps } from '../common/units.ts';
import { readinessParameters, unitCheckMeta } from '../common/checks.ts';
import { findLaunchErrors, inspectLaunch, type LaunchFacts } from './launch.ts';
import { findLocalDataErrors } from './local-data.ts';
import {
  findProgramErrors,
  findRivalErrors,
  findUnitErrors,
  inspectProgram,
  parseServiceProgram,
  type ProgramFacts,
  programName,
  type ServiceProgram,
} from './program.ts';
import {
  type Application,
  type ApplicationContext,
  type Planned,
  STOP_SECONDS,
} from '../common/application.ts';
import { sharedFilesMeta } from '../common/shared-files.ts';
import { awaitJobSteps, findTimerErrors } from './timers.ts';

export type InspectedProgram = {
  readonly program: ServiceProgram;
  readonly facts: readonly [ProgramFacts, ProgramFacts];
  readonly launch: readonly [LaunchFacts, LaunchFacts];
};

type Context = Omit<ApplicationContext, 'nodes'>;

/** The cluster must wait longer than systemd does, because a stop that times out gets the node fenced. */
const UNIT_MARGIN_SECONDS = 30;
const UNIT_TIMEOUT_SECONDS_MIN = 100;
const START_SECONDS = START_TIME_MS / 1000;
/** Replaces `infinity`, because a start that hangs would otherwise never be recovered. */
const UNLIMITED_START_SECONDS = UNIT_TIMEOUT_MS_MAX / 1000;
const LONG_STOP_SECONDS = 300;
const ROOT = '0:0';
/** The suffixes of the recipe's other objects. */
const RESERVED_SUFFIX =
  /^((service|address)(-\d+)?|addresses|programs|clone|filesystem|directory-\d+|volumes?|(with|after)-.*)$/;

export async function planProgramApplication(context: ApplicationContext): Planned<Application> {
  const programs = await inspectPrograms(context);
  if (!programs.ok) return programs;
  const application = programApplication(context, programs.value);
  const errors = await findNewProgramErrors(context, programs.value);
  return errors.length > 0
    ? fail([...(application.ok ? [] : application.fault), ...errors])
    : application;
}

/** These errors do not apply to a program that the cluster already runs. */
export async function findNewProgramErrors(
  context: ApplicationContext,
  programs: readonly InspectedProgram[],
): Promise<readonly string[]> {
  return [
    ...programs.flatMap(({ program, facts }) => findRivalErrors(program, facts)),
    ...(await findLocalDataErrors(context, programs)),
  ];
}

export async function inspectPrograms(
  context: ApplicationContext,
): Planned<readonly InspectedProgram[]> {
  const { service = [], user = 'root' } = context.answers;
  const programs: InspectedProgram[] = [];
  for (const each of service) {
    const inspected = await inspect(context.nodes, parseServiceProgram(each, user));
    if (!inspected.ok) return fail([inspected.fault]);
    programs.push(inspected.value);
  }
  return ok(programs);
}

/** Returns the steps that hand the units over to the cluster, the last one first. */
export function releaseSteps(programs: readonly InspectedProgram[]): Application['release'] {
  return programs
    .toReversed()
    .flatMap(({ program, facts }) =>
      program.kind === 'unit'
        ? facts.flatMap((each) => [...releaseUnitSteps(program.unit, each), ...awaitJobSteps(each)])
        : [],
    );
}

export function programApplication(
  context: Context,
  programs: readonly InspectedProgram[],
): Result<Application, readonly string[]> {
  const names = programs.map(({ program }) => programName(program));
  const errors = programs.flatMap((each, index) => [
    ...findErrors(context, each, programs.slice(index + 1)),
    ...findTimerErrors(each.facts[0], each.launch[0], names),
    ...findTimerErrors(each.facts[1], each.launch[1], names),
  ]);
  if (errors.length > 0) return fail([...new Set(errors)]);
  const states = programs.flatMap(({ facts }) => facts);
  return ok({
    primitives: programs.map((each, index) =>
      index === mainProgramIndex(names)
        ? programObject(context, each, `${context.name}-service`)
        : programObject(
            { ...context, answers: {} },
            each,
            `${context.name}-${suffixOf(names, index)}`,
          ),
    ),
    owner: states.find(({ owner }) => owner !== ROOT && owner !== '')?.owner ?? ROOT,
    activeOn: [...new Set(states.filter(({ isActive }) => isActive).map(({ node }) => node))],
    release: releaseSteps(programs),
    ...{
      prepare: [],
      copies: {},
      warnings: programs.flatMap(findStopWarnings),
      summary: [],
    },
  });
}

/** Returns the program that gets the check: the last one that is not a timer, if there is one. */
export function mainProgramIndex(names: readonly string[]): number {
  return Math.max(
    0,
    names.findLastIndex((name) => !isTimerUnit(name)),
  );
}

/** Turns a path or the name of a unit into a part of a resource ID. */
export function idStem(path: string): string {
  return posix
    .basename(path)
    .replace(/\.(service|timer)$/, '')
    .replace(/[^\w-]+/g, '-');
}

/** An alias is replaced by the unit's own name, because disabling the unit may remove the alias. */
async function inspect(
  nodes: NodePair,
  given: ServiceProgram,
): Promise<Result<InspectedProgram, string>> {
  const launch = await onBothNodes(nodes, (node) => inspectLaunch(node, given));
  if (!launch.ok) return launch;
  const unit = launch.value.find(({ id }) => id !== '' && id !== programName(given))?.id;
  const program: ServiceProgram = unit === undefined ? given : { kind: 'unit', unit };
  const facts = await onBothNodes(nodes, (node) => inspectProgram(node, program));
  return facts.ok ? ok({ program, facts: facts.value, launch: launch.value }) : facts;
}

function findErrors(
  { cib, answers, directory }: Context,
  { program, facts, launch }: InspectedProgram,
  later: readonly InspectedProgram[],
): readonly string[] {
  const name = programName(program);
  const isInstalled = facts.some(
    ({ isPresent, absentPrograms }) => isPresent && absentPrograms.length === 0,
  );
  const isUnmounted = (answers.data ?? 'new') !== 'new';
  // A program on the volume is visible on one node at most.
  const shared = isInstalled || isUnmounted ? directory : undefined;
  // The user's IDs matter only for replicated files.
  const compared = (index: 0 | 1): ProgramFacts =>
    directory === undefined && (facts[index].owner !== '' || launch[index].hasDynamicUser)
      ? { ...facts[index], owner: ROOT }
      : facts[index];
  return [
    ...launch.flatMap((each) =>
      findLaunchErrors(
        name,
        each,
        later.flatMap((other) => other.launch),
      ),
    ),
    ...findProgramErrors(
      program,
      [compared(0), compared(1)],
      shared !== undefined && isBelow(shared, name),
    ),
    ...facts.flatMap((each) => findUnitErrors(each, shared)),
    ...findValueConflicts(cib, program.kind === 'unit' ? [name] : []),
  ];
}

function findStopWarnings({ program, facts }: InspectedProgram): readonly string[] {
  const seconds = Math.max(...facts.map(({ stopSeconds }) => stopSeconds));
  return seconds > LONG_STOP_SECONDS
    ? [
        `if ${programName(program)} hangs, its recovery waits up to ${seconds} s for the stop; to shorten that, lower the unit's TimeoutStopSec= before the setup`,
      ]
    : [];
}

function suffixOf(names: readonly string[], index: number): string {
  const stems = names.map(idStem);
  const stem = stems[index] ?? '';
  return RESERVED_SUFFIX.test(stem) || stems.indexOf(stem) < index ? `service-${index + 1}` : stem;
}

function programObject(
  { cib, answers, directory }: Context,
  { program, facts, launch: [launch] }: InspectedProgram,
  id: string,
): CrmObject {
  // The plan is refused unless the user has accepted such data.
  const isLocal = directory === undefined && knownDatabases(launch.id, launch.commands).length > 0;
  const meta = {
    ...unitCheckMeta(answers),
    ...sharedFilesMeta(answers),
    ...(isLocal && { 'harmless-warnings': LOCAL_DATA }),
  };
  if (program.kind === 'command') {
    const { command, user } = program;
    return primitiveObject(cib, {
      id,
      agent: 'ocf:holdfast:service',
      parameters: {
        command,
        directory,
        user: user === 'root' ? undefined : user,
        ...readinessParameters(answers),
      },
      meta,
      operations: [
        ['start', START_SECONDS],
        ['stop', STOP_SECONDS],
        ['monitor', 20, 'interval=10s'],
      ],
    });
  }
  const timeout = (key: 'startSeconds' | 'stopSeconds'): number =>
    Math.max(UNIT_TIMEOUT_SECONDS_MIN, ...facts.map((node) => node[key] + UNIT_MARGIN_SECONDS));
  const startSeconds = Math.max(START_SECONDS, timeout('startSeconds'));
  return primitiveObject(cib, {
    id,
    agent: `systemd:${program.unit.replace(/\.service$/, '')}`,
    parameters: {},
    meta,
    operations: [
      ['start', startSeconds === Infinity ? UNLIMITED_START_SECONDS : startSeconds],
      ['stop', Math.max(STOP_SECONDS, timeout('stopSeconds'))],
      ['monitor', UNIT_TIMEOUT_SECONDS_MIN, 'interval=10s'],
    ],
  });
}
