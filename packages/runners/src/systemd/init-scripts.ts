/**
 * Runs resources of class `lsb` (init scripts) and class `service` (either an init script or a systemd unit) (C3.2).
 */
import { join } from 'node:path';
import type { AgentName } from '@holdfast/base';
import type { ChildEnd } from '../process/child.ts';
import { agentEnvironment } from '../ocf/environment.ts';
import { startLaunchedAgent } from '../process/launched-child.ts';
import { agentFileCandidates } from '../metadata/files.ts';
import { lsbCode, lsbStatusCode, agentNotInstalledResult, agentRunResult } from '../results.ts';
import { scriptUnitName } from './node-units.ts';
import { runSystemd } from './runner.ts';
import type { ServiceRequest } from './unit-run.ts';
import { findSystemctl } from './unit-commands.ts';
import { ENDED_AGENT_RUN, type AgentRun, type AgentRunnerTools } from '../types.ts';

/** Finds the programs that a service needs, and determines whether it is a systemd unit. */
export async function locateService(tools: AgentRunnerTools, agent: AgentName): Promise<void> {
  const { programs, root, units } = tools;
  if (agent.class !== 'systemd')
    await units.noteScript(
      agent.type,
      await programs.search(initScriptCandidates(root, agent.type)),
    );
  if (units.unitOf(agent) !== undefined) await findSystemctl(tools);
}

/** Runs a service that has been located, either as a systemd unit or with its init script. */
export function runService(asked: ServiceRequest): AgentRun {
  const unit = asked.tools.units.unitOf(asked.op.agent);
  return unit === undefined ? runLsb(asked) : runSystemd(asked, unit);
}

function runLsb(asked: ServiceRequest): AgentRun {
  const { op, onEnd } = asked;
  const path = scriptOf(asked);
  if (path === undefined) {
    onEnd(
      agentNotInstalledResult(
        `${op.agent.class}:${op.agent.type} is not installed: there is no such init script`,
      ),
    );
    return ENDED_AGENT_RUN;
  }
  const isQuery = op.task === 'monitor' || op.task === 'status';
  const { units } = asked.tools;
  const unit = scriptUnitName(op.agent.type);
  // The script may call systemctl in a way that `isRedirectingScript` does not recognize.
  const endChange = isQuery ? undefined : units.beginChange(unit);
  if (op.task === 'start') units.guards.files.permit([unit]);
  if (op.task === 'stop') units.guards.files.revoke([unit]);
  return command(asked, [path, isQuery ? 'status' : op.task], (ended) => {
    endChange?.();
    onEnd(agentRunResult(ended, isQuery ? lsbStatusCode : lsbCode, path));
  });
}

function scriptOf({ tools, op }: ServiceRequest): string | undefined {
  return tools.programs.lastPath(initScriptCandidates(tools.root, op.agent.type));
}

export function initScriptDirectories(root: string): readonly string[] {
  return [...new Set([join(root, 'etc/init.d'), '/etc/init.d'])];
}

/** An init script is given by name or by absolute path. */
export function initScriptCandidates(root: string, type: string): readonly string[] {
  return type.startsWith('/') ? [type] : agentFileCandidates(initScriptDirectories(root), type);
}

/** Runs an init script. Its environment has no parameters or OCF variables, only our mark (C1.3.5). */
function command(
  { tools, mark }: ServiceRequest,
  [path = '', ...args]: readonly string[],
  onEnd: (ended: ChildEnd) => void,
): AgentRun {
  const env = agentEnvironment(tools);
  const options = tools.childOptions;
  return startLaunchedAgent(tools.launcher, { path, args, env, options, mark }, onEnd);
}
