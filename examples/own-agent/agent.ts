#!/usr/bin/env node
/** The ocf:local:notes agent manages a service that stores lines sent by clients over HTTP. */
import { fileURLToPath } from 'node:url';
import {
  type Context,
  defineAgent,
  failed,
  findServiceProcess,
  notRunning,
  type Outcome,
  type ServiceProcess,
  startServiceProcess,
  stopServiceProcess,
  success,
} from '@holdfast/agent';
import { runAgentIfMain } from '@holdfast/agent/process';

const parameters = {
  directory: {
    type: 'string',
    required: true,
    unique: true,
    pattern: '^/',
    shortdesc: 'Data directory',
    longdesc: 'The directory must be on shared storage or on a disk that moves with the service.',
  },
  port: {
    type: 'integer',
    default: 8080,
    minimum: 1,
    maximum: 65535,
    unique: true,
    shortdesc: 'TCP port to listen on',
  },
} as const;

type Call = Context<typeof parameters>;

export const agent = defineAgent({
  name: 'notes',
  provider: 'local',
  version: '0.1.0',
  shortdesc: 'Manages a notes service',
  longdesc: 'Manages a service that stores lines of text sent by clients over HTTP.',
  parameters,
  actions: {
    start: { timeout: '20s', run: start },
    stop: { timeout: '20s', run: (call) => stopServiceProcess(call, serviceOf(call)) },
    monitor: { timeout: '20s', interval: '10s', run: monitor },
  },
});

/** Starts the service and waits until it responds. */
async function start(call: Call): Promise<Outcome> {
  const started = await startServiceProcess(call, serviceOf(call));
  if (started.code !== success.code) return started;
  for (let look = 0; look < 100; look += 1) {
    const state = await monitor(call);
    if (state.code === success.code || state.code === notRunning().code) return state;
    await call.sleep(100);
  }
  return failed('it runs, and does not answer');
}

async function monitor(call: Call): Promise<Outcome> {
  if ((await findServiceProcess(call, serviceOf(call))) === undefined) return notRunning();
  const url = `http://127.0.0.1:${call.parameters.port}/`;
  try {
    const signal = AbortSignal.any([call.signal, AbortSignal.timeout(5000)]);
    await fetch(url, { method: 'HEAD', signal });
    return success;
  } catch {
    return failed(`it runs, but does not answer at ${url}`);
  }
}

function serviceOf({ parameters, resource, stateFolder }: Call): ServiceProcess {
  const server = fileURLToPath(new URL('server.js', import.meta.url));
  return {
    command: [process.execPath, server, parameters.directory, String(parameters.port)],
    env: {},
    pidFile: `${stateFolder}/notes-${resource}.pid`,
    stopTimeoutMs: 10_000,
  };
}

await runAgentIfMain(import.meta.url, agent);
