/**
 * Tells a hung server from a busy one. A query on the persistent connection does not show that the postmaster still
 * accepts connections, so that is tested separately.
 *
 * A full backlog refuses or delays a connection both if the postmaster is frozen and if more clients arrive than it can
 * serve. Only a working postmaster creates processes, so it counts as hung when it has neither responded nor created
 * one for `RESPONSE_MS`.
 */
import { createConnection } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { unknownStateWarning } from '@holdfast/agent';
import { hasErrorCode, isOwnLimitError } from '@holdfast/base';
import type { PostgresWorld } from '../world.ts';
import { readPostgresFacts } from './facts.ts';
import { type PostgresProcess, RESPONSE_MS } from './query.ts';

/** In the state `growing`, processes are created but none exits, which also happens if they are all blocked. */
type PostmasterState = 'responsive' | 'overloaded' | 'growing' | 'hung';

/** A request for TLS, which the server answers with one byte. It needs neither a login nor a free connection slot. */
const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');
const RETRY_MS = 50;
const SAMPLE_MS = 250;

type Facts = Awaited<ReturnType<typeof readPostgresFacts>>;

/** Warns if the server is not known to be either hung or healthy. */
export async function examinePostgresServer(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<{ readonly facts: Facts; readonly isHung: boolean }> {
  const [postmaster, first] = await Promise.all([
    examinePostmaster(world, server),
    readPostgresFacts(world, server),
  ]);
  const isResponsive = postmaster === 'responsive';
  const facts = isResponsive && hasTimedOut(first) ? await readPostgresFacts(world, server) : first;
  // A new session of the agent waits in the same backlog as the clients of an overloaded server.
  const isHung = postmaster === 'hung' || (postmaster !== 'overloaded' && hasTimedOut(facts));
  if (!isHung && !(isResponsive && facts.ok)) {
    const { code, message } = unknownStateWarning(
      isResponsive
        ? 'the server accepts connections, but no query was run'
        : 'the server is working, but did not reach a new connection in time',
    );
    world.warn(code, message);
  }
  return { facts, isHung };
}

function hasTimedOut(facts: Facts): boolean {
  return !facts.ok && facts.fault.kind === 'timeout';
}

async function examinePostmaster(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<PostmasterState> {
  const done = new AbortController();
  const limited = { ...world, signal: AbortSignal.any([world.signal, done.signal]) };
  try {
    return await Promise.race([requestResponse(limited, server), watchProgress(limited, server)]);
  } finally {
    done.abort();
  }
}

async function requestResponse(
  { signal }: PostgresWorld,
  { host, port }: PostgresProcess,
): Promise<PostmasterState> {
  const where = host.startsWith('/')
    ? { path: `${host}/.s.PGSQL.${port}` }
    : { host, port: Number(port) };
  for (;;) {
    const socket = createConnection({ ...where, signal });
    const result = await new Promise<unknown>((resolve) => {
      socket.on('data', resolve).on('error', resolve).on('close', resolve).write(SSL_REQUEST);
    });
    socket.destroy();
    if (Buffer.isBuffer(result)) return 'responsive';
    if (isOwnLimitError(result)) throw result;
    if (!hasErrorCode(result, 'EAGAIN')) return 'hung';
    await sleep(RETRY_MS, undefined, { signal });
  }
}

async function watchProgress(
  { system, signal, monotonicNow }: PostgresWorld,
  { pid }: PostgresProcess,
): Promise<PostmasterState> {
  const readChildren = (): ReadonlySet<string> =>
    new Set(system?.read(`/proc/${pid}/task/${pid}/children`)?.match(/\d+/g));
  const from = monotonicNow();
  let progressAt = from;
  let known = readChildren();
  let hasExit = false;
  while (monotonicNow() - progressAt < RESPONSE_MS) {
    await sleep(SAMPLE_MS, undefined, { signal });
    const children = readChildren();
    const kept = [...known].filter((child) => children.has(child)).length;
    if (children.size > kept) progressAt = monotonicNow();
    hasExit ||= known.size > kept;
    if (progressAt - from >= RESPONSE_MS) return hasExit ? 'overloaded' : 'growing';
    known = children;
  }
  return 'hung';
}
