/** Reads and writes scenario files. */
import { fail, ok, type Result } from '@holdfast/base';
import { CLIENT_GATEWAYS, CLIENT_STACKS } from '@holdfast/world';
import { Ajv, type ErrorObject, type ValidateFunction } from 'ajv';
import { FENCE_FORM_GROUPS } from '../cluster/fence-forms.ts';
import { EXERCISES, INTERRUPTIBLE } from '../exercises/exercises.ts';
import type { Edit } from '../mutants/mutation.ts';
import { STEP_KINDS } from '../steps/kinds.ts';
import { MOVE_KINDS } from '../technician/technician.ts';
import { findInconsistency, SELECTORS } from './consistency.ts';
import { POSTGRES_ORIGINS, POSTGRES_SETUPS } from './postgres.ts';
import {
  CLIENT_NETWORKS,
  CONSTRAINT_FORMS,
  DELAY_MISTAKES,
  FENCE_AGENT_KINDS,
  FENCING_DESIGNS,
  MOMENTS,
  NODE_NAMES,
  RESOURCE_KINDS,
  TICKET_LOSS_POLICIES,
  type Scenario,
} from './scenario.ts';
import { DRBD_CONFIGURATIONS } from './volume.ts';

/** A scenario, optionally with a description of the bug that it reproduced. */
export type ScenarioFile = Scenario & {
  readonly description?: string;
  /** The branch that the scenario must reach: an edit that disables it, or text that it logs. */
  readonly keptFor?: Edit | { readonly logged: string };
};

const DAY_MS = 86_400_000;
const STEPS_MAX = 10_000;

const TEXT = { type: 'string' };
const FLAG = { type: 'boolean' };
const ID = { type: 'string', pattern: '^[a-z][a-z0-9]*$' };
const OPTIONS = { type: 'object', additionalProperties: TEXT };
const NODE = { enum: NODE_NAMES };
const integer = (minimum: number, maximum: number): object => ({
  type: 'integer',
  minimum,
  maximum,
});
const TIME = integer(0, DAY_MS);

function object(required: object, optional: object = {}): object {
  return {
    type: 'object',
    required: Object.keys(required),
    additionalProperties: false,
    properties: { ...required, ...optional },
  };
}

const RESOURCE = object(
  { id: ID, kind: { enum: RESOURCE_KINDS }, monitorS: integer(1, 3600) },
  {
    after: ID,
    isColocated: FLAG,
    prefers: NODE,
    hasRecipeTimeouts: FLAG,
    failingHandlers: FLAG,
    diskFaultVersion: { enum: [8, 9] },
    hasDiskSteps: FLAG,
    volume: object(
      { configuration: { enum: DRBD_CONFIGURATIONS }, parameters: OPTIONS },
      { hasLongPing: FLAG, isAdopted: FLAG, isForeign: FLAG },
    ),
    postgres: object(
      { version: integer(14, 18), origin: { enum: POSTGRES_ORIGINS }, parameters: OPTIONS },
      {
        hasArchive: FLAG,
        hasSubscriber: FLAG,
        hasSlowFlushes: FLAG,
        hasWeakCommits: FLAG,
        setups: { type: 'array', items: { enum: POSTGRES_SETUPS } },
      },
    ),
    allowsMigration: FLAG,
    isChecked: FLAG,
    hotStandby: { enum: ['service', 'address'] },
    injectedBug: { enum: ['acknowledge-early', 'promote-outdated'] },
  },
);

const CLUSTER = object(
  {
    ...{
      nodes: integer(2, NODE_NAMES.length),
      tokenMs: integer(500, 60_000),
      links: integer(1, 8),
      quorum: OPTIONS,
    },
    ...{
      fencing: { enum: FENCING_DESIGNS },
      slowestDeviceMs: integer(20, DAY_MS),
      properties: OPTIONS,
      resourceDefaults: OPTIONS,
    },
    resources: { type: 'array', maxItems: 100, items: RESOURCE },
  },
  {
    ...{
      arbitrator: { enum: ['ffsplit', 'lms', '2nodelms'] },
      arbitratorOptions: OPTIONS,
      votes: { type: 'array', items: integer(1, 100) },
      hasMasterWins: FLAG,
      heuristics: { enum: ['on', 'sync'] },
      watchdogMs: integer(1000, DAY_MS),
      arbitratorTimeoutMs: integer(1000, 200_000),
      sbdDisks: integer(1, 3),
      sbdStyle: { enum: ['options', 'legacy'] },
    },
    ...{
      constraintForm: { enum: CONSTRAINT_FORMS },
      hasBlankNode: FLAG,
      hasPreviousRelease: FLAG,
      missesPauses: NODE,
      hasNoTopology: FLAG,
      fenceForms: { type: 'array', items: { enum: FENCE_FORM_GROUPS.flat() } },
      isYieldingChecked: FLAG,
      isUnattended: FLAG,
      fenceAgents: { enum: FENCE_AGENT_KINDS },
      isDrilled: FLAG,
      hasWrongReports: FLAG,
      rehearsedRelayMs: TIME,
      rehearsedHoldUpMs: TIME,
      hasNeighborProbes: FLAG,
      meterLagMs: TIME,
      holdUpMs: TIME,
      hasClockFaults: FLAG,
      hasAttributeAgents: FLAG,
      isExplained: FLAG,
      clientNetwork: { enum: CLIENT_NETWORKS },
      clientLinks: object(
        { stack: { enum: CLIENT_STACKS }, gateway: { enum: CLIENT_GATEWAYS } },
        { isGuest: FLAG, hasOtherNetworks: FLAG },
      ),
      ticketLossPolicy: { enum: TICKET_LOSS_POLICIES },
    },
    delay: object(
      { node: NODE, ms: TIME, style: { enum: ['base', 'range', 'priority'] } },
      { mistake: { enum: DELAY_MISTAKES } },
    ),
  },
);

const STEP = object(
  { atMs: TIME, kind: { enum: Object.keys(STEP_KINDS) } },
  {
    ...{ when: { enum: MOMENTS }, delayMs: TIME, forMs: TIME, target: TEXT, value: TEXT },
    ...{
      node: { enum: [...NODE_NAMES, ...SELECTORS] },
      peer: { enum: [...NODE_NAMES, ...SELECTORS] },
    },
    groups: { type: 'array', items: { type: 'array', items: NODE } },
  },
);

const SCHEMA = object(
  {
    ...{
      seed: integer(0, 2 ** 32 - 1),
      level: { enum: ['packets', 'memberships'] },
      lengthMs: TIME,
      cluster: CLUSTER,
    },
    steps: { type: 'array', maxItems: STEPS_MAX, items: STEP },
  },
  {
    description: TEXT,
    keptFor: {
      oneOf: [object({ file: TEXT, find: TEXT, replace: TEXT }), object({ logged: TEXT })],
    },
    exercises: { type: 'array', uniqueItems: true, items: { enum: Object.keys(EXERCISES) } },
    moves: {
      type: 'array',
      maxItems: STEPS_MAX,
      items: object({ kind: { enum: Object.keys(MOVE_KINDS) }, node: NODE, pauseMs: TIME }),
    },
    interruption: object({ exercise: { enum: INTERRUPTIBLE }, afterMs: TIME }),
  },
);

let validate: ValidateFunction<ScenarioFile> | undefined;

/** Parses a scenario file, or returns a message that names the invalid entry. */
export function parseScenario(text: string): Result<ScenarioFile, string> {
  validate ??= new Ajv({ verbose: true }).compile<ScenarioFile>(SCHEMA);
  try {
    const value: unknown = JSON.parse(text);
    if (!validate(value)) return fail((validate.errors ?? []).map(describeError).join('; '));
    const problem = findInconsistency(value);
    return problem === undefined ? ok(value) : fail(problem);
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    return fail(describeSyntaxError(text, cause));
  }
}

function describeSyntaxError(text: string, { message }: SyntaxError): string {
  const position = /at position (\d+)/.exec(message)?.[1];
  const place =
    position === undefined ? '' : `line ${text.slice(0, Number(position)).split('\n').length}: `;
  return `${place}the file is not valid JSON: ${message.replaceAll(/\s+/g, ' ')}`;
}

function describeError({
  instancePath,
  message = 'is invalid',
  params,
  data,
  parentSchema,
}: ErrorObject): string {
  const place = instancePath === '' ? 'the scenario' : instancePath.slice(1);
  const { additionalProperty, allowedValues } = params as {
    additionalProperty?: string;
    allowedValues?: string[];
  };
  if (additionalProperty !== undefined)
    return `${place} has the unknown field "${additionalProperty}"; the fields are ${Object.keys((parentSchema?.['properties'] ?? {}) as object).join(', ')}`;
  if (allowedValues !== undefined)
    return `${place} is ${JSON.stringify(data)}, but must be one of ${allowedValues.join(', ')}`;
  return typeof data === 'object' && data !== null
    ? `${place} ${message}`
    : `${place} is ${JSON.stringify(data)}, but ${message}`;
}

/** Formats a scenario as JSON with one step per line. */
export function formatScenario({ steps, ...head }: ScenarioFile): string {
  const lines = steps.map((step) => `    ${JSON.stringify(step)}`).join(',\n');
  return JSON.stringify(head, undefined, 2).replace(
    /\n}$/,
    () => `,\n  "steps": [\n${lines}\n  ]\n}\n`,
  );
}
