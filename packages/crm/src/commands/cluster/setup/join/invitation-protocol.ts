/** The protocol between two hosts that share an invitation secret. Each request and response is one line of JSON. */
import { connect, type TLSSocket } from 'node:tls';
import { fail, ok, type Result } from '@holdfast/base';
import { type AdmittingMember, parseAdmissionAnswer } from './member-connection.ts';
import type { TakeJoinCode } from './codes.ts';

/**
 * Ephemeral keys provide forward secrecy: a secret that leaks later cannot be used to decrypt a recorded connection.
 */
export const INVITATION_TLS = {
  ciphers: 'ECDHE-PSK-CHACHA20-POLY1305',
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.2',
} as const;

const REACH_MS = 10_000;
const ANSWER_MS = 60_000;
/** The longest line is the response that contains the key and corosync.conf. */
const LINE_MAX = 256 * 1024;

/** Calls `take` for each line, sequentially. Closes the connection if a line exceeds the limit. */
export function readInvitationLines(
  socket: TLSSocket,
  take: (line: string) => Promise<void> | void,
): void {
  let text = '';
  let last: Promise<void> = Promise.resolve();
  socket.setEncoding('utf8');
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk: string) => {
    const lines = (text + chunk).split('\n');
    text = lines.pop() ?? '';
    if (text.length > LINE_MAX) socket.destroy();
    for (const line of lines) last = last.then(() => take(line));
  });
}

/** Connects to a member that is running `crm cluster invite`. Each additional member needs its own code. */
export async function callInvitingHost(
  takeCode: TakeJoinCode,
  ...wanted: Parameters<TakeJoinCode>
): Promise<Result<AdmittingMember, string>> {
  const code = await takeCode(...wanted);
  if (!code.ok) return code;
  const { address, port, secret } = code.value;
  const socket = connect({
    ...INVITATION_TLS,
    host: address,
    port,
    pskCallback: () => ({ psk: secret, identity: 'join' }),
    // The shared secret authenticates the server; there is no certificate.
    checkServerIdentity: () => undefined,
  });
  const fault = await new Promise<string | undefined>((resolve) => {
    const late = setTimeout(() => {
      resolve(`${address} is not responding; check that the firewall allows TCP port ${port}`);
    }, REACH_MS);
    socket.once('secureConnect', () => {
      clearTimeout(late);
      resolve(undefined);
    });
    socket.once('error', (cause: NodeJS.ErrnoException) => {
      clearTimeout(late);
      resolve(`${address}: ${whyUnreached(cause.code)}`);
    });
  });
  if (fault !== undefined) {
    socket.destroy();
    return fail(fault);
  }
  return ok(hostBehind(socket, address, takeCode));
}

function whyUnreached(code = ''): string {
  if (code === 'ECONNREFUSED')
    return 'the invitation is no longer open; get a new code with crm cluster invite';
  return ['EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT'].includes(code)
    ? `host is unreachable (${code}); check that both hosts are on the same network`
    : 'the code was rejected; get a new one with crm cluster invite';
}

function hostBehind(socket: TLSSocket, name: string, takeCode: TakeJoinCode): AdmittingMember {
  const hungUp = fail(
    `${name} closed the connection; run crm cluster invite there to get a new code`,
  );
  let isOver = false;
  let hear: (answer: Result<string, string>) => void = () => undefined;
  readInvitationLines(socket, (line) => {
    hear(ok(line));
  });
  socket.on('close', () => {
    isOver = true;
    hear(hungUp);
  });
  return {
    name,
    end: () => socket.end(),
    reachMember: (...wanted) => callInvitingHost(takeCode, ...wanted),
    ask: async (request) => {
      const line = await new Promise<Result<string, string>>((resolve) => {
        if (isOver) {
          resolve(hungUp);
          return;
        }
        const late = setTimeout(() => {
          resolve(fail(`${name} did not respond within ${ANSWER_MS / 1000} s`));
        }, ANSWER_MS);
        hear = (heard) => {
          clearTimeout(late);
          resolve(heard);
        };
        socket.write(`${JSON.stringify(request)}\n`);
      });
      return line.ok ? parseAdmissionAnswer(name, line.value) : line;
    },
  };
}
