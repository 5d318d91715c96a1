/**
 * Runs a few `crm` commands for root on another member (`docs/internals/decisions/0041-service-files.md`), and the
 * programs with which the runner prepares a patch. The daemon only passes their input and output on, one piece for each
 * call, and opens no file itself.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { fail, ok, type Result } from '@holdfast/base';
import { installedCommand } from '@holdfast/base/installation';
import { type Methods, NODE_COMMAND_BYTES_MAX, type RpcFault } from '@holdfast/ipc';
import { spawnUnprotected } from '@holdfast/runners';

type Call = Methods['node.command']['params'];
type Piece = Methods['node.command']['result'];

const WINDOW = String.raw`--from [\d:.TZ+-]+ --to [\d:.TZ+-]+`;
/** This command answers one request after another. Each states its length, so the input stays open. */
const CONVERSATION = 'cluster files';
const PERMITTED = [
  '--json cluster health --local',
  CONVERSATION,
  `history list --raw ${WINDOW}`,
  String.raw`history show \d+ --raw`,
  `report --single-node ${WINDOW} -`,
].map((pattern) => new RegExp(`^${pattern}$`));

const COMMANDS_MAX = 4;
const ERRORS_LENGTH_MAX = 4096;
const POLL_MS = 5000;
/** After this time without a call, the client is gone. */
const IDLE_MS = 30_000;
/** A command that has lost its client may still finish its work. */
const RUN_MS_MAX = 10 * 60_000;
const REFUSAL = fail<RpcFault>({
  code: 'forbidden',
  message: 'the daemons do not run this command',
});
const NO_OUTPUT: Piece = { output: '', errors: '', code: null };

class RunningCommand {
  readonly idle: NodeJS.Timeout;
  /** The size of the latest request and its response. */
  bytes = 0;
  readonly #isConversation: boolean;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #output: Buffer[] = [];
  #errors = '';
  #isReading = false;
  #code: number | null = null;
  #wake: (() => void) | undefined;

  constructor([file = '', ...words]: readonly string[], onIdle: () => void) {
    this.#isConversation = words.slice(2).join(' ') === CONVERSATION;
    this.#child = spawnUnprotected(() => spawn(file, words, { cwd: '/', timeout: RUN_MS_MAX }));
    this.#child.on('error', ({ message }) => (this.#errors = message));
    this.#child.on('close', (code) => {
      this.#code = code ?? -1;
      this.#wake?.();
    });
    const { stdin, stdout, stderr } = this.#child;
    // The command may exit without reading its input.
    stdin.on('error', () => undefined);
    stdout.on('data', (chunk: Buffer) => {
      stdout.pause();
      for (let at = 0; at < chunk.length; at += NODE_COMMAND_BYTES_MAX.call)
        this.#output.push(chunk.subarray(at, at + NODE_COMMAND_BYTES_MAX.call));
      this.#wake?.();
    });
    stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#errors = (this.#errors + text).slice(0, ERRORS_LENGTH_MAX);
    });
    this.idle = setTimeout(onIdle, IDLE_MS).unref();
  }

  async write(input: Buffer): Promise<Piece> {
    this.bytes = (this.#isReading ? 0 : this.bytes) + input.length;
    this.#isReading = false;
    await new Promise((resolve) => this.#child.stdin.write(input, resolve));
    return NO_OUTPUT;
  }

  async read(): Promise<Piece> {
    this.#isReading = true;
    if (!this.#isConversation) this.#child.stdin.end();
    if (this.#output.length === 0 && this.#code === null) await this.#awaitOutput();
    const output = this.#output.shift();
    if (output === undefined) return { output: '', errors: this.#errors, code: this.#code };
    this.bytes += output.length;
    return { ...NO_OUTPUT, output: output.toString('base64') };
  }

  close(): void {
    clearTimeout(this.idle);
    for (const stream of this.#child.stdio) stream?.destroy();
  }

  #awaitOutput(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, POLL_MS).unref();
      this.#wake = (): void => {
        clearTimeout(timer);
        resolve();
      };
      this.#child.stdout.resume();
    });
  }
}

export class MemberCommands {
  readonly #root: string;
  readonly #running = new Map<string, RunningCommand>();

  constructor(root: string) {
    this.#root = root;
  }

  async serve({ id, words, program, input }: Call): Promise<Result<Piece, RpcFault>> {
    if (words !== undefined) return this.#startCrm(id, words);
    if (program !== undefined) return this.#root === '/' ? this.#start(id, program) : REFUSAL;
    const command = this.#running.get(id);
    if (command === undefined)
      return fail({ code: 'failed', message: 'the transfer was interrupted; try again' });
    command.idle.refresh();
    const piece = await (input === undefined
      ? command.read()
      : command.write(Buffer.from(input, 'base64')));
    const isTooLarge = command.bytes > NODE_COMMAND_BYTES_MAX.total;
    if (piece.code !== null || isTooLarge) this.#close(id);
    const message = `the daemons transfer at most ${NODE_COMMAND_BYTES_MAX.total / 2 ** 20} MiB`;
    return isTooLarge ? fail({ code: 'unsupported', message }) : ok(piece);
  }

  #startCrm(id: string, words: readonly string[]): Result<Piece, RpcFault> {
    return PERMITTED.some((pattern) => pattern.test(words.join(' ')))
      ? this.#start(id, [installedCommand('crm'), '--root', this.#root, ...words])
      : REFUSAL;
  }

  #start(id: string, program: readonly string[]): Result<Piece, RpcFault> {
    if (this.#running.size >= COMMANDS_MAX || this.#running.has(id))
      return fail({ code: 'not-ready', message: 'too many transfers are in progress; try again' });
    const command = new RunningCommand(program, () => {
      this.#close(id);
    });
    this.#running.set(id, command);
    return ok(NO_OUTPUT);
  }

  #close(id: string): void {
    this.#running.get(id)?.close();
    this.#running.delete(id);
  }
}
