/** A dummy resource agent for experiments, examples and tests. It only maintains a state file. */
import {
  type Context,
  defineAgent,
  failed,
  notRunning,
  OCF,
  type Outcome,
  success,
  resourceFileName,
} from '@holdfast/agent';
import type { Milliseconds } from '@holdfast/base';
import { hasErrorCode } from '@holdfast/base';

type Parameters = {
  readonly state: string | undefined;
  readonly delay: Milliseconds;
  readonly fail_start_on: string | undefined;
  readonly fail_stop_on: string | undefined;
  readonly fail_monitor_on: string | undefined;
};

type Asked = Pick<Context<object>, 'resource' | 'files' | 'sleep' | 'stateFolder' | 'meta'> & {
  readonly parameters: Parameters;
};

export const agent = defineAgent({
  name: 'dummy',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'Dummy resource',
  longdesc:
    'Keeps a state file while the resource is started, and does nothing else. Use it to see how the cluster handles a resource without putting a real service at risk.',
  parameters: {
    state: {
      type: 'string',
      unique: true,
      shortdesc: 'State file',
      longdesc:
        'The file that exists while the resource is started. Defaults to a file named after the resource in the runtime state directory.',
    },
    delay: {
      type: 'duration',
      default: '0',
      reloadable: true,
      shortdesc: 'Time that each action takes',
    },
    fail_start_on: {
      type: 'string',
      shortdesc: 'Nodes on which a start fails',
      longdesc:
        'Comma-separated node names, or * for all nodes. Use this to test how the cluster handles a failed start.',
    },
    fail_stop_on: {
      type: 'string',
      shortdesc: 'Nodes on which a stop fails',
      longdesc:
        'Comma-separated node names, or * for all nodes. A failed stop gets the node fenced.',
    },
    fail_monitor_on: {
      type: 'string',
      shortdesc: 'Nodes on which a recurring monitor fails',
      longdesc: 'Comma-separated node names, or * for all nodes. Probes are not affected.',
    },
  },
  actions: {
    start: { timeout: '20s', run: start },
    stop: { timeout: '20s', ignoresInvalidParameters: true, run: stop },
    monitor: { timeout: '20s', interval: '10s', run: monitor },
    'reload-agent': { timeout: '20s', run: () => success },
  },
});

async function start(context: Asked): Promise<Outcome> {
  const { files, parameters, sleep, resource } = context;
  await sleep(parameters.delay);
  if (isNamed(context, parameters.fail_start_on))
    return failed('this node is listed in fail_start_on');
  if ((await readState(context)) === 'foreign')
    return failed(
      `state=${stateFile(context)} is not a state file of ${resource}; choose another path`,
      OCF.notConfigured,
    );
  await files.write(stateFile(context), `${resource}\n`);
  return success;
}

async function stop(context: Asked): Promise<Outcome> {
  const { files, parameters, sleep } = context;
  await sleep(parameters.delay);
  if (isNamed(context, parameters.fail_stop_on))
    return failed('this node is listed in fail_stop_on');
  if ((await readState(context)) === 'started') await files.remove(stateFile(context));
  return success;
}

async function monitor(context: Asked): Promise<Outcome> {
  const { parameters, sleep, meta } = context;
  await sleep(parameters.delay);
  if ((await readState(context)) !== 'started') return notRunning();
  const isProbe = (meta['interval'] ?? '0') === '0';
  if (!isProbe && isNamed(context, parameters.fail_monitor_on)) {
    return failed('this node is listed in fail_monitor_on');
  }
  return success;
}

/**
 * A mistyped `state` can name any file. A valid state file contains the resource's name, or is empty if it was created
 * by hand.
 */
async function readState(context: Asked): Promise<'started' | 'stopped' | 'foreign'> {
  const { files, parameters, resource } = context;
  let text;
  try {
    text = await files.read(stateFile(context));
  } catch (cause) {
    if (hasErrorCode(cause, 'EISDIR')) return 'foreign';
    if (hasErrorCode(cause, 'ENOTDIR')) return 'stopped';
    throw cause;
  }
  if (text === undefined) return 'stopped';
  const withoutInstance = (name: string): string => name.trim().replace(/:\d+$/, '');
  const isOwn =
    parameters.state === undefined ||
    ['', withoutInstance(resource)].includes(withoutInstance(text));
  return isOwn ? 'started' : 'foreign';
}

function stateFile({ parameters, stateFolder, resource }: Asked): string {
  return (
    parameters.state ??
    `${stateFolder}/dummy-${resourceFileName(resource, 'dummy-.state.new')}.state`
  );
}

function isNamed({ meta }: Asked, nodes: string | undefined): boolean {
  const names = (nodes ?? '').split(',').map((each) => each.trim());
  return names.includes('*') || (meta['on_node'] !== undefined && names.includes(meta['on_node']));
}
