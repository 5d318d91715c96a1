/**
 * Defines a fence agent. The author implements querying and switching the device, and this module confirms the
 * result.
 */
import { errorMessage, milliseconds, ok, outletTimes } from '@holdfast/base';
import { readActionParameters } from '../agent-request.ts';
import type { Given, Parametrised } from '../check.ts';
import { findFenceAgentDefinitionFaults } from '../definition-faults.ts';
import { type ActionFacts, type Facts, fenceAgentMetadata } from '../metadata.ts';
import type { ParameterSpecs, ParametersOf } from '../parameters.ts';
import {
  type DeviceAnswer,
  type PlugMeasurement,
  type PowerState,
  provePowerOff,
  provePowerOn,
  type PowerSwitch,
  restorePower,
} from './power.ts';
import {
  callDevice,
  checkedMeasurement,
  checkedOutlets,
  checkedPowerState,
  queryDevice,
} from './guards.ts';
import { STANDARD_FENCE_PARAMETERS, standardParametersFor } from './parameters.ts';
import { readPowerStatus } from './power-status.ts';
import { type TimedAgentContext, withMonotonicClock, type AgentContext } from '../agent-context.ts';
import { type Warning, warningLine } from '../outcome.ts';

export type FenceContext<Specs> = TimedAgentContext & {
  readonly parameters: ParametersOf<Specs>;
  /** The ID of the device's resource. Only a plugin that runs in a Holdfast daemon knows it. */
  readonly resource?: string | undefined;
};

export type Outlet = { readonly plug: string; readonly name: string };

export type FenceActions<Specs> = {
  /**
   * Tells the device to switch. The result is confirmed separately with `status`. When `context.signal` is aborted,
   * this must stop sending and return.
   */
  readonly set: (
    context: FenceContext<Specs>,
    plug: string,
    wanted: PowerState,
  ) => Promise<DeviceAnswer<void>>;
  readonly status: (
    context: FenceContext<Specs>,
    plug: string,
  ) => Promise<DeviceAnswer<PowerState>>;
  /** Replaces `status` in the cluster's periodic and failover queries, which also use meters and the uptime. */
  readonly measure?: (
    context: FenceContext<Specs>,
    plug: string,
  ) => Promise<DeviceAnswer<PlugMeasurement>>;
  /**
   * Restarts the plug with a single command whose success proves that everything running on the node has stopped. If
   * this is absent, a reboot switches off, confirms with `status`, and switches on.
   */
  readonly reboot?: (context: FenceContext<Specs>, plug: string) => Promise<DeviceAnswer<void>>;
  readonly list?: (context: FenceContext<Specs>) => Promise<DeviceAnswer<readonly Outlet[]>>;
  /** Checks that the device is reachable and would accept commands. */
  readonly monitor: (context: FenceContext<Specs>) => Promise<DeviceAnswer<void>>;
  /** Returns the warnings to show for the device. Called after a successful `monitor`, with the same context. */
  readonly warnings?: (context: FenceContext<Specs>) => readonly Warning[];
};

export type FenceAgentDefinition<Specs extends ParameterSpecs> = {
  /** The agent type, which follows `stonith:`. */
  readonly name: string;
  readonly version: string;
  readonly shortdesc: string;
  readonly longdesc: string;
  readonly parameters: Specs;
  readonly actions: FenceActions<Specs>;
  /**
   * Whether the device controls a single machine and has no outlets, like a BMC. If so, no plug is required. Defaults
   * to false.
   */
  readonly isSingle?: boolean;
  /** Whether "off" must wait for a power supply to drain. Defaults to true, unless `isSingle` or `unfencing` is set. */
  readonly switchesMains?: boolean;
  /** If set, a fenced node must be unfenced with an `on` action before it may run resources. */
  readonly unfencing?: { readonly isAutomatic: boolean; readonly onTarget: boolean };
};

/**
 * The result of a fence action, with the standard exit codes: 0 for success or on, 2 for off (`status` only), and 1
 * otherwise.
 */
export type FenceOutcome = { readonly code: number; readonly output: string };

export type FenceAgent = Parametrised &
  Facts & {
    readonly kind: 'fence';
    /** Errors in the definition, as in `Agent.definitionFaults`. */
    readonly definitionFaults?: readonly string[];
    readonly metadata: () => string;
    /** Runs an action. `given` holds the raw input, including `action` and `plug`. Never rejects. */
    readonly perform: (given: Given, world: AgentContext) => Promise<FenceOutcome>;
  };

/** The plug name used by an agent without outlets. */
const MACHINE = 'the machine';

const SUCCESS = 0;
const ERROR = 1;
const STATUS_OFF = 2;

const DESCRIBED: readonly string[] = ['metadata', 'meta-data'];

export function defineFenceAgent<const Specs extends ParameterSpecs>(
  definition: FenceAgentDefinition<Specs>,
): FenceAgent {
  const definitionFaults = findFenceAgentDefinitionFaults(definition);
  const { name, version, shortdesc, longdesc } = definition;
  const { isSingle = false } = definition;
  const parameters: ParameterSpecs = {
    ...standardParametersFor(definition),
    ...definition.parameters,
  };
  const facts: Facts = {
    name,
    version,
    shortdesc,
    longdesc,
    parameters,
    actions: actionFacts(definition),
  };
  const metadata = (): string => fenceAgentMetadata(facts);
  return {
    ...facts,
    kind: 'fence',
    definitionFaults,
    foreignPrefixes: ['pcmk_', 'nodename', 'CRM_meta_', 'crm_feature_set'],
    metadata,
    perform: async (given, world) => {
      const underscored = withUnderscores(given);
      if (DESCRIBED.includes(underscored['action'] ?? '')) return done(metadata());
      const own = readActionParameters(definition.parameters, underscored);
      if (!own.ok) return error(own.fault);
      const standard = readActionParameters(STANDARD_FENCE_PARAMETERS, underscored);
      if (!standard.ok) return error(standard.fault);
      const resource = underscored['pcmk_resource'];
      const context = { ...withMonotonicClock(world), parameters: own.value.parameters, resource };
      const plugs = isSingle ? [MACHINE] : plugsIn(standard.value.parameters.plug);
      const isDetailed = underscored['pcmk_details'] === 'true';
      try {
        return await act(definition.actions, context, {
          ...standard.value.parameters,
          ...(!('discharge_time' in parameters) && { discharge_time: milliseconds(0) }),
          plugs,
          isDetailed,
        });
      } catch (cause) {
        return error(errorMessage(cause));
      }
    },
  };
}

function actionFacts<Specs extends ParameterSpecs>(
  definition: FenceAgentDefinition<Specs>,
): readonly ActionFacts[] {
  const { unfencing, actions } = definition;
  const names = ['off', 'reboot', 'status', 'monitor', 'metadata', 'validate-all'];
  if (actions.list !== undefined) names.push('list', 'list-status');
  const on: ActionFacts = {
    name: 'on',
    automatic: unfencing?.isAutomatic ?? false,
    onTarget: unfencing?.onTarget,
  };
  return [on, ...names.map((name) => ({ name }))];
}

/** Replaces hyphens in parameter names with underscores, so that both `power-wait` and `power_wait` are accepted. */
function withUnderscores(given: Given): Given {
  return Object.fromEntries(
    Object.entries(given).map(([name, value]) => [name.replaceAll('-', '_'), value]),
  );
}

type Standard = ParametersOf<typeof STANDARD_FENCE_PARAMETERS> & {
  readonly plugs: readonly string[];
  readonly isDetailed: boolean;
};

function plugsIn(list: string | undefined): readonly string[] {
  const plugs = (list ?? '').split(',').map((each) => each.trim());
  return plugs.filter((each) => each !== '');
}

async function act<Specs>(
  actions: FenceActions<Specs>,
  context: FenceContext<Specs>,
  standard: Standard,
): Promise<FenceOutcome> {
  switch (standard.action) {
    case 'metadata':
    case 'validate-all':
      return done('the parameters are valid');
    case 'monitor': {
      const reached = await queryDevice(context.signal, () => actions.monitor(context));
      if (!reached.ok) return error(reached.fault);
      const warnings = actions.warnings?.(context) ?? [];
      return done(['the device is reachable', ...warnings.map(warningLine)].join('\n'));
    }
    case 'list':
    case 'list-status':
      return list(actions, context, standard.action === 'list-status');
    case 'status':
    case 'on':
    case 'off':
    case 'reboot':
      return power(actions, context, standard);
  }
}

async function list<Specs>(
  actions: FenceActions<Specs>,
  context: FenceContext<Specs>,
  withStatus: boolean,
): Promise<FenceOutcome> {
  const { list: listOutlets } = actions;
  if (listOutlets === undefined) return error('this agent cannot list outlets');
  const outlets = checkedOutlets(
    await queryDevice(context.signal, () => listOutlets.call(actions, context)),
  );
  if (!outlets.ok) return error(outlets.fault);
  const lines: string[] = [];
  for (const { plug, name } of outlets.value) {
    if (!withStatus) {
      lines.push(`${plug},${name}`);
      continue;
    }
    const state = await powerState(actions, context, plug);
    lines.push(`${plug},${name},${state.ok ? state.value : 'unknown'}`);
  }
  return done(lines.join('\n'));
}

async function power<Specs>(
  actions: FenceActions<Specs>,
  context: FenceContext<Specs>,
  standard: Standard,
): Promise<FenceOutcome> {
  const { plugs } = standard;
  if (plugs.length === 0) return error('the parameter plug is required to select an outlet');
  const device: PowerSwitch = {
    plugs,
    nameOf: (plug) => (plug === MACHINE ? plug : `outlet ${plug}`),
    set: (plug, wanted) => callDevice(context.signal, () => actions.set(context, plug, wanted)),
    status: (plug) => powerState(actions, context, plug),
    ...outletTimes(standard.discharge_time),
    waitMs: standard.power_wait,
    timeoutMs: standard.power_timeout,
    retryOn: standard.retry_on,
    world: context,
  };
  if (standard.action === 'status') return status(actions, context, standard);
  if (standard.action === 'on') {
    const on = await provePowerOn(device);
    return on.ok ? done('Success: powered on') : error(on.fault);
  }
  if (standard.delay > 0) await context.sleep(standard.delay);
  const { reboot } = actions;
  if (standard.action === 'reboot' && reboot !== undefined)
    return restart(plugs, (plug) => callDevice(context.signal, () => reboot(context, plug)));
  const off = await provePowerOff(device);
  if (!off.ok) return error(off.fault);
  if (standard.action === 'off') return done('Success: powered off');
  const on = await restorePower(device);
  return done(on.ok ? 'Success: powered off and on again' : `Success: powered off. ${on.fault}`);
}

async function restart(
  plugs: readonly string[],
  reboot: (plug: string) => Promise<DeviceAnswer<void>>,
): Promise<FenceOutcome> {
  for (const plug of plugs) {
    const restarted = await reboot(plug);
    if (!restarted.ok) return error(restarted.fault);
  }
  return done('Success: rebooted');
}

async function status<Specs>(
  actions: FenceActions<Specs>,
  context: FenceContext<Specs>,
  { plugs, isDetailed }: Standard,
): Promise<FenceOutcome> {
  const { measure } = actions;
  const read = await readPowerStatus(plugs, async (plug) => {
    if (isDetailed && measure !== undefined) {
      const measured = await queryDevice(context.signal, () =>
        measure.call(actions, context, plug),
      );
      return measured.ok ? checkedMeasurement(measured.value) : measured;
    }
    const state = await powerState(actions, context, plug);
    return state.ok ? ok({ state: state.value }) : state;
  });
  if (!read.ok) return error(read.fault);
  return { code: read.value.isOn ? SUCCESS : STATUS_OFF, output: read.value.output };
}

async function powerState<Specs>(
  actions: FenceActions<Specs>,
  context: FenceContext<Specs>,
  plug: string,
): Promise<DeviceAnswer<PowerState>> {
  const state = await queryDevice(context.signal, () => actions.status(context, plug));
  return state.ok ? checkedPowerState(state.value) : state;
}

function done(output: string): FenceOutcome {
  return { code: SUCCESS, output };
}

function error(output: string): FenceOutcome {
  return { code: ERROR, output };
}
