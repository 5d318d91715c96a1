/** Resource agent that tells Kubernetes when a node has been fenced. It does not run any part of Kubernetes. */
import {
  defineAgent,
  errorMessage,
  failed,
  notRunning,
  OCF,
  type Outcome,
  success,
  withWarnings,
} from '@holdfast/agent';
import { scoreAttribute } from './api-score.ts';
import { digestAttribute } from './file-checks.ts';
import { isHttpsUrl } from './kubeconfig.ts';
import { stateFile } from './memory.ts';
import { resetChecks, runChecks } from './monitor.ts';
import { parseNodeMap } from './node-names.ts';
import { type KubernetesContext, PARAMETERS, splitPaths } from './parameters.ts';

export const agent = defineAgent({
  name: 'kubernetes',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'Releases the Kubernetes Pods of a fenced node',
  longdesc:
    'Kubernetes cannot know that a node is off, so it waits minutes to replace its Pods, and never replaces those of a StatefulSet. This agent gives a fenced node the out-of-service taint, and lifts the taint when the kubelet returns. The monitor does all the work, so configure one with a short interval. Problems of Kubernetes are reported as warnings.',
  parameters: PARAMETERS,
  actions: {
    start: { timeout: '20s', run: start },
    stop: { timeout: '20s', ignoresInvalidParameters: true, run: stop },
    monitor: { timeout: '20s', interval: '2s', run: monitor },
    'reload-agent': { timeout: '20s', run: start },
    'validate-all': { timeout: '5s', run: validate },
  },
});

function validate({ parameters }: KubernetesContext): Outcome {
  const { api_url: url } = parameters;
  if (url !== undefined && !isHttpsUrl(url))
    return failed(
      `api_url "${url}" is not a URL such as https://127.0.0.1:6443`,
      OCF.notConfigured,
    );
  for (const name of ['shared_files', 'certificates'] as const) {
    const path = splitPaths(parameters[name]).find((each) => !each.startsWith('/'));
    if (path !== undefined)
      return failed(`${name} contains "${path}"; use absolute paths`, OCF.notConfigured);
  }
  const map = parseNodeMap(parameters.node_map);
  return map.ok ? success : failed(map.fault, OCF.notConfigured);
}

async function start(context: KubernetesContext): Promise<Outcome> {
  const validity = validate(context);
  if (validity.code !== OCF.ok) return validity;
  await resetChecks(context);
  await context.files.write(stateFile(context, 'started'), '');
  return success;
}

async function monitor(context: KubernetesContext): Promise<Outcome> {
  if ((await context.files.read(stateFile(context, 'started'))) === undefined) return notRunning();
  return context.isProbe ? success : withWarnings(success, await runChecks(context));
}

/** A failed stop gets the node fenced, so this never calls the API, and tolerates a leftover attribute. */
async function stop(context: KubernetesContext): Promise<Outcome> {
  const { attributes, files, parameters } = context;
  await files.remove(stateFile(context, 'started'));
  try {
    if (parameters.api_url !== undefined) await attributes.remove(scoreAttribute(context));
    if (parameters.shared_files !== '')
      await attributes.remove(digestAttribute(context), { isPrivate: true });
  } catch (cause) {
    context.log('warning', errorMessage(cause));
  }
  return success;
}
