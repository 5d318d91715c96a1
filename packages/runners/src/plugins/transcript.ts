/**
 * The output of a plugin's action: the messages it logs and, if it is killed, the commands it was waiting for at the
 * time.
 */
import type { AgentContext } from '@holdfast/agent';

const LINES_MAX = 200;
const LINE_LENGTH_MAX = 4096;

export class PluginTranscript {
  readonly #lines: string[] = [];
  readonly #running = new Set<readonly string[]>();

  get text(): string {
    return this.#lines.map((line) => `${line}\n`).join('');
  }

  record(context: AgentContext): AgentContext {
    return {
      ...context,
      log: (severity, text) => {
        this.#add(`${severity}: ${text}`);
        context.log(severity, text);
      },
      run: async (command, options) => {
        this.#running.add(command);
        const ran = await context
          .run(command, options)
          .finally(() => this.#running.delete(command));
        if (context.signal?.aborted === true) this.#add(`${ran.stdout}${ran.stderr}`.trim());
        return ran;
      },
    };
  }

  /** Call this before the action is cancelled. */
  noteRunningCommands(): void {
    for (const command of this.#running) this.#add(`was waiting for: ${command.join(' ')}`);
  }

  #add(text: string): void {
    // A line is dropped rather than truncated, because a partial secret could not be masked.
    this.#lines.push(
      ...text
        .split('\n')
        .slice(-LINES_MAX)
        .filter((line) => line !== '' && line.length <= LINE_LENGTH_MAX),
    );
    this.#lines.splice(0, Math.max(0, this.#lines.length - LINES_MAX));
  }
}
