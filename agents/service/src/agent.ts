/** Runs a program as a resource, and tracks every process that it starts. */
import { dirname } from 'node:path';
import {
  type Context,
  defineAgent,
  fail,
  failed,
  type Need,
  needs,
  OCF,
  ok,
  type Outcome,
  type Result,
  stopServiceProcess,
  success,
  resourceFileName,
} from '@holdfast/agent';
import { CHECK_KINDS, parseCheck, splitServiceWords } from '@holdfast/base';
import type { ServiceCheck } from './checks.ts';
import { monitorService, startService, type WatchedService } from './monitor.ts';

const DEFAULT_STOP_MS = 10_000;

const PARAMETERS = {
  command: {
    type: 'string',
    required: true,
    shortdesc: 'Command to run',
    longdesc:
      'The program and its arguments. Quotes and backslashes work as in a shell, but no shell is run, so there are no variables or pipes. The program may be a start script, and it may daemonize.',
  },
  pidfile: {
    type: 'string',
    unique: true,
    shortdesc: 'PID file',
    longdesc:
      'The agent writes the PID and start time of the main process to this file. If the program writes its own PID here, the agent also uses the file to find an instance that was started by hand. The default is a file named after the resource in the runtime state directory.',
  },
  user: {
    type: 'string',
    pattern: '^[A-Za-z0-9_][A-Za-z0-9_.@-]*$',
    shortdesc: 'User name or ID to run as',
    longdesc:
      "The service gets this user's groups, HOME, USER, LOGNAME and SHELL. The default is the user that runs the cluster.",
  },
  directory: { type: 'string', shortdesc: 'Working directory' },
  env: {
    type: 'string',
    shortdesc: 'Additional environment variables',
    longdesc: 'NAME=value entries, quoted like the command.',
  },
  stop_signal: {
    type: 'string',
    default: 'TERM',
    values: ['TERM', 'INT', 'QUIT', 'HUP', 'USR1', 'USR2', 'KILL'],
    shortdesc: 'Signal sent to all processes of the service on stop',
  },
  stop_timeout: {
    type: 'duration',
    default: `${DEFAULT_STOP_MS / 1000}s`,
    shortdesc: 'Time between the stop signal and SIGKILL',
    longdesc:
      'This time is shortened if the stop operation would time out first. After a failed service check, the default is 5s for a service without a volume.',
  },
  monitor_command: {
    type: 'string',
    shortdesc: 'Health check',
    longdesc:
      'Each monitor runs this command in the working directory, as the user that runs the cluster. Any nonzero exit code is a failure. A start waits until all checks pass, and fails if they do not pass within its timeout.',
  },
  monitor_tcp: {
    type: 'string',
    shortdesc: 'Health check by TCP port',
    longdesc:
      'PORT or HOST:PORT, which must accept a connection. The default host is localhost. With HOST:PORT#expect=TEXT, the greeting must contain TEXT.',
  },
  monitor_url: {
    type: 'string',
    shortdesc: 'Health check by HTTP, HTTPS or DNS URL',
    longdesc:
      'A GET request must return a status from 200 to 299, and with URL#expect=TEXT a body that contains TEXT. Redirects to the checked address are followed. Other redirects, a refusal such as 401, 403 or 429, and a certificate that expires cause only a warning. dns://ADDRESS/NAME queries a DNS server instead.',
  },
  ready_command: {
    type: 'string',
    shortdesc: 'Readiness check',
    longdesc: 'Like monitor_command, but only a start runs it.',
  },
  ready_tcp: {
    type: 'string',
    shortdesc: 'Readiness check by TCP port',
    longdesc: 'Like monitor_tcp, but only a start runs it.',
  },
  ready_url: {
    type: 'string',
    shortdesc: 'Readiness check by HTTP, HTTPS or DNS URL',
    longdesc: 'Like monitor_url, but only a start runs it, and a refusal is a failure.',
  },
  match_command: {
    type: 'boolean',
    default: true,
    shortdesc: 'Recognize an instance that was started by hand',
    longdesc:
      'A process with the same program and arguments is treated as part of this resource and is stopped with it, unless another resource started the process. Set this to false if unrelated processes run the same command.',
  },
} as const;

type ServiceAgentContext = Context<typeof PARAMETERS>;

export const agent = defineAgent({
  name: 'service',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'Runs a program',
  longdesc:
    'Starts a program, logs its output and monitors its main process. A stop succeeds only when all of its processes have exited.',
  parameters: PARAMETERS,
  actions: {
    start: { timeout: '20s', run: (context) => withService(context, startService) },
    stop: {
      timeout: '20s',
      // A failed stop gets the node fenced, and the processes can be found without valid parameters.
      ignoresInvalidParameters: true,
      run: (context) => stopServiceProcess(context, readService(context).service),
    },
    monitor: {
      timeout: '20s',
      interval: '10s',
      run: (context) => withService(context, monitorService),
    },
    preflight: { timeout: '10s', run: (context) => withService(context, listNeeds) },
    'validate-all': {
      timeout: '5s',
      run: (context) => withService(context, () => Promise.resolve(success)),
    },
  },
});

async function withService(
  context: ServiceAgentContext,
  act: (context: ServiceAgentContext, service: WatchedService) => Promise<Outcome>,
): Promise<Outcome> {
  const { service, error } = readService(context);
  return error === undefined ? act(context, service) : failed(error, OCF.notConfigured);
}

/** The ports are learned from the running instance, because a health check may connect to another program. */
function listNeeds(_: ServiceAgentContext, service: WatchedService): Promise<Outcome> {
  const { command, user, directory, env, pidFile, healthChecks, readinessChecks } = service;
  const checks = [...healthChecks, ...readinessChecks].flatMap((check): readonly Need[] =>
    check.kind === 'command' ? [{ kind: 'program', command: check.command, directory, env }] : [],
  );
  const program: Need = { kind: 'program', command, user, directory, env };
  return Promise.resolve(
    needs(program, { kind: 'directory', path: dirname(pidFile), access: 'create' }, ...checks),
  );
}

/** Parameters that cannot be parsed are left empty in `service`, and `error` describes the first of them. */
function readService({ parameters, stateFolder, resource, meta }: ServiceAgentContext): {
  readonly service: WatchedService;
  readonly error: string | undefined;
} {
  const errors: string[] = [];
  const valid = (name: string, parsed: Result<readonly string[], string>): readonly string[] => {
    if (parsed.ok) return parsed.value;
    errors.push(`${name}: ${parsed.fault}`);
    return [];
  };
  const command = valid('command', splitServiceWords(parameters.command));
  if (command.length === 0) errors.push('command is empty');
  const [, variable] = /^([A-Za-z_]\w*)=/.exec(command[0] ?? '') ?? [];
  if (variable !== undefined)
    errors.push(`command: no shell is run, so move ${variable} to the env parameter`);
  const checks = (purpose: 'monitor' | 'ready'): readonly ServiceCheck[] =>
    CHECK_KINDS.flatMap((kind) => {
      const parameter = `${purpose}_${kind}` as const;
      const text = parameters[parameter] ?? '';
      if (text.trim() === '') return [];
      const parsed = parseCheck(text, kind);
      if (!parsed.ok) errors.push(`${parameter}: ${parsed.fault}`);
      return parsed.ok ? [{ ...parsed.value, parameter }] : [];
    });
  const variables = valid('env', splitVariables(parameters.env ?? ''));
  const service = {
    command,
    healthChecks: checks('monitor'),
    readinessChecks: checks('ready'),
    env: Object.fromEntries(
      variables.map((entry) => {
        const at = entry.indexOf('=');
        return [entry.slice(0, at), entry.slice(at + 1)];
      }),
    ),
    pidFile:
      parameters.pidfile ??
      `${stateFolder}/service-${resourceFileName(resource, 'service-.pid.new')}.pid`,
    directory: parameters.directory,
    user: parameters.user,
    stopSignal: `SIG${parameters.stop_signal}`,
    stopTimeoutMs:
      parameters.stop_timeout === DEFAULT_STOP_MS
        ? Number(meta['stop_grace'] ?? DEFAULT_STOP_MS)
        : parameters.stop_timeout,
    matchesCommand: parameters.match_command,
    isWholeResource: true,
  };
  return { service, error: errors[0] };
}

function splitVariables(text: string): Result<readonly string[], string> {
  const entries = splitServiceWords(text);
  if (!entries.ok) return entries;
  const invalid = entries.value.find((entry) => !/^[A-Za-z_]\w*=/.test(entry));
  return invalid === undefined ? ok(entries.value) : fail(`${invalid} is not NAME=value`);
}
