/** What agents find in their environment (C1.3). */
import { existsSync } from 'node:fs';
import type { Operation } from '@holdfast/executor';
import { resourceLogDirectory, resourceLogPath } from './state-folder.ts';
import type { AgentRunnerEnvironment, AgentRunnerTools } from './work.ts';

/** What the environment says of this node. */
type Host = Pick<AgentRunnerTools, 'root' | 'stateFolder' | 'toolFolder' | 'hostEnvironment'>;

const SYSTEM_PATHS = '/sbin:/bin:/usr/sbin:/usr/bin';
/** Pacemaker's `crm_mon` wrapper for agents needs a shell that knows process substitution. */
const BASH = '/bin/bash';
/** With a facility, agents' log lines go to syslog; without one, to whoever reads their stderr. */
const SYSLOG_SOCKET = '/dev/log';

/** Agents and their libraries ask for these to know which cluster manager they serve. */
const CLUSTER: AgentRunnerEnvironment = {
  HA_cluster_type: 'corosync',
  HA_quorum_type: 'corosync',
  HA_mcp: 'true',
  PCMK_cluster_type: 'corosync',
  PCMK_quorum_type: 'corosync',
  PCMK_service: 'pacemaker-execd',
};

/** Only for the DC (C1.1.3). */
const NOT_FOR_AGENTS: ReadonlySet<string> = new Set(['CRM_meta_op_target_rc']);

/** Exported under its own name, unlike every other parameter (C1.3.3). */
const CHECK_LEVEL = 'OCF_CHECK_LEVEL';

/**
 * What this program was started with, but for what tells of one resource. Read once: Node asks the C library
 * for each variable, and for many agents that takes more time than the rest.
 */
export function readHostEnvironment(): AgentRunnerEnvironment {
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith('OCF_'));
  return Object.fromEntries(variables);
}

/** What every agent's process gets, whatever its class. */
export function agentRunnerEnvironment(tools: Host): AgentRunnerEnvironment {
  const { root, stateFolder, toolFolder, hostEnvironment } = tools;
  const paths = [toolFolder, hostEnvironment['PATH'], SYSTEM_PATHS].filter(Boolean).join(':');
  return {
    ...hostEnvironment,
    ...(toolFolder === undefined ? {} : { HA_SBIN_DIR: toolFolder }),
    // An agent looks for each command in one folder after the other.
    PATH: [...new Set(paths.split(':'))].join(':'),
    HA_RSCTMP: stateFolder,
    HOLDFAST_ROOT: root,
    HOLDFAST_RESOURCE_LOG_DIR: resourceLogDirectory(root),
  };
}

/** The last one made, and what it was made from. */
const commonEnvironments = new WeakMap<
  AgentRunnerEnvironment,
  { readonly hasSyslog: boolean; readonly env: AgentRunnerEnvironment }
>();

/**
 * For class ocf, without anything that belongs to one resource: enough to ask an agent who it is. The same
 * object every time, as long as the host is the same.
 */
export function ocfScriptBaseEnvironment(tools: Host): AgentRunnerEnvironment {
  const hasSyslog = existsSync(SYSLOG_SOCKET);
  const known = commonEnvironments.get(tools.hostEnvironment);
  if (known?.hasSyslog === hasSyslog) return known.env;
  const env = agentRunnerEnvironment(tools);
  const facility = env['HA_LOGFACILITY'] ?? (hasSyslog ? 'daemon' : undefined);
  Object.assign(env, CLUSTER, {
    SHELL: existsSync(BASH) ? BASH : env['SHELL'],
    HA_LOGFACILITY: facility,
    HA_logfacility: facility,
    OCF_RA_VERSION_MAJOR: '1',
    OCF_RA_VERSION_MINOR: '1',
    OCF_ROOT: '/usr/lib/ocf',
    OCF_EXIT_REASON_PREFIX: 'ocf-exit-reason:',
  });
  commonEnvironments.set(tools.hostEnvironment, { hasSyslog, env });
  return env;
}

/** What is added to that for one operation. */
export function ocfOperationEnvironment(op: Operation): AgentRunnerEnvironment {
  const env: AgentRunnerEnvironment = {
    OCF_RESOURCE_INSTANCE: op.resource,
    OCF_RESOURCE_TYPE: op.agent.type,
    OCF_RESOURCE_PROVIDER: op.agent.provider,
  };
  for (const [name, value] of Object.entries(agentRunnerParameters(op))) {
    env[name === CHECK_LEVEL ? name : `OCF_RESKEY_${name}`] = value;
  }
  return env;
}

/**
 * With a syslog facility, `ocf_log` prints nothing on stderr. Returns the variable that makes it also write to the
 * resource's log, unless the administrator has chosen a file.
 */
export function ocfLogFileEnvironment(
  tools: Host,
  { resource }: Operation,
): AgentRunnerEnvironment {
  const { HA_LOGFACILITY: facility = '', HA_LOGFILE: file } = ocfScriptBaseEnvironment(tools);
  if (facility === '' || file !== undefined) return {};
  return { HA_LOGFILE: resourceLogPath(tools.root, resource, 'agent') };
}

/** As configured, with what the cluster always says: the timeout, and the interval of what recurs. */
export function agentRunnerParameters(op: Operation): Record<string, string> {
  const parameters: Record<string, string> = { CRM_meta_timeout: String(op.timeoutMs) };
  if (op.intervalMs > 0) parameters['CRM_meta_interval'] = String(op.intervalMs);
  for (const [name, value] of Object.entries(op.parameters)) {
    if (!NOT_FOR_AGENTS.has(name)) parameters[name] = value;
  }
  return parameters;
}
