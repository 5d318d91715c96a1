/** The socket methods for the files of services. Only root may call them. */
import { fail, ok, type Result } from '@holdfast/base';
import type { Caller, Methods, RpcFault } from '@holdfast/ipc';
import type { NodeDriver } from '../node/driver.ts';
import { findNode } from './diagnostics.ts';

type Parts = { readonly world: NodeDriver; readonly caller: Caller };
type Answer<Name extends keyof Methods> = Promise<Result<Methods[Name]['result'], RpcFault>>;

const LIST_MS_MAX = 60_000;
const CALL_MS_MAX = 20_000;
export const ONLY_ROOT: RpcFault = { code: 'forbidden', message: 'this command requires root' };

export async function apiResourceFiles(
  { world, caller }: Parts,
  params: Methods['resource.files']['params'],
): Answer<'resource.files'> {
  if (caller.isRoot !== true) return fail(ONLY_ROOT);
  const request = { method: 'resource.files', params } as const;
  const lists = await Promise.all(
    [...world.parts.node.controller.config.names.values()].map(async (node) => {
      const answer = await world.diagnostics.call(request, node, LIST_MS_MAX);
      return answer.ok
        ? answer.value
        : { files: [], gaps: [{ node, reason: answer.fault.message }] };
    }),
  );
  return ok({
    files: lists.flatMap(({ files }) => files),
    gaps: lists.flatMap(({ gaps }) => gaps),
  });
}

export async function apiNodeCommand(
  { world, caller }: Parts,
  params: Methods['node.command']['params'],
): Answer<'node.command'> {
  if (caller.isRoot !== true) return fail(ONLY_ROOT);
  const node = findNode(world, params.node);
  if (!node.ok) return node;
  const { sealing } = await world.parts.ring.status();
  if (sealing.cipher === 'off')
    return fail({
      code: 'unsupported',
      message: 'cluster traffic is not encrypted (secauth: off)',
    });
  const request = { method: 'node.command', params } as const;
  return await world.diagnostics.call(request, node.value, CALL_MS_MAX);
}
