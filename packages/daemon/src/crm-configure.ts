/** Serves `crm configure` requests from the shell's launcher. See `runCrmConfigure`. */
import { setImmediate as nextTurn, setTimeout as wait } from 'node:timers/promises';
import {
  fail,
  instantAfter,
  milliseconds,
  monotonicNow,
  ok,
  type Result,
  wallClockNow,
} from '@holdfast/base';
import { cibConfigurationElement, formatCibVersion } from '@holdfast/cib';
import { type CrmConfigureCaller, runCrmConfigure } from '@holdfast/crm';
import type {
  Caller,
  Client,
  Handler,
  MethodName,
  RpcFault,
  ToolSocketAnswer,
  ToolSocketClient,
} from '@holdfast/ipc';
import { readNodeMachine } from '@holdfast/node';
import { isRestrictedCaller } from './api-access.ts';
import type { EditedConfiguration } from './api-changes.ts';
import { changeApiConfiguration } from './api-commits.ts';
import { verifyChange } from './check-changes.ts';
import { composeDaemonCib } from './cib-document.ts';
import type { NodeDriver } from './node-driver.ts';
import type { RequestChecker } from './request-checks.ts';

/** The program name that the launcher sends. */
export const CRM_CONFIGURE_PROGRAM = 'crm-configure';

/**
 * Tells the launcher that nothing was done and that it must start the shell. The code must match libexec/tool-client.
 */
const IN_SHELL: ToolSocketAnswer = { code: 93, stdout: '', stderr: '' };

const ANSWER_MS_MAX = 30_000;
/** Time slice after which processing a large file yields to the daemon's other work. */
const TURN = milliseconds(5);

type ConfigureParts = {
  readonly world: NodeDriver;
  readonly api: Handler;
  readonly checkers: { readonly full: RequestChecker };
};

export async function answerCrmConfigure(
  { world, api, checkers }: ConfigureParts,
  client: ToolSocketClient,
  caller: Caller,
): Promise<ToolSocketAnswer> {
  const { uid, words, environment } = client.call;
  const readNow = () => {
    const reading = readNodeMachine(world.parts.node);
    return { world, reading, access: { kind: 'full' } as const, checkInThread: checkers.full };
  };
  // Other users may have only partial access, which the regular socket methods enforce.
  if (uid !== 0 || isRestrictedCaller(caller)) return IN_SHELL;
  const result = await runCrmConfigure(words, {
    user: 'root',
    root: environment['HOLDFAST_ROOT'] ?? '/',
    environment,
    client: clientOf(api, caller),
    store: {
      read: () => {
        const { reading } = readNow();
        const cib = composeDaemonCib(reading, false);
        return { cib, version: formatCibVersion(reading.cib.version) };
      },
      verify: (edited) => verifyChange(readNow(), configurationsOf(edited)),
      change: (edited, about) =>
        inTime('cib.change', changeApiConfiguration(readNow(), configurationsOf(edited), about)),
    },
    readBytes: async (path) =>
      path === '-' ? ok(await client.readInput()) : client.readFile(path),
    letOthersWork: turnTaker(),
    isGone: () => client.gone.aborted,
    now: wallClockNow,
  });
  return result ?? IN_SHELL;
}

function configurationsOf({ before, after }: EditedConfiguration): EditedConfiguration {
  return { before: cibConfigurationElement(before), after: cibConfigurationElement(after) };
}

/** Returns a client that calls the daemon's API in-process instead of over the socket. */
function clientOf(api: Handler, caller: Caller): Client {
  return {
    call: (method, params, limitMs) => inTime(method, api(method, params, caller), limitMs),
    isLost: () => false,
    close: () => undefined,
  };
}

/** Applies a timeout, so that a hung disk does not block the client. */
async function inTime<Value>(
  method: MethodName,
  work: Promise<Result<Value, RpcFault>>,
  limitMs = ANSWER_MS_MAX,
): Promise<Result<Value, RpcFault>> {
  const message = `The daemon did not respond to ${method} within ${limitMs / 1000} s.`;
  const ended = new AbortController();
  const late = wait(limitMs, fail({ code: 'timeout', message } as const), ended);
  try {
    return await Promise.race([work, late]);
  } finally {
    late.catch(() => undefined);
    ended.abort();
  }
}

function turnTaker(): CrmConfigureCaller['letOthersWork'] {
  let end = instantAfter(monotonicNow(), TURN);
  return async () => {
    if (monotonicNow() < end) return;
    await nextTurn();
    end = instantAfter(monotonicNow(), TURN);
  };
}
