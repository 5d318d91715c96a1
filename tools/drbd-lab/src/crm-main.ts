/**
 * The `crm` of a lab machine. Its first argument is the node's root directory. The machines have no SSH server, so a
 * command for another node runs on this host with that node's environment.
 */
import { execFile } from 'node:child_process';
import { relative } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { runCrm } from '@holdfast/crm';
import { type RemoteOutput, type SshConnection, withRemoteFiles } from '@holdfast/remote';
import { readNodeConfig, readStatusFile } from './files.ts';
import { drbdEnvironment } from './install.ts';

const COMMAND_TIMEOUT_MS = 60_000;

const [root = '', ...args] = process.argv.slice(2);
const { local, peer, peerRoot } = readNodeConfig(root);

function runOnNode(nodeRoot: string): SshConnection['run'] {
  const env = { ...process.env, ...drbdEnvironment(nodeRoot) };
  return ([program = '', ...rest], { input = '', timeoutMs = COMMAND_TIMEOUT_MS } = {}) =>
    new Promise<Result<RemoteOutput, string>>((resolve) => {
      const options = { env, encoding: 'buffer', timeout: timeoutMs } as const;
      const child = execFile(program, rest, options, (_error, stdout, stderr) => {
        resolve(ok({ code: child.exitCode ?? -1, stdout, stderr: stderr.toString() }));
      });
      child.stdin?.on('error', () => undefined).end(input);
    });
}

function connectToNode(host: string): Result<SshConnection, string> {
  if (host !== peer.name) return fail(`${host} is not a machine of this lab`);
  if (readStatusFile(peerRoot) === undefined) return fail(`${host} is unreachable`);
  return ok({
    ...withRemoteFiles(host, runOnNode(peerRoot)),
    target: { host, port: 22, user: 'root' },
    end: () => undefined,
  });
}

// The length of a socket path is limited, so the shorter form of the root directory's path is used.
const relativeRoot = relative('.', root) || '.';
Object.assign(
  process.env,
  drbdEnvironment(relativeRoot.length < root.length ? relativeRoot : root),
);
process.exitCode = await runCrm(args, {
  stdin: process.stdin,
  stdout: process.stdout,
  stderr: process.stderr,
  env: process.env,
  exitAfter: (delayMs) => setTimeout(() => process.exit(), delayMs).unref(),
  network: {
    host: () => Promise.resolve({ hostname: local.name, addresses: [], resolved: new Map() }),
    resolves: (name) => Promise.resolve(name === local.name || name === peer.name),
    connect: (host) => Promise.resolve(connectToNode(host)),
  },
});
