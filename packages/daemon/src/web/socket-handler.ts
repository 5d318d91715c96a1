/**
 * Serves the socket of the web process. That process parses input from the network and is not trusted: it has the
 * rights of the sessions that it presents, and without one only those that metrics need.
 */
import { fail, ok, type Result } from '@holdfast/base';
import {
  type Caller,
  checkParams,
  type Handler,
  isMethodName,
  type MethodName,
  type Methods,
  READING_METHODS,
  type RpcFault,
} from '@holdfast/ipc';
import { isRestrictedCaller } from '../api/access/access.ts';
import type { CheckedSession, WebLogins } from './logins.ts';

export type WebSocketParts = {
  readonly api: Handler;
  readonly logins: WebLogins;
  readonly hasMetrics: () => boolean;
  /** Returns an error message if the configuration is no longer at version `base`. */
  readonly staleBase: (base: string) => string | undefined;
};

/** The methods that metrics and health checks can call without a session. */
const METRICS_METHODS: ReadonlySet<MethodName> = new Set<MethodName>([
  'cib.query',
  'cluster.findings',
  'cluster.readiness',
  'cluster.status',
  'fence.history',
  'fence.status',
  'node.devices',
  'node.serving',
  'node.statistics',
  'quorum.device',
]);

/** The changes that a session can make. Fencing, votes and secrets remain in the shell. */
const WRITING_METHODS: ReadonlySet<MethodName> = new Set<MethodName>([
  'cib.change',
  'node.attribute',
  'resource.cleanup',
]);

const NO_SESSION: RpcFault = {
  code: 'forbidden',
  message: 'The session has ended or the link has expired; run crm web login for a new link.',
};

type Outcome = Result<unknown, RpcFault>;

export function webSocketHandler(parts: WebSocketParts): Handler {
  const { api, logins } = parts;
  const answers: {
    readonly [Name in MethodName]?: (params: Methods[Name]['params']) => Outcome | Promise<Outcome>;
  } = {
    'cluster.watch': (params) => api('cluster.watch', params, { readOnly: false }),
    'session.open': ({ token }) => {
      const opened = logins.open(token);
      return opened === undefined ? fail(NO_SESSION) : ok(opened);
    },
    'session.check': ({ secret, isActivity }) => {
      const checked = logins.check(secret, isActivity);
      return checked === undefined ? fail(NO_SESSION) : ok({ session: checked.record });
    },
    'session.close': ({ secret }) => {
      logins.close(secret);
      return ok({ outcome: 'closed' });
    },
    'session.call': async (params) => {
      const result = await callInSession(parts, params);
      return result.ok ? ok({ result: result.value }) : result;
    },
  };
  return async (method, params) =>
    ((await answers[method]?.(params)) ?? refuse(`${method} requires a session`)) as never;
}

function refuse(reason: string): Result<never, RpcFault> {
  return fail({ code: 'forbidden', message: `Permission denied: ${reason}.` });
}

async function callInSession(
  { api, logins, hasMetrics, staleBase }: WebSocketParts,
  { secret, method, params, base }: Methods['session.call']['params'],
): Promise<Outcome> {
  if (!isMethodName(method))
    return fail({ code: 'unknown-method', message: `There is no method ${method}.` });
  const checked = checkParams(method, params);
  if (!checked.ok)
    return fail({
      code: 'invalid',
      message: `Invalid parameters for ${method}: ${checked.fault}.`,
    });
  if (secret === undefined)
    return hasMetrics() && METRICS_METHODS.has(method)
      ? api(method, checked.value, { readOnly: true, web: 'metrics' })
      : refuse(`${method} requires a session`);
  const session = logins.check(secret, false);
  if (session === undefined) return fail(NO_SESSION);
  const caller = sessionCaller(session, method, checked.value);
  if (!caller.ok) return caller;
  const stale = base === undefined ? undefined : staleBase(base);
  if (stale !== undefined) return fail({ code: 'stale', message: stale });
  const named = 'user' in checked.value ? { user: session.record.name } : {};
  return api(method, { ...checked.value, ...named }, caller.value);
}

/** Returns the identity with which a session calls a method. */
function sessionCaller(
  { caller, record }: CheckedSession,
  method: MethodName,
  params: object,
): Result<Caller, RpcFault> {
  // A session must not create further sessions. `isRead` acknowledges a warning, which is a change.
  const isReading =
    READING_METHODS.has(method) &&
    !method.startsWith('web.') &&
    !('isRead' in params && params.isRead === true);
  if (isReading)
    return ok(
      isRestrictedCaller(caller) ? { ...caller, web: 'user' } : { readOnly: true, web: 'root' },
    );
  if (!WRITING_METHODS.has(method)) return refuse(`${method} is available only in the shell`);
  return record.canWrite
    ? ok(caller)
    : refuse('this session is read-only; run crm web login --write');
}
