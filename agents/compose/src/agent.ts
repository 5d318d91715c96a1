/** Resource agent for a Compose project that runs on one node at a time. */
import { type Context, defineAgent, operationBudgetMs } from '@holdfast/agent';
import { readComposeSettings } from '@holdfast/compose';
import { monitorProject } from './monitor.ts';
import type { Operation } from './operation.ts';
import { preflightProject, validateProject } from './preflight.ts';
import { startProject } from './start.ts';
import { stopProject } from './stop.ts';

/** Applies if the caller has given no timeout. */
const DEFAULT_BUDGET_MS = 120_000;

const PARAMETERS = {
  file: {
    type: 'string',
    required: true,
    pattern: '^/[^,]+(, */[^,]+)*$',
    shortdesc: 'Compose files',
    longdesc:
      'Absolute paths, separated by commas. compose.override.yaml is used only if it is listed. Each node needs its own copy, outside the replicated volume.',
  },
  project: {
    type: 'string',
    required: true,
    unique: true,
    pattern: '^[a-z0-9][a-z0-9_-]*$',
    shortdesc: 'Project name',
    longdesc: 'The agent stops and replaces all containers of the Compose project with this name.',
  },
  engine: {
    type: 'string',
    default: 'docker',
    values: ['docker', 'podman'],
    shortdesc: 'Container engine',
    longdesc: 'Podman requires podman.socket, and Docker Compose as its provider.',
  },
  volume_directory: {
    type: 'string',
    pattern: '^/',
    shortdesc: 'Directory for the data, on replicated storage',
    longdesc:
      'Holds the volumes, and the writable directories that are mounted from within the project directory. It must not be on the root filesystem.',
  },
  shared_directory: {
    type: 'string',
    pattern: '^/',
    shortdesc: 'Replicated directory that contains volume_directory',
    longdesc:
      'Set this if the project shares a volume with other resources. Bind mounts below this directory count as replicated.',
  },
  local: {
    type: 'string',
    shortdesc: 'Writable storage that is not replicated',
    longdesc:
      'Volume keys, host paths, or SERVICE:/TARGET for anonymous volumes, separated by commas. Their contents do not move to the other node.',
  },
  hostnames: {
    type: 'string',
    pattern: '^[\\w.-]+=[\\w.-]+(, *[\\w.-]+=[\\w.-]+)*$',
    shortdesc: 'Host names of the containers',
    longdesc:
      'SERVICE=NAME, separated by commas. The default is derived from the names of the project and the service. hostname in the Compose file takes precedence.',
  },
  stop_timeout: {
    type: 'duration',
    shortdesc: 'How long each container may take to exit before it is killed',
    longdesc:
      "The default is the service's stop_grace_period. The wait is shortened if the stop operation would time out first.",
  },
} as const;

export const agent = defineAgent({
  name: 'compose',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'Runs a Compose project',
  longdesc:
    'Runs a Compose project with Docker or Podman, and keeps its volumes on replicated storage. A start creates new containers, and never pulls or builds an image. The monitor, not the engine, restarts a container as its restart policy specifies. A failing container causes only a warning, unless the project cannot run on this node. A stop succeeds only when no process remains, and works without the engine.',
  parameters: PARAMETERS,
  actions: {
    start: { timeout: '300s', run: (context) => startProject(operationOf(context)) },
    stop: {
      timeout: '120s',
      ignoresInvalidParameters: true,
      run: (context) => stopProject(operationOf(context)),
    },
    monitor: {
      timeout: '40s',
      interval: '10s',
      run: (context) => monitorProject(operationOf(context)),
    },
    preflight: { timeout: '10s', run: (context) => preflightProject(operationOf(context)) },
    'validate-all': { timeout: '30s', run: (context) => validateProject(operationOf(context)) },
  },
});

function operationOf(context: Context<typeof PARAMETERS>): Operation {
  const { stop_timeout: graceMs, ...parameters } = context.parameters;
  const { system } = context;
  if (system === undefined) throw new Error('the agent context has no access to /proc');
  const budgetMs = operationBudgetMs(context);
  const deadline =
    context.monotonicNow() + (Number.isFinite(budgetMs) ? budgetMs : DEFAULT_BUDGET_MS);
  return {
    context,
    system,
    graceMs,
    settings: readComposeSettings(parameters),
    remainingMs: () => deadline - context.monotonicNow(),
  };
}
