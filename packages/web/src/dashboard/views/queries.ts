/** Everything that the dashboard's threads compute, by name. */
import { ok } from '@holdfast/base';
import { previewAction, runAction } from './actions.ts';
import { clusterView } from './cluster.ts';
import { nodeDetails, resourceDetails } from './details.ts';
import { whatIf } from './forecast.ts';
import { decision, timeline } from './history.ts';
import { crm, nameIn, type Query } from './request.ts';

/** `crm analyze` exits with these codes if a failure is unsafe or the analysis is incomplete. */
const ANALYSIS_CODES = [3, 107];
const INVALID_CONFIGURATION = 78;

const analysis: Query = async (caller) => {
  const output = await crm(caller, ['analyze', '--json'], ANALYSIS_CODES);
  return output.ok ? ok(JSON.parse(output.value.out) as unknown) : output;
};

const configuration: Query = async (caller) => {
  const shown = await crm(caller, ['configure', 'show']);
  if (!shown.ok) return shown;
  const verified = await crm(caller, ['verify'], [INVALID_CONFIGURATION]);
  const history = await caller.client.call('cib.history', {});
  return ok({
    text: shown.value.out,
    findings: (verified.ok ? verified.value.err : verified.fault.message)
      .split('\n')
      .filter((line) => line !== ''),
    versions: history.ok ? history.value.versions : [],
  });
};

const difference: Query = async (caller, parameters) => {
  const [from, to] = [nameIn(parameters, 'from'), nameIn(parameters, 'to')];
  if (!from.ok) return from;
  if (!to.ok) return to;
  const output = await crm(caller, ['configure', 'diff', from.value, to.value, '--json']);
  return output.ok ? ok(JSON.parse(output.value.out) as unknown) : output;
};

export const QUERIES = {
  view: clusterView,
  resource: resourceDetails,
  node: nodeDetails,
  race: ({ client }) => client.call('fence.race', {}),
  'what-if': whatIf,
  preview: previewAction,
  action: runAction,
  ...{ timeline, decision, analysis, configuration, difference },
} satisfies Readonly<Record<string, Query>>;
