/** Serves the daemon's real API handler on a socket, backed by a node that the test drives instead of a daemon. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import { serve } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import type { Runners } from '@holdfast/runners';
import type { Test } from 'tap';
import { apiHandler } from '#src/api/handler.js';
import { ConfFile } from '#src/config/conf-file.js';
import { NodeDriver } from '#src/node/driver.js';
import { checkInline } from '#src/api/request-checks.js';
import { WebService } from '#src/web/service.js';
import { answerForecastRequest } from '#src/scheduler/forecasts.js';
import { PAIR_CONF } from './pair-conf.ts';

type Parts = ConstructorParameters<typeof NodeDriver>[0];

export type DrivenNode = {
  readonly machine: NodeMachine;
  readonly request: (request: OperatorRequest) => OperatorAnswer | undefined;
  /** The metadata returned for every agent. */
  readonly metadata: string;
};

class TestDriver extends NodeDriver {
  readonly #node: DrivenNode;

  constructor(node: DrivenNode) {
    const running = { value: { totem: PAIR_CONF.totem, quorum: {}, nodes: [] } };
    const configured = { value: { self: { name: node.machine.power.self } } };
    const confFile = Object.create(ConfFile.prototype, { running, configured }) as ConfFile;
    const log: Partial<Parts['log']> = { write: () => undefined, subscribe: () => undefined };
    const disk: Partial<Parts['disk']> = { directory: '/nonexistent' };
    const interrupted = new Int32Array(1);
    const scheduler: Partial<Parts['scheduler']> = {
      forecast: (question) =>
        Promise.resolve(answerForecastRequest(structuredClone({ ...question, interrupted }))),
    };
    const parts = {
      root: '/',
      disk,
      node: node.machine,
      guard: undefined,
      confFile,
      log,
      scheduler,
    };
    super(parts as Parts);
    this.#node = node;
  }

  override request(request: OperatorRequest): Promise<OperatorAnswer> {
    const answer = this.#node.request(request);
    return answer === undefined
      ? Promise.reject(new Error(`the node does not answer ${request.kind}`))
      : Promise.resolve(answer);
  }
}

/** Starts the server and returns the path of its socket. */
export async function serveNode(t: Test, node: DrivenNode): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'holdfast-api-'));
  const path = join(directory, 'a.sock');
  const runners: Partial<Runners> = {
    metadata: () => Promise.resolve(node.metadata),
    queryMetadata: () => Promise.resolve({ ok: true, value: node.metadata }),
    isLoading: () => false,
  };
  const handler = apiHandler({
    world: new TestDriver(node),
    runners: runners as Runners,
    version: '0',
    logPath: join(directory, 'holdfast.log'),
    web: Object.create(WebService.prototype) as WebService,
    checkers: { full: checkInline, restricted: checkInline },
  });
  const server = await serve({ path, handler });
  t.teardown(async () => {
    await server.close();
    await rm(directory, { recursive: true, force: true });
  });
  return path;
}
