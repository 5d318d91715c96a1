/** Tests joining with join codes: which code is used for which member, and what happens when a member disconnects. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:tls';
import { formatJoinCode, JOIN_SECRET_BYTES } from '@holdfast/bootstrap';
import {
  callInvitingHost,
  INVITATION_TLS,
} from '#src/commands/cluster/setup/join/invitation-protocol.js';
import { openJoinCodes } from '#src/commands/cluster/setup/join/codes.js';
import type { CrmShell } from '#src/core/shell.js';
import t, { type Test } from 'tap';

const SECRET = Buffer.alloc(JOIN_SECRET_BYTES, 7);

function codeOf(address: string, port = 1): string {
  return formatJoinCode({ address, port, secret: SECRET });
}

function shellWith(io: Partial<CrmShell['io']>): CrmShell {
  return { io, options: { root: '/one/of/several' } } as unknown as CrmShell;
}

void t.test('each member is contacted with its own code', async (t) => {
  const codes = ['192.0.2.1', '192.0.2.3', '192.0.2.2'].map((address) => codeOf(address));
  const fromInput = shellWith({ readFile: () => Promise.resolve(`${codes.join('\n')}\n`) });
  for (const [shell, given] of [
    [shellWith({}), codes],
    [fromInput, ['-']],
  ] as const) {
    const take = await openJoinCodes(shell, given, true);
    t.match(await take(), { value: { address: '192.0.2.1' } });
    t.match(await take('hatwo', '192.0.2.2'), { value: { address: '192.0.2.2' } });
    t.match(await take('hathree', 'hathree.example'), { value: { address: '192.0.2.3' } });
    t.match(await take('hafour', '192.0.2.4'), { fault: /also run crm cluster invite on hafour,/ });
  }
  const prompts: string[] = [];
  const ask = (prompt: string): Promise<string | undefined> => {
    prompts.push(prompt);
    return Promise.resolve(codes[0]);
  };
  const asked = await openJoinCodes(shellWith({ ask }), ['-'], true);
  t.match(await asked(), { ok: true });
  t.match(await asked('hatwo', '192.0.2.2'), {
    ok: false,
    fault: 'this code is for the host at 192.0.2.1, but hatwo is at 192.0.2.2; run crm cluster inv',
  });
  t.strictSame(prompts, [
    'Code from crm cluster invite: ',
    'Code from crm cluster invite on hatwo: ',
  ]);
});

void t.test(
  'a code with an impossible member address is rejected without connecting',
  async (t) => {
    const rows = [
      ['198.51.100.7', false, /refers to 198\.51\.100\.7, .*check for typos, .*--address/],
      ['169.254.1.1', true, /refers to 169\.254\.1\.1/],
      ['0.0.0.0', true, /refers to 0\.0\.0\.0/],
    ] as const;
    for (const [address, isRouted, fault] of rows) {
      const take = await openJoinCodes(shellWith({}), [codeOf(address)], isRouted);
      t.match(await take(), { ok: false, fault }, address);
    }
  },
);

/** Starts a server that responds to the first request and then closes the connection. */
async function hangsUp(t: Test): Promise<Server> {
  const server = createServer({ ...INVITATION_TLS, pskCallback: () => SECRET }, (socket) => {
    socket.on('error', () => undefined);
    socket.once('data', () => socket.end('{"ok":true,"value":{"cluster":"ha"}}\n'));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close());
  return server;
}

void t.test('requests fail immediately after the member has disconnected', async (t) => {
  const server = await hangsUp(t);
  const place = server.address();
  const port = typeof place === 'object' && place !== null ? place.port : 0;
  const take = await openJoinCodes(shellWith({}), [codeOf('127.0.0.1', port)], false);
  const host = await callInvitingHost(take);
  if (!host.ok) throw new Error(host.fault);
  t.match(await host.value.ask({ kind: 'look' }), { ok: true, value: { cluster: 'ha' } });
  for (let again = 0; again < 2; again += 1) {
    const answer = await host.value.ask({ kind: 'look' });
    t.match(answer, {
      ok: false,
      fault: /closed the connection; run crm cluster invite there to get a new code/,
    });
    t.notMatch(answer, { fault: /did not respond/ }, 'the request did not time out');
  }
  host.value.end();
});
