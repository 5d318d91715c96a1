/** Serves one caller on the tool socket: receives its call, and sends it requests while the call runs. */
import type { Socket } from 'node:net';
import {
  fail,
  newToolSocketFraming,
  ok,
  type Result,
  splitToolSocketMessages,
  type ToolSocketMessage,
  toolSocketMessage,
} from '@holdfast/base';

export type ToolSocketCall = {
  readonly program: string;
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly uid: number;
};

export type ToolSocketAnswer = {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** If set, the client runs the call in its own process instead. */
  readonly isLocal?: true;
  readonly repeat?: {
    readonly everyMs: number;
    readonly isDaemon: boolean;
    readonly pidFile: string | undefined;
  };
};

/**
 * A connected caller. The caller opens files itself, with its own permissions, and errors are returned as operating
 * system messages.
 */
export type ToolSocketClient = {
  readonly call: ToolSocketCall;
  /** Aborted when the caller disconnects. */
  readonly gone: AbortSignal;
  readonly readFile: (path: string) => Promise<Result<Uint8Array, string>>;
  readonly writeFile: (
    path: string,
    content: string | Uint8Array,
    /** If set, only the owner may read the file, and its directory is created if missing. */
    isSecret?: boolean,
  ) => Promise<Result<undefined, string>>;
  /** Removes a file. A missing file is not an error. */
  readonly removeFile: (path: string) => Promise<Result<undefined, string>>;
  readonly readInput: () => Promise<Uint8Array>;
};

type Reply = Result<Uint8Array, string>;

/** Maximum number of arguments and environment variables in one call, close to the kernel's own limit for a program. */
const FIELDS_MAX = 4096;

/** Reads a call from the socket, and invokes `onCall` once when it is complete. */
export function serveToolSocketClient(
  socket: Socket,
  onCall: (client: ToolSocketClient) => void,
): void {
  const framing = newToolSocketFraming();
  const gone = new AbortController();
  const fields: ToolSocketMessage[] = [];
  let isCalled = false;
  let settle: ((reply: Reply) => void) | undefined;
  const ask = (kind: string, content: string | Uint8Array): Promise<Reply> =>
    new Promise((resolve) => {
      if (gone.signal.aborted) resolve(GONE);
      settle = resolve;
      socket.write(toolSocketMessage(kind, content));
    });
  const take = (message: ToolSocketMessage): boolean => {
    if (isCalled) {
      settle?.(message.kind === 'D' ? ok(message.bytes) : fail(message.bytes.toString()));
      settle = undefined;
      return true;
    }
    if (message.kind !== 'G') return fields.push(message) <= FIELDS_MAX;
    isCalled = true;
    onCall({ call: readCall(fields), gone: gone.signal, ...requestsOf(ask) });
    return true;
  };
  socket.on('data', (chunk: Buffer) => {
    const messages = splitToolSocketMessages(framing, chunk);
    if (!messages.ok || !messages.value.every(take)) socket.destroy();
  });
  socket.on('error', () => undefined);
  socket.on('close', () => {
    gone.abort();
    settle?.(GONE);
  });
}

const GONE: Reply = fail('the caller has disconnected');

function requestsOf(
  ask: (kind: string, content: string | Uint8Array) => Promise<Reply>,
): Pick<ToolSocketClient, 'readFile' | 'writeFile' | 'removeFile' | 'readInput'> {
  const done = (reply: Reply): Result<undefined, string> => (reply.ok ? ok(undefined) : reply);
  return {
    readFile: (path) => ask('R', path),
    writeFile: async (path, content, isSecret = false) => {
      const bytes = typeof content === 'string' ? Buffer.from(content) : content;
      return done(
        await ask(isSecret ? 'S' : 'W', Buffer.concat([Buffer.from(`${path}\0`), bytes])),
      );
    },
    removeFile: async (path) => done(await ask('U', path)),
    readInput: async () => {
      const reply = await ask('I', '');
      return reply.ok ? reply.value : Buffer.alloc(0);
    },
  };
}

function readCall(fields: readonly ToolSocketMessage[]): ToolSocketCall {
  const texts = (wanted: string): readonly string[] =>
    fields.filter(({ kind }) => kind === wanted).map(({ bytes }) => bytes.toString());
  const variables = texts('E').map((text) => {
    const at = text.indexOf('=');
    return [text.slice(0, at), text.slice(at + 1)] as const;
  });
  return {
    program: texts('P')[0] ?? '',
    words: texts('A'),
    environment: Object.fromEntries(variables),
    uid: Number(texts('U')[0]),
  };
}

/** Encodes the caller's output and exit code as one packet. */
export function writeToolSocketAnswer(answer: ToolSocketAnswer): Buffer {
  const { code, stdout, stderr, repeat } = answer;
  const parts: Buffer[] = answer.isLocal ? [toolSocketMessage('l', String(code))] : [];
  if (stdout !== '') parts.push(toolSocketMessage('O', stdout));
  if (stderr !== '') parts.push(toolSocketMessage('E', stderr));
  if (repeat !== undefined) {
    const { everyMs, isDaemon, pidFile = '' } = repeat;
    parts.push(toolSocketMessage('L', [everyMs / 1000, isDaemon ? 'd' : '', pidFile].join('\0')));
  }
  parts.push(toolSocketMessage('X', String(code)));
  return Buffer.concat(parts);
}
