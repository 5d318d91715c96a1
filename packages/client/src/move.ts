/** Moves resources with the implementation of `crm_resource`, which needs only methods that released daemons have. */
import { fail, ok, type Result, wallClockNow } from '@holdfast/base';
import { firstChild, readCibElement } from '@holdfast/cib';
import {
  type Client,
  isMethodName,
  type MethodName,
  type Methods,
  type RpcFault,
} from '@holdfast/ipc';
import { CRM_EXIT, runTool, type ToolRequest } from '@holdfast/pacemaker-tools';
import { queryCib } from './cib.ts';

type Response = Result<unknown, RpcFault>;

export type MoveOptions = {
  readonly resource: string;
  readonly node: string;
  /** The name that the configuration history shows for the change. */
  readonly user: string;
  /** Moves only the promoted role of a promotable clone. */
  readonly promoted?: boolean;
};

/**
 * Adds a constraint that keeps the resource on the node until `clearMoves`, and returns without waiting for the move.
 */
export function moveResource(
  client: Client,
  { resource, node, user, promoted = false }: MoveOptions,
): Promise<Result<void, RpcFault>> {
  const role = promoted ? ['--promoted'] : [];
  return runCrmResource(client, user, [
    '--move',
    `--resource=${resource}`,
    `--node=${node}`,
    ...role,
  ]);
}

/** Removes the constraints that moves and bans have created for the resource. */
export function clearMoves(
  client: Client,
  { resource, user }: Pick<MoveOptions, 'resource' | 'user'>,
): Promise<Result<void, RpcFault>> {
  return runCrmResource(client, user, ['--clear', `--resource=${resource}`]);
}

async function runCrmResource(
  client: Client,
  user: string,
  words: readonly string[],
  snapshot?: Response,
): Promise<Result<void, RpcFault>> {
  const status = await client.call('cluster.status', {});
  if (!status.ok) return status;
  const { node: name, nodeId: id, version } = status.value;
  const steps = runTool({
    program: 'crm_resource',
    words,
    user,
    version,
    environment: {},
    node: { name, id },
    host: name,
    nowMs: wallClockNow(),
  });
  let response: Response = status;
  let firstRead: Response | undefined;
  let step = steps.next();
  while (step.done !== true) {
    const isFirstRead = step.value.name === 'cib.read' && firstRead === undefined;
    response = (isFirstRead ? snapshot : undefined) ?? (await serve(client, step.value));
    if (isFirstRead) firstRead = response;
    step = steps.next(response);
  }
  const { code, stderr } = step.value;
  if (!response.ok) return response;
  if (code === CRM_EXIT.ok) return ok(undefined);
  // The resource is already on the node, but an earlier move may be about to take it away. The second run must
  // see the same placement, because --force would ban any other node on which it found the resource.
  if (code === CRM_EXIT.exists && snapshot === undefined)
    return runCrmResource(client, user, [...words, '--force'], firstRead);
  const [message = ''] = stderr.replace(/^crm_resource: /, '').split('\n');
  return fail({ code: 'invalid', message });
}

async function serve(client: Client, { name, params }: ToolRequest): Promise<Response> {
  if (isMethodName(name)) return client.call(name, params as Methods[MethodName]['params']);
  if (name !== 'cib.read') throw new Error(`unexpected request ${name}`);
  const queried = await queryCib(client);
  if (!queried.ok) return queried;
  const { cib, root } = readCibElement(queried.value);
  return ok({ cib, root, configuration: firstChild(root, 'configuration') });
}
