/** Examines a resource that has an OCF agent. */
import { OCF, parseNeeds, PREFLIGHT_FAILED } from '@holdfast/base';
import type { OperationResult } from '@holdfast/executor';
import { examineGuest } from './guests.ts';
import type { Inspection } from './inspection.ts';
import { isPackagedAgent, knownNeeds, mayValidate } from './known-agents.ts';
import { checkNeed } from './needs.ts';
import { examinePafReplication } from './paf.ts';
import { otherResources, providedPath } from './provided.ts';
import { guessPaths, noteText } from './references.ts';
import { pathsIn } from './summaries.ts';

export type OcfAgent = {
  /** The actions in the agent's metadata. */
  readonly actions: readonly string[];
  /** The executable, unless the agent is a plugin. */
  readonly path: string | undefined;
  readonly call: (task: string) => Promise<OperationResult>;
};

const INPUT_PARAMETER = /^(?!CRM_meta_).*(conf|cfg|bin|exe|prog|script|command|cmd|cert|key|env)/i;

/** These exit codes blame the host or the parameters. Any other failure of `preflight` is a failure of the check. */
const REFUSALS: readonly number[] = [
  OCF.badArgument,
  OCF.noPrivilege,
  OCF.notInstalled,
  OCF.notConfigured,
];

export async function examineOcfResource(inspection: Inspection, agent: OcfAgent): Promise<void> {
  const { op } = inspection.request;
  const own = isPackagedAgent(op.agent) ? undefined : agent.path;
  if (own !== undefined) await inspection.record(own, false, 'agent');
  const hasPreflight = agent.actions.includes('preflight');
  await examineGuest(inspection, hasPreflight);
  if (hasPreflight) return callPreflight(inspection, agent);
  await checkParameters(inspection);
  if (inspection.request.listsFiles) return;
  await examinePafReplication(inspection);
  const script = (own && (await inspection.text(own))) ?? '';
  if (agent.actions.includes('validate-all') && mayValidate(op.agent, script))
    await validate(inspection, agent, script);
}

async function checkParameters(inspection: Inspection): Promise<void> {
  const { op } = inspection.request;
  for (const [index, need] of knownNeeds(op.agent, op.parameters).entries()) {
    if (need.kind === 'mount' || need.kind === 'address') return checkNeed(inspection, need);
    await inspection.guess(`need ${index}`, () => checkNeed(inspection, need));
  }
  inspection.unknown.add('the agent has no preflight action');
  if (providedPath(op) !== undefined) return;
  // The agent may create its state files and directories, so only its inputs are examined.
  inspection.createsDirectories = true;
  const inputs = Object.entries(op.parameters).filter(([name]) => INPUT_PARAMETER.test(name));
  const text = inputs.map(([, value]) => value).join('\n');
  noteText(inspection, 'parameters', text);
  await guessPaths(inspection, pathsIn(text), inspection.asAgent);
}

/** Some agents fail this action even for a running resource, so the result is a guess. */
async function validate(inspection: Inspection, agent: OcfAgent, script: string): Promise<void> {
  const { request, paths } = inspection;
  const values = Object.values(request.op.parameters).join('\n');
  for (const path of pathsIn(values)) await paths.look(path);
  const provided = otherResources(request).flatMap((op) => providedPath(op) ?? []);
  const why = 'validate-all may depend on other resources';
  if (paths.hasMetExcluded || provided.some((path) => (values + script).includes(path))) {
    inspection.unknown.add(why);
    return;
  }
  const result = await agent.call('validate-all');
  const reason = reasonOf(result);
  const addresses = otherResources(request).flatMap(({ parameters }) => parameters['ip'] ?? []);
  await inspection.guess('validate-all', () => {
    if (result.rc === OCF.ok || result.rc === OCF.notRunning) return;
    if ([...provided, ...addresses, '/dev/drbd'].some((each) => reason.includes(each)))
      inspection.unknown.add(`${why}: ${reason}`);
    else inspection.problem('validation-failed', `validate-all failed: ${reason}`);
  });
}

async function callPreflight(inspection: Inspection, agent: OcfAgent): Promise<void> {
  const result = await agent.call('preflight');
  if (REFUSALS.includes(result.rc)) inspection.problem('agent-refuses', reasonOf(result));
  else if (result.rc !== OCF.ok) throw new Error(reasonOf(result));
  for (const { code, message, harmless } of result.warnings ?? [])
    if (code === PREFLIGHT_FAILED) inspection.cannotTell(message);
    else if (harmless !== true) inspection.problem(code, message);
  for (const need of parseNeeds(result.output)) await checkNeed(inspection, need);
}

function reasonOf({ reason, output, rc }: OperationResult): string {
  return reason || (/ERROR: (.*)/.exec(output)?.[1] ?? `the agent returned exit code ${rc}`);
}
