/** `crm resource trace` for agents written with this library: one line for each call that an action makes. */
import { errorMessage, maskSecretsInText, redactSecrets, resourceFileName } from '@holdfast/base';
import type { AgentContext, Ran } from './agent-context.ts';
import type { Asked } from './agent-request.ts';
import type { Agent, Performed } from './agent.ts';

/** Appends to a trace file. It must not throw: a trace that cannot be written does not fail the action. */
export type TraceWriter = (path: string, text: string) => void;

export type TraceOptions = {
  readonly write: TraceWriter;
  /** Parameters that are secret even though the agent does not declare them as private. */
  readonly secretNames?: readonly string[] | undefined;
};

type Trace = (text: string) => void;

/** The same default as in `ocf-shellfuncs`. */
const DEFAULT_DIRECTORY = '/var/lib/heartbeat/trace_ra';
const OUTPUT_MAX = 4096;

/** Returns a function that masks the values of an action's secret parameters. */
export function agentSecretMask(
  agent: Pick<Agent, 'parameters'>,
  { parameters }: Pick<Asked, 'parameters'>,
  secretNames: readonly string[] = [],
): (text: string) => string {
  return (text) => redactSecrets(text, parameters, privateNamesOf(agent, secretNames));
}

/** Performs the action, and traces it if the parameter `trace_ra` is set. */
export async function performTraced(
  agent: Agent,
  asked: Asked,
  context: AgentContext,
  { write, secretNames = [] }: TraceOptions,
): Promise<Performed> {
  const { task, resource, parameters } = asked;
  if (!/^(1|true|yes|on)$/i.test(parameters['trace_ra'] ?? ''))
    return agent.perform(asked, context);
  const path = `${parameters['trace_dir'] ?? DEFAULT_DIRECTORY}/${agent.name}/${resourceFileName(resource)}.${task}.log`;
  const mask = agentSecretMask(agent, asked, secretNames);
  const names = privateNamesOf(agent, secretNames);
  const trace: Trace = (text) => {
    const masked = maskSecretsInText(mask(text), names);
    const shown = masked.length > OUTPUT_MAX ? `${masked.slice(0, OUTPUT_MAX)}…` : masked;
    write(path, `${new Date(context.now()).toISOString()} ${shown.replaceAll('\n', '\n    ')}\n`);
  };
  const own = Object.entries(parameters).filter(([name]) => name in agent.parameters);
  trace(`== ${task} ${resource} ${own.map(([name, value]) => `${name}=${value}`).join(' ')}`);
  const from = context.now();
  const result = await agent.perform(asked, tracedContext(context, trace));
  for (const { code, message } of result.warnings ?? []) trace(`warning ${code}: ${message}`);
  const reason = result.reason === '' ? '' : `: ${result.reason}`;
  trace(`== ${task} returned ${result.code} after ${context.now() - from} ms${reason}`);
  return result;
}

function privateNamesOf(
  { parameters }: Pick<Agent, 'parameters'>,
  secretNames: readonly string[],
): readonly string[] {
  const declared = Object.keys(parameters).filter((name) => parameters[name]?.isPrivate === true);
  return [...declared, ...secretNames];
}

/** The contents of files and the environment of commands are left out, because they may hold unknown secrets. */
function tracedContext(context: AgentContext, trace: Trace): AgentContext {
  const { files, processes } = context;
  const call = async <Value>(
    what: string,
    pending: Promise<Value>,
    describe: (value: Value) => string = () => 'done',
  ): Promise<Value> => {
    try {
      const value = await pending;
      trace(`${what}: ${describe(value)}`);
      return value;
    } catch (cause) {
      trace(`${what}: ${errorMessage(cause)}`);
      throw cause;
    }
  };
  return {
    ...context,
    run: (command, options) => {
      // Write this line before running the command, so that the trace also shows a command that hangs.
      trace(`run ${command.join(' ')}`);
      const from = context.now();
      const describe = (ran: Ran): string => describeRun(ran, context.now() - from);
      return call(command[0] ?? '', context.run(command, options), describe);
    },
    launch: (command, options) =>
      call(`launch ${command.join(' ')}`, context.launch(command, options), (launched) =>
        launched.ok ? `PID ${launched.value}` : launched.fault,
      ),
    files: {
      ...files,
      read: (path) =>
        call(`read ${path}`, files.read(path), (text) =>
          text === undefined ? 'no such file' : `${text.length} characters`,
        ),
      write: (path, text) => call(`write ${path}`, files.write(path, text)),
      remove: (path) => call(`remove ${path}`, files.remove(path)),
    },
    processes: {
      ...processes,
      info: (pid) =>
        call(`process ${pid}`, processes.info(pid), (info) =>
          info === undefined || info.isZombie ? 'gone' : 'running',
        ),
      signal: (pid, signal) =>
        call(`${signal} to ${pid}`, processes.signal(pid, signal), (isSent) =>
          isSent ? 'sent' : 'no such process',
        ),
    },
    log: (severity, text) => {
      trace(`${severity}: ${text}`);
      context.log(severity, text);
    },
  };
}

function describeRun({ code, stdout, stderr, failure }: Ran, elapsedMs: number): string {
  const outcome = `${failure ?? `exit code ${code ?? '?'}`} after ${elapsedMs} ms`;
  return [outcome, stdout.trim(), stderr.trim()].filter((text) => text !== '').join('\n');
}
