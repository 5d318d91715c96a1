/**
 * Sends a plugin's calls to crm_attribute, cibadmin and similar commands directly to the daemon's tool socket. The
 * executables merely forward their arguments to that socket, and starting one takes longer than the call itself.
 * Whatever needs more than arguments and output is left to them.
 */
import { createConnection } from 'node:net';
import type { AgentContext, Ran, RunOptions } from '@holdfast/agent';
import {
  newToolSocketFraming,
  splitToolSocketMessages,
  timerDelayMs,
  toolSocketMessage as frame,
} from '@holdfast/base';

type Environment = Readonly<Record<string, string | undefined>>;

const PROGRAMS: ReadonlySet<string> = new Set([
  'crm_attribute',
  'attrd_updater',
  'cibadmin',
  'corosync-cmapctl',
  'stonith_admin',
]);
/** The variables that libexec/tool-client sends. */
const SENT = /^(CIB_|OCF_RESOURCE_INSTANCE$|OCF_RESKEY_(CRM_meta_|crm_feature_set$))/;

/** `env` is the environment that the context gives to commands. */
export function withDirectTools(context: AgentContext, env: Environment): AgentContext {
  // If Holdfast has no command directory, the commands in PATH belong to another cluster manager.
  if (env['HA_SBIN_DIR'] === undefined) return context;
  return {
    ...context,
    run: async (command, options = {}) => {
      const isDirect = PROGRAMS.has(command[0] ?? '') && options.env === undefined;
      const ran = isDirect ? await callTool(command, env, options, context.signal) : undefined;
      return ran ?? context.run(command, options);
    },
  };
}

function request([program = '', ...words]: readonly string[], env: Environment): Buffer {
  const variables = Object.entries(env).filter(([name]) => SENT.test(name));
  return Buffer.concat([
    ...[frame('P', program), frame('U', String(process.geteuid?.() ?? 0)), frame('V', '1')],
    ...variables.map(([name, value = '']) => frame('E', `${name}=${value}`)),
    ...words.map((word) => frame('A', word)),
    frame('G', ''),
  ]);
}

/**
 * Calls a tool through the socket. Returns undefined if the executable must be run instead because the socket is
 * inaccessible or the call needs a file or must run in the caller's process.
 */
function callTool(
  command: readonly string[],
  env: Environment,
  { timeoutMs }: RunOptions,
  signal: AbortSignal | undefined,
): Promise<Ran | undefined> {
  const [program = ''] = command;
  return new Promise((resolve) => {
    const socket = createConnection(`${env['HOLDFAST_ROOT'] ?? ''}/run/holdfast/tools.sock`);
    const output = { O: [] as Buffer[], E: [] as Buffer[] };
    const framing = newToolSocketFraming();
    let isConnected = false;
    const end = (ran: Ran | undefined): void => {
      resolve(ran);
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
      socket.destroy();
    };
    const result = (code: number | undefined, failure?: string): Ran => {
      const [stdout, stderr] = [Buffer.concat(output.O), Buffer.concat(output.E)];
      return { code, failure, stdout: stdout.toString(), stderr: stderr.toString() };
    };
    const fail = (problem: string) => (): void => {
      end(result(undefined, `${program} ${problem}`));
    };
    const cancel = fail('was canceled along with its operation');
    const onTimeout = fail(`did not finish within ${timeoutMs ?? 0} ms`);
    const timer =
      timeoutMs === undefined ? undefined : setTimeout(onTimeout, timerDelayMs(timeoutMs));
    signal?.addEventListener('abort', cancel);
    socket.on('connect', () => {
      isConnected = true;
      socket.write(request(command, env));
    });
    socket.on('data', (chunk: Buffer) => {
      const messages = splitToolSocketMessages(framing, chunk);
      if (!messages.ok) socket.destroy();
      for (const { kind, bytes } of messages.ok ? messages.value : []) {
        if (kind === 'O' || kind === 'E') output[kind].push(bytes);
        else if (kind === 'X') end(result(Number(bytes.toString())));
        else if (/[A-Zl]/.test(kind)) end(undefined);
      }
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      end(isConnected ? result(undefined, `${program} got no response from holdfastd`) : undefined);
    });
  });
}
