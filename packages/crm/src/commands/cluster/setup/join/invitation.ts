/**
 * Joining without SSH. `crm cluster invite` prints a code that contains a secret and waits for one host to connect.
 * Both sides prove that they know the secret (TLS with a pre-shared key) without sending it over the network.
 */
import { randomBytes } from 'node:crypto';
import { createServer, type TLSSocket } from 'node:tls';
import { formatDuration, milliseconds } from '@holdfast/base';
import { formatJoinCode, JOIN_SECRET_BYTES } from '@holdfast/bootstrap';
import {
  callDaemonFromShell,
  type CrmShell,
  printShellInfo,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_INTERRUPTED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../../core/shell.ts';
import { answerAdmission } from './admission.ts';
import { parseAdmissionRequest } from './parse-request.ts';
import { INVITATION_TLS, readInvitationLines } from './invitation-protocol.ts';

const OPEN_MS = milliseconds(10 * 60_000);
const ATTEMPTS_MAX = 5;
const CALLS_MAX = 8;

/** Waits until a host has joined, the code expires, or too many connections have used a wrong code. */
export async function inviteHost(shell: CrmShell): Promise<ShellExitCode> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  // The first address is this node's own address on link 0.
  const [address = ''] = status.value.ring.addresses;
  const secret = randomBytes(JOIN_SECRET_BYTES);
  const server = createServer({ ...INVITATION_TLS, pskCallback: () => secret });
  server.maxConnections = CALLS_MAX;
  const calls = new Set<TLSSocket>();
  let forget: (() => void) | undefined;
  const over = new Promise<ShellExitCode>((resolve) => {
    let attempts = 0;
    server.on('tlsClientError', () => {
      attempts += 1;
      if (attempts >= ATTEMPTS_MAX)
        resolve(
          reportShellError(
            shell,
            `${attempts} connection attempts were made without the correct code; the code has been revoked`,
          ),
        );
    });
    server.on('secureConnection', (socket) => {
      calls.add(socket);
      answerCalls(shell, socket, () => {
        resolve(SHELL_EXIT_OK);
      });
    });
    server.on('error', (cause: Error) => {
      resolve(reportShellError(shell, `${address}: ${cause.message}`));
    });
    setTimeout(() => {
      resolve(reportShellError(shell, 'no host has joined; the code has expired'));
    }, OPEN_MS).unref();
    forget = shell.io.onInterrupt?.(() => {
      printShellInfo(shell, 'the code has been revoked');
      resolve(SHELL_EXIT_INTERRUPTED);
    });
  });
  server.listen(0, address, () => {
    const bound = server.address();
    const port = typeof bound === 'object' && bound !== null ? bound.port : 0;
    tellCode(shell, formatJoinCode({ address, port, secret }));
  });
  const code = await over;
  forget?.();
  server.close();
  for (const socket of calls) socket.end();
  return code;
}

function tellCode(shell: CrmShell, code: string): void {
  shell.io.out(`On the other host, as root:

    crm cluster join --code -

When prompted, enter this code, which is valid for one host and for ${formatDuration(OPEN_MS)}:

    ${code}

Waiting for that host. Press Ctrl-C to revoke the code.
`);
}

/**
 * Handles requests sequentially. The code is used up once the host has been admitted by this or another member. If
 * another member admitted the host, this member will have the new corosync.conf by the time the connection closes.
 */
function answerCalls(shell: CrmShell, socket: TLSSocket, onJoined: () => void): void {
  let hasNewConf = false;
  socket.on('close', () => {
    if (!hasNewConf) return;
    shell.io.out("The new node was added to this node's corosync.conf.\n");
    onJoined();
  });
  readInvitationLines(socket, async (line) => {
    const request = parseAdmissionRequest(line);
    const answer = request.ok ? await answerAdmission(shell, request.value) : request;
    socket.write(`${JSON.stringify(answer)}\n`);
    if (!request.ok || !answer.ok) return;
    // After a failed join, the old file is sent back. Only that request has `isReloaded` set.
    if (request.value.kind === 'take-conf' && request.value.isDry !== true)
      hasNewConf = request.value.isReloaded === undefined;
    if (request.value.kind !== 'admit') return;
    shell.io.out(`${request.value.node} has joined the cluster.\n`);
    onJoined();
  });
}
