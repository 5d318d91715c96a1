/** Tests the DNS check and the expected text against servers on the loopback interface. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import t, { type Test } from 'tap';
import { checkLabel, runClientCheck } from '#src/rehearsal/client-check.js';
import { listen, serveRaw, verdict } from './support/checked-servers.ts';

const CODES = new Map([
  ['shop', 0],
  ['broken', 2],
  ['missing', 3],
  ['private', 5],
]);
/** Refers to the name in the question, and gives it the address 192.0.2.7. */
const RECORD = Buffer.from('c00c000100010000003c0004c0000207', 'hex');

/** The first label selects the response code. The server ignores other names, and has only A records. */
async function serveNames(t: Test, dropCount = 0): Promise<string> {
  let count = 0;
  const socket = createSocket('udp4', (query, { port, address }) => {
    const code = CODES.get(query.toString('latin1', 13, 13 + query.readUInt8(12)));
    count += 1;
    if (code === undefined || count <= dropCount) return;
    const end = query.indexOf(0, 12) + 5;
    const records = code === 0 && query.readUInt16BE(end - 4) === 1 ? [RECORD] : [];
    const header = Buffer.from([0x81, 0x80 + code, 0, 1, 0, records.length, 0, 0, 0, 0]);
    socket.send([query.subarray(0, 2), header, query.subarray(12, end), ...records], port, address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  t.teardown(() => void socket.close());
  return `dns://127.0.0.1:${socket.address().port}`;
}

void t.test('a DNS server must return a record', async (t) => {
  const server = await serveNames(t);
  for (const [query, expected] of [
    ['shop.example', 'passes'],
    ['shop.example.#expect=192.0.2.7', 'passes'],
    ['shop.example#expect=192.0.2.8', 'failed: the response does not contain the expected text'],
    ['shop.example?type=aaaa', 'failed: the name has no AAAA record'],
    ['missing.example', 'failed: the name does not exist (NXDOMAIN)'],
    ['broken.example', 'unknown: DNS status SERVFAIL, which another server may have caused'],
    ['private.example', 'check-refused: DNS status REFUSED'],
  ] as const)
    t.equal(await verdict(`${server}/${query}`), expected, query);
  t.equal(await verdict(`${server}/silent.example`, 100), 'failed: no response within 0.1 s');
  t.equal(await runClientCheck(`${server}/shop.example`, 10_000), null, 'in a rehearsal');
  t.equal(checkLabel(`${server}/shop.example`, 0), `check 1 (${server})`);
});

void t.test('a DNS server that drops most queries passes', async (t) => {
  t.equal(await verdict(`${await serveNames(t, 3)}/shop.example`, 5000), 'passes');
});

void t.test('a closed DNS port fails', async (t) => {
  const socket = createSocket('udp4');
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  const { port } = socket.address();
  await once(socket.close(), 'close');
  t.match(await verdict(`dns://localhost:${port}/shop.example`), /^failed: no DNS server at/);
});

void t.test('a greeting must contain the expected text', async (t) => {
  const greeter = createServer((socket) => {
    socket.write('220 mail E');
    setTimeout(() => socket.write('SMTP\r\n'), 20);
  });
  const server = await listen(t, greeter, 'tcp');
  t.equal(await verdict(`${server}#expect=mail ESMTP`), 'passes');
  t.equal(await runClientCheck(`${server}#expect=mail ESMTP`, 10_000), null, 'in a rehearsal');
  t.match(await verdict(`${server}#expect=IMAP`, 500), /^failed: .* within 0.5 s$/);
  const closing = await listen(
    t,
    createServer((socket) => socket.end('421 busy')),
    'tcp',
  );
  t.match(await verdict(`${closing}#expect=220`), /^failed: .* does not contain/);
});

void t.test('a body must contain the expected text, of which a limited part is read', async (t) => {
  const head = 'HTTP/1.1 200 OK\r\n';
  for (const [response, expected] of [
    [`${head}\r\n{"state": "grün"}`, /^passes$/],
    [`${head}\r\n{"state": "red"}`, /^failed: .* does not contain/],
    [`${head}Content-Length: 99\r\n\r\n{`, /^failed/],
    ['HTTP/1.1 500 No\r\n\r\n"state": "grün"', /^failed: HTTP status 500$/],
    [`${head}\r\n${' '.repeat(2 ** 21)}"state": "grün"`, /^unknown: .* first 1 MiB$/],
    [`${head}Content-Encoding: gzip\r\n\r\n?`, /^unknown: the body is compressed$/],
    [`${head}A b: c\r\n\r\n?`, /^unknown: the body follows an invalid header$/],
  ] as const)
    t.match(await verdict(`${await serveRaw(t, response)}/#expect="state": "grün"`), expected);
});
