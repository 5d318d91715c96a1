/** The driver that runs one IPMI session over one UDP socket. */
import { randomBytes } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { errorMessage, fail, monotonicNow, ok, type Result, timerDelayMs } from '@holdfast/base';
import type { IpmiFault } from './fault.ts';
import type { IpmiLogin } from './login.ts';
import type { IpmiCommand } from './message.ts';
import { sessionDeadline, makeIpmiSession, stepIpmiSession } from './session.ts';
import type { SessionEffect, SessionInput, SessionState } from './session-state.ts';

export type BmcAddress = {
  /** An IP address or host name. */
  readonly host: string;
  readonly port: number;
};

type Answer = Result<Uint8Array, IpmiFault>;

const SEED_BYTES = 32;

/**
 * Opens a session, passes it to `work`, and closes it regardless of the outcome. Rejects only if `work` does.
 *
 * After `signal` is aborted, no command of `work` is sent or retransmitted. A login in progress is still completed,
 * because a half-open session cannot be closed and would occupy the BMC until it expires.
 */
export async function withIpmiSession<Value>(
  address: BmcAddress,
  login: IpmiLogin,
  work: (session: IpmiSession) => Promise<Result<Value, IpmiFault>>,
  signal?: AbortSignal,
): Promise<Result<Value, IpmiFault>> {
  const opened = await openIpmiSession(address, login);
  if (!opened.ok) return opened;
  try {
    return await opened.value.run(work, signal);
  } finally {
    await opened.value.close();
  }
}

/** Logs in. The caller must close the session. */
export async function openIpmiSession(
  address: BmcAddress,
  login: IpmiLogin,
): Promise<Result<IpmiSession, IpmiFault>> {
  const connected = await connect(address);
  if (!connected.ok) return connected;
  const session = new IpmiSession(connected.value, login);
  const opened = await session.open();
  if (opened.ok) return ok(session);
  await session.close();
  return opened;
}

/** An IPMI session. Owns its socket until `close` is called. */
export class IpmiSession {
  readonly #socket: Socket;
  readonly #state: SessionState;
  readonly #asks = new Map<number, (answer: Answer) => void>();
  /** The cipher suite that the BMC has accepted. */
  suite: number | undefined;
  #asked = 0;
  #isCanceled = false;
  #timer: NodeJS.Timeout | undefined;
  #onOpened: (opened: Result<void, IpmiFault>) => void = () => undefined;
  #onEnded: () => void = () => undefined;

  constructor(socket: Socket, login: IpmiLogin) {
    // An idle session does not keep the process alive. A pending request does, through its timer.
    this.#socket = socket.unref();
    this.#state = makeIpmiSession(login, randomBytes(SEED_BYTES));
    socket.on('message', (bytes) => {
      this.#take({ kind: 'datagram', bytes });
    });
    socket.on('error', (cause) => {
      this.#take({ kind: 'trouble', cause: cause.message });
    });
  }

  open(): Promise<Result<void, IpmiFault>> {
    return new Promise((resolve) => {
      this.#onOpened = resolve;
      this.#take({ kind: 'open' });
    });
  }

  /** Sends a command. Set `isRepeatable` only if the command is idempotent. */
  ask(command: IpmiCommand, isRepeatable: boolean): Promise<Answer> {
    if (this.#isCanceled) return Promise.resolve(fail({ kind: 'canceled' }));
    return new Promise((resolve) => {
      this.#asked += 1;
      this.#asks.set(this.#asked, resolve);
      this.#take({ kind: 'ask', ask: { number: this.#asked, command, isRepeatable } });
    });
  }

  /** Calls `work`, and cancels the session if `signal` is aborted before it has finished. */
  async run<Value>(
    work: (session: IpmiSession) => Promise<Value>,
    signal?: AbortSignal,
  ): Promise<Value> {
    const cancel = (): void => {
      this.cancel();
    };
    if (signal?.aborted === true) cancel();
    signal?.addEventListener('abort', cancel);
    try {
      return await work(this);
    } finally {
      signal?.removeEventListener('abort', cancel);
    }
  }

  /** Fails all current and future commands. */
  cancel(): void {
    this.#isCanceled = true;
    this.#take({ kind: 'cancel' });
  }

  async close(): Promise<void> {
    if (this.#state.phase.kind !== 'over') {
      await new Promise<void>((resolve) => {
        this.#onEnded = resolve;
        this.#take({ kind: 'leave' });
      });
    }
    clearTimeout(this.#timer);
    this.#socket.close();
  }

  #take(input: SessionInput): void {
    const now = monotonicNow();
    for (const effect of stepIpmiSession(this.#state, input, now)) this.#do(effect);
    clearTimeout(this.#timer);
    const at = sessionDeadline(this.#state);
    if (at === undefined) return;
    // A timer may fire a fraction of a millisecond early.
    const waitMs = Math.max(0, Math.ceil(at - monotonicNow()));
    this.#timer = setTimeout(() => {
      this.#take({ kind: 'tick' });
    }, timerDelayMs(waitMs));
  }

  #do(effect: SessionEffect): void {
    switch (effect.kind) {
      case 'send':
        this.#socket.send(effect.bytes, (cause) => {
          if (cause !== null) this.#take({ kind: 'trouble', cause: cause.message });
        });
        return;
      case 'opened':
        this.suite = effect.suite;
        this.#onOpened(ok(undefined));
        return;
      case 'answered':
        this.#resolve(effect.ask, ok(effect.data));
        return;
      case 'failed':
        this.#resolve(effect.ask, fail(effect.fault));
        return;
      case 'ended':
        if (effect.fault !== undefined) this.#onOpened(fail(effect.fault));
        this.#onEnded();
    }
  }

  #resolve(ask: number, answer: Answer): void {
    this.#asks.get(ask)?.(answer);
    this.#asks.delete(ask);
  }
}

/** Returns a connected UDP socket, which receives only the BMC's datagrams and the related network errors. */
async function connect({ host, port }: BmcAddress): Promise<Result<Socket, IpmiFault>> {
  let found;
  try {
    found = await lookup(host);
  } catch (cause) {
    return unreachable(cause);
  }
  const socket = createSocket(found.family === 6 ? 'udp6' : 'udp4');
  return new Promise((resolve) => {
    const onFailure = (cause: unknown): void => {
      socket.close();
      resolve(unreachable(cause));
    };
    socket.once('error', onFailure);
    socket.connect(port, found.address, () => {
      socket.off('error', onFailure);
      resolve(ok(socket));
    });
  });
}

function unreachable(cause: unknown): Result<never, IpmiFault> {
  return fail({
    kind: 'unreachable',
    cause: errorMessage(cause),
  });
}
