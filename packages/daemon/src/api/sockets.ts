/** The daemon's sockets: for the shell, and for the commands that agents and scripts call. */
import { fail, ok, type Result } from '@holdfast/base';
import { type Handler, IpcError, serve, type Server, serveToolSocket } from '@holdfast/ipc';
import { apiHandler } from './handler.ts';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';
import type { DaemonPaths } from '../config/paths.ts';
import { PrivateParameters } from './access/private-parameters.ts';
import { ToolWorker } from '../tools/worker.ts';
import { toolHandler } from '../tools/handler.ts';
import { UserSockets } from './access/user-sockets.ts';
import { WebService } from '../web/service.ts';

/** Opens all sockets. If one fails to open, the others are closed. */
export async function openSockets(
  paths: DaemonPaths,
  given: Omit<Parameters<typeof apiHandler>[0], 'checkers' | 'logPath' | 'web'>,
): Promise<Result<Server, StartFault>> {
  const servers: Server[] = [];
  const workers = { full: new ToolWorker(), restricted: new ToolWorker() };
  // A commit must not wait behind a long command such as crm_simulate.
  const checkWorker = new ToolWorker();
  const checkers = { full: checkWorker.check, restricted: workers.restricted.check };
  let users: UserSockets | undefined;
  const web = new WebService({
    paths,
    world: given.world,
    api: (method, params, caller) => api(method, params, caller),
    callerOf: (name) => users?.callerOf(name),
    invite: async (name) => (await users?.invite(name)) ?? false,
  });
  const parts = { ...given, checkers, logPath: paths.log, web };
  const privateParameters = new PrivateParameters(parts.runners);
  const api: Handler = apiHandler(parts, privateParameters);
  const close = async (): Promise<void> => {
    await Promise.all(
      [...servers, web, checkWorker, ...Object.values(workers)].map((each) => each.close()),
    );
  };
  try {
    const handler = toolHandler({ ...parts, api, workers, privateParameters });
    const caller = { readOnly: false, isRoot: true } as const;
    servers.push(await serve({ path: paths.socket, handler: api, caller }));
    servers.push(await serveToolSocket({ path: paths.toolSocket, handler }));
    // Only root can create sockets owned by other users.
    if (process.getuid?.() === 0) {
      users = new UserSockets({ paths, world: parts.world, api, tools: handler });
      servers.push(users);
      await users.begin();
    }
    // Do not wait: looking up the web user must not delay the node's startup.
    void web.reload();
    return ok({ close });
  } catch (cause) {
    await close();
    if (!(cause instanceof IpcError)) throw cause;
    return fail({ code: HOLDFASTD_EXIT.unavailable, sentences: [cause.message] });
  }
}
