/** Builds the environment of agents (C1.3). */
import { existsSync } from 'node:fs';
import type { Operation } from '@holdfast/executor';
import { resourceLogDirectory, agentSpoolPath } from './state-directory.ts';
import type { AgentRunnerEnvironment, AgentRunnerTools } from '../types.ts';

/** The properties of this node that go into the environment. */
type Host = Pick<AgentRunnerTools, 'root' | 'stateFolder' | 'toolFolder' | 'hostEnvironment'>;

const SYSTEM_PATHS = '/sbin:/bin:/usr/sbin:/usr/bin';
/** Pacemaker's `crm_mon` wrapper for agents needs a shell that supports process substitution. */
const BASH = '/bin/bash';
/** If a log facility is set, agents log to syslog. Otherwise they log to stderr. */
const SYSLOG_SOCKET = '/dev/log';

/** Agents and their libraries read these variables to identify the cluster manager. */
export const CLUSTER_ENVIRONMENT: AgentRunnerEnvironment = {
  HA_cluster_type: 'corosync',
  HA_quorum_type: 'corosync',
  HA_mcp: 'true',
  PCMK_cluster_type: 'corosync',
  PCMK_quorum_type: 'corosync',
  PCMK_service: 'pacemaker-execd',
};

/** Parameters that are intended only for the DC (C1.1.3). */
const NOT_FOR_AGENTS: ReadonlySet<string> = new Set(['CRM_meta_op_target_rc']);

/** Exported under its own name, unlike every other parameter (C1.3.3). */
const CHECK_LEVEL = 'OCF_CHECK_LEVEL';

/**
 * Returns this process's environment without the resource-specific `OCF_*` variables. Call this only once: Node
 * queries the C library for each variable, and with many agents, repeating that would cost more than all the other
 * work.
 */
export function readHostEnvironment(): AgentRunnerEnvironment {
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith('OCF_'));
  return Object.fromEntries(variables);
}

/** Returns the environment that every agent process gets, regardless of its class. */
export function agentEnvironment(tools: Host): AgentRunnerEnvironment {
  const { root, stateFolder, toolFolder, hostEnvironment } = tools;
  const paths = [toolFolder, hostEnvironment['PATH'], SYSTEM_PATHS].filter(Boolean).join(':');
  return {
    ...hostEnvironment,
    ...(toolFolder === undefined ? {} : { HA_SBIN_DIR: toolFolder }),
    // Remove duplicates, because an agent searches the directories one by one for every command.
    PATH: [...new Set(paths.split(':'))].join(':'),
    HA_RSCTMP: stateFolder,
    HOLDFAST_ROOT: root,
    HOLDFAST_RESOURCE_LOG_DIR: resourceLogDirectory(root),
  };
}

/** Caches the most recently built environment together with its inputs. */
const commonEnvironments = new WeakMap<
  AgentRunnerEnvironment,
  { readonly hasSyslog: boolean; readonly env: AgentRunnerEnvironment }
>();

/**
 * Returns the OCF environment without any resource-specific variables, which is sufficient for a metadata query. The
 * same object is returned as long as the host settings are unchanged.
 */
export function ocfScriptBaseEnvironment(tools: Host): AgentRunnerEnvironment {
  const hasSyslog = existsSync(SYSLOG_SOCKET);
  const known = commonEnvironments.get(tools.hostEnvironment);
  if (known?.hasSyslog === hasSyslog) return known.env;
  const env = agentEnvironment(tools);
  const facility = env['HA_LOGFACILITY'] ?? (hasSyslog ? 'daemon' : undefined);
  Object.assign(env, CLUSTER_ENVIRONMENT, {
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

/** Returns the variables that are added to the base environment for one operation. */
export function ocfOperationEnvironment(op: Operation): AgentRunnerEnvironment {
  const env: AgentRunnerEnvironment = {
    OCF_RESOURCE_INSTANCE: op.resource,
    OCF_RESOURCE_TYPE: op.agent.type,
    OCF_RESOURCE_PROVIDER: op.agent.provider,
  };
  for (const [name, value] of Object.entries(agentParameters(op))) {
    env[name === CHECK_LEVEL ? name : `OCF_RESKEY_${name}`] = value;
  }
  return env;
}

/**
 * If a syslog facility is set, `ocf_log` prints nothing on stderr. Returns the variable that makes `ocf_log` also
 * write to the resource's log, unless the administrator has chosen a log file.
 */
export function ocfLogFileEnvironment(
  tools: Host,
  { resource }: Operation,
): AgentRunnerEnvironment {
  const { HA_LOGFACILITY: facility = '', HA_LOGFILE: file } = ocfScriptBaseEnvironment(tools);
  if (facility === '' || file !== undefined) return {};
  return { HA_LOGFILE: agentSpoolPath(tools.root, resource) };
}

/**
 * Returns the configured parameters plus those that the cluster always passes: the timeout and, for recurring
 * operations, the interval.
 */
export function agentParameters(op: Operation): Record<string, string> {
  const parameters: Record<string, string> = { CRM_meta_timeout: String(op.timeoutMs) };
  if (op.intervalMs > 0) parameters['CRM_meta_interval'] = String(op.intervalMs);
  const configured = Object.entries(op.parameters).filter(([name]) => !NOT_FOR_AGENTS.has(name));
  return { ...parameters, ...Object.fromEntries(configured) };
}
