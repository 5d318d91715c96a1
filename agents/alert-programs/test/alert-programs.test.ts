/** Runs the alert programs as the daemon does, against a temporary file and local test servers. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { installedFolder } from '@holdfast/base/installation';
import t, { type Test } from 'tap';

const EVENT = {
  CRM_alert_kind: 'resource',
  CRM_alert_node: 'node1',
  CRM_alert_rsc: 'web',
  CRM_alert_task: 'monitor',
  CRM_alert_desc: 'not running',
  CRM_alert_timestamp: '12:00:00.000000',
};
const INCIDENT = {
  CRM_alert_kind: 'incident',
  CRM_alert_desc: '[shop] OK: web is back',
  CRM_alert_details: 'Outage: about 4s',
};
const RETRY = { HOLDFAST_ALERT_RETRY: 'true' };
const SUMMARY = 'web: monitor on node1: not running';

type Ended = { readonly code: number; readonly stderr: string };

async function run(name: string, env: Readonly<Record<string, string>>): Promise<Ended> {
  const child = spawn(join(installedFolder('agents/alerts'), name), {
    env: { PATH: process.env['PATH'], ...EVENT, ...env },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const [stderr] = await Promise.all([text(child.stderr), once(child, 'exit')]);
  return { code: child.exitCode ?? -1, stderr: stderr.trim() };
}

/** Listens on the loopback interface until the test ends, and returns the port. */
async function listen(t: Test, server: Server): Promise<number> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close());
  return (server.address() as AddressInfo).port;
}

void t.test('alert_file appends a line for each event', async (t) => {
  const file = join(t.testdir(), 'events.log');
  t.same(await run('alert_file', { CRM_alert_recipient: file }), { code: 0, stderr: '' });
  const lost = { CRM_alert_kind: 'node', CRM_alert_desc: 'lost', CRM_alert_recipient: file };
  await run('alert_file', lost);
  const lines = [`12:00:00.000000 ${SUMMARY}`, '12:00:00.000000 node node1 is lost', ''];
  t.equal(readFileSync(file, 'utf8'), lines.join('\n'));
  const refused = await run('alert_file', { CRM_alert_recipient: '' });
  t.equal(refused.code, 2);
  t.match(refused.stderr, /name it as the recipient/);
});

void t.test('alert_webhook posts JSON', async (t) => {
  const got: { readonly token: string | undefined; readonly body: Record<string, string> }[] = [];
  const server = createHttpServer((request, response) => {
    void text(request).then((body) => {
      const token = request.headers.authorization;
      got.push({ token, body: JSON.parse(body) as Record<string, string> });
      response.writeHead(request.url === '/hook' ? 204 : Number(request.url?.slice(-3))).end();
    });
  });
  const port = await listen(t, server);
  const hook = `http://127.0.0.1:${port}/hook`;
  const good = await run('alert_webhook', { CRM_alert_recipient: hook, webhook_token: 'abc' });
  t.same(good, { code: 0, stderr: '' });
  t.equal(got[0]?.token, 'Bearer abc');
  t.match(got[0]?.body, { text: SUMMARY, kind: 'resource', rsc: 'web' });
  t.notOk(
    'recipient' in (got[0]?.body ?? {}),
    'the URL is omitted because it may contain a secret',
  );
  const away = await run('alert_webhook', {
    ...INCIDENT,
    ...RETRY,
    CRM_alert_recipient: `${hook}/404`,
  });
  t.equal(got[1]?.body['text'], '[shop] OK: web is back\nOutage: about 4s');
  t.same(away, { code: 1, stderr: `127.0.0.1:${port} returned HTTP 404` });
  const busy = { CRM_alert_recipient: `${hook}/503` };
  t.match(await run('alert_webhook', busy), { code: 1 });
  t.match(await run('alert_webhook', { ...busy, ...RETRY }), { code: 75 });
  const none = await run('alert_webhook', { CRM_alert_recipient: 'ops' });
  t.match(none.stderr, /set one as the alert recipient/);
});

/** The mock server's response to each SMTP command. The server records every line that it receives. */
const ANSWERS: Readonly<Record<string, string>> = {
  EHLO: '250-here\r\n250 AUTH PLAIN',
  AUTH: '235 welcome',
  DATA: '354 go on',
  '.': '250 kept',
  QUIT: '221 bye',
};

function mailServer(lines: string[]): Server {
  return createServer((socket) => {
    socket.write('220 here\r\n');
    let isMessage = false;
    let rest = '';
    socket.on('error', () => undefined);
    socket.on('data', (chunk) => {
      const all = (rest + chunk.toString()).split('\r\n');
      rest = all.pop() ?? '';
      for (const line of all) {
        lines.push(line);
        if (isMessage && line !== '.') continue;
        const [word = ''] = line.split(' ');
        isMessage = word === 'DATA';
        socket.write(`${ANSWERS[word] ?? '250 good'}\r\n`);
      }
    });
  });
}

void t.test('alert_smtp sends a message', async (t) => {
  const lines: string[] = [];
  const port = await listen(t, mailServer(lines));
  const given = {
    CRM_alert_recipient: 'ops@example.com',
    smtp_server: '127.0.0.1',
    smtp_port: `${port}`,
    email_sender: 'cluster@example.com',
  };
  t.same(await run('alert_smtp', given), { code: 0, stderr: '' });
  t.ok(lines.includes('MAIL FROM:<cluster@example.com>'));
  t.ok(lines.includes('RCPT TO:<ops@example.com>'));
  t.ok(lines.includes(`Subject: Cluster: ${SUMMARY}`));
  t.ok(lines.includes(SUMMARY) && lines.includes('node: node1'));
  t.notOk(lines.some((line) => line.startsWith('AUTH')));
  await run('alert_smtp', { ...given, smtp_user: 'me', smtp_password: 'mine', ...INCIDENT });
  t.ok(lines.includes('Subject: [shop] OK: web is back') && lines.includes('Outage: about 4s'));
  const secret = Buffer.from('\0me\0mine').toString('base64');
  t.ok(lines.includes(`AUTH PLAIN ${secret}`));
  await run('alert_smtp', { ...given, CRM_alert_recipient: 'a@example.com b@example.com' });
  t.ok(lines.includes('RCPT TO:<a@example.com>') && lines.includes('RCPT TO:<b@example.com>'));
  const none = await run('alert_smtp', { ...given, CRM_alert_recipient: '' });
  t.match(none, { code: 1, stderr: /set one as the alert recipient/ });
});
