import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  connectOverSsh,
  type SshConnection,
  type SshOptions,
  type SshQuestions,
} from '#src/index.js';
import t, { type Test } from 'tap';
import { newSshKey, startSshHost, type SshHost, type SshHostOptions } from './ssh-host.js';

const HOST_KEY = newSshKey();
const OUR_KEY = newSshKey();

/** Creates a directory like `~/.ssh` with the client key, and starts a host that accepts this key. */
async function bench(
  t: Test,
  host: Partial<SshHostOptions> = {},
): Promise<{ host: SshHost; folder: string; options: SshOptions }> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-remote-'));
  const started = await startSshHost({
    hostKey: HOST_KEY.private,
    authorizedKeys: [OUR_KEY.public],
    ...host,
  });
  t.teardown(() => {
    started.close();
    rmSync(folder, { recursive: true });
  });
  writeFileSync(join(folder, 'id_ed25519'), OUR_KEY.private);
  return { host: started, folder, options: { sshDirectory: folder, agentSocket: '' } };
}

/** Simulates a user at a terminal who gives these answers, and records the prompts. */
function person(
  answers: readonly (string | boolean)[],
): SshQuestions & { readonly asked: readonly string[] } {
  const asked: string[] = [];
  const left = [...answers];
  return {
    asked,
    confirm: (question) => {
      asked.push(question);
      return Promise.resolve(left.shift() === true);
    },
    secret: (prompt) => {
      asked.push(prompt);
      return Promise.resolve(left.shift()?.toString());
    },
  };
}

async function connect(
  t: Test,
  { host, options }: Awaited<ReturnType<typeof bench>>,
  more: SshOptions = {},
  user = 'root',
): Promise<SshConnection> {
  const target = { host: '127.0.0.1', port: host.port, user };
  const connected = await connectOverSsh(target, { ...options, ...more });
  if (!connected.ok) throw new Error(connected.fault);
  t.teardown(connected.value.end);
  return connected.value;
}

async function refusal(
  { host, options }: Awaited<ReturnType<typeof bench>>,
  more: SshOptions = {},
): Promise<string> {
  const target = { host: '127.0.0.1', port: host.port, user: 'root' };
  const connected = await connectOverSsh(target, { ...options, ...more });
  return connected.ok ? 'no refusal' : connected.fault;
}

void t.test('an unknown host key is shown, confirmed once, and then remembered', async (t) => {
  const place = await bench(t);
  const unasked = await refusal(place);
  const shown = /SHA256:[\w+/]{43}/.exec(unasked)?.[0] ?? '';
  t.match(unasked, /is unknown; verify .* then repeat the command in a terminal/);

  const doubtful = person([false]);
  t.equal(await refusal(place, { questions: doubtful }), 'nothing was done');
  t.match(doubtful.asked, [shown]);

  writeFileSync(join(place.folder, 'known_hosts'), '#no-final-newline');
  await connect(t, place, { questions: person([true]) });
  const nobody = person([]);
  await connect(t, place, { questions: nobody });
  t.same(nobody.asked, []);

  const moved = await bench(t, { hostKey: newSshKey().private });
  const port = `[127.0.0.1]:${moved.host.port}`;
  const line = readFileSync(join(place.folder, 'known_hosts'), 'utf8').split(' ').slice(1);
  writeFileSync(join(moved.folder, 'known_hosts'), `${port} ${line.join(' ')}`);
  t.match(await refusal(moved, { questions: person([true]) }), /does not match known_hosts/);
});

void t.test('a host key given as an option is checked without a prompt', async (t) => {
  const place = await bench(t);
  const shown = /SHA256:[\w+/]{43}/.exec(await refusal(place))?.[0] ?? '';
  t.match(
    await refusal(place, { hostKeys: ['SHA256:other'] }),
    `is ${shown}, expected SHA256:other`,
  );
  await connect(t, place, { hostKeys: ['SHA256:other', shown] });
  await connect(t, place);
});

void t.test('the key passphrase and then a password are prompted for on a terminal', async (t) => {
  const place = await bench(t, { password: 'tea' });
  await connect(t, place, { questions: person([true]) });
  const sealed = newSshKey('secret');
  writeFileSync(join(place.folder, 'id_ed25519'), sealed.private);
  t.match(await refusal(place), /without a terminal/);
  const questions = person(['secret', 'coffee', 'tea']);
  await connect(t, place, { questions });
  t.match(questions.asked, [/^Passphrase for/, /^Password for root/, /^Password for root/]);
});

void t.test('an unreadable key file is reported, and the next one is tried', async (t) => {
  const place = await bench(t);
  await connect(t, place, { questions: person([true]) });
  const file = join(place.folder, 'id_ed25519');
  rmSync(file);
  mkdirSync(file);
  const said = `could not log in to 127.0.0.1 as root; could not read private key ${file}: EISDIR`;
  t.match(await refusal(place), said);
  t.match(await refusal(place, { identityFile: file }), said);
  writeFileSync(join(place.folder, 'id_rsa'), OUR_KEY.private);
  await connect(t, place);
});

void t.test(
  'commands receive their arguments and input unchanged, and report their exit status',
  async (t) => {
    const place = await bench(t);
    const { run } = await connect(t, place, { questions: person([true]) });
    const words = ["it's", '$HOME `id`', 'a\nb', ''];
    const printed = await run(['printf', '[%s]', ...words]);
    t.match(printed, { ok: true, value: { code: 0 } });
    if (printed.ok) t.equal(printed.value.stdout.toString(), "[it's][$HOME `id`][a\nb][]");
    const failed = await run(['sh', '-c', 'cat >&2; exit 3'], { input: 'from outside' });
    t.match(failed, { ok: true, value: { code: 3, stderr: 'from outside' } });
    t.match(await run(['sleep', '20'], { timeoutMs: 100 }), { ok: false, fault: /0.1 s/ });
  },
);

void t.test('a lost connection is reported clearly, during and after a command', async (t) => {
  const place = await bench(t);
  const { run, readFile, writeFile } = await connect(t, place, { questions: person([true]) });
  const lost = {
    ok: false,
    fault: /^the connection to 127\.0\.0\.1 was lost; check that the host is up/,
  };
  const during = run(['sleep', '20'], { onOutput: () => undefined });
  await eventuallyValue(
    'the host receives the command',
    () => place.host.commands,
    (seen) => seen.length > 0,
  );
  place.host.close();
  t.match(await during, lost);
  t.match(await run(['true']), lost);
  t.match(await readFile('/etc/hostname'), lost);
  t.match(await writeFile(join(place.folder, 'file'), 'text'), lost);
});

void t.test('a missing private key is reported before connecting', async (t) => {
  const place = await bench(t);
  const identityFile = join(place.folder, 'nothing');
  t.equal(
    await refusal(place, { identityFile }),
    `private key file ${identityFile} does not exist`,
  );
});

void t.test('files are written completely with their mode, and can be read back', async (t) => {
  const place = await bench(t);
  const { readFile, writeFile } = await connect(t, place, { questions: person([true]) });
  const path = join(place.folder, "it's new/authkey");
  const content = Buffer.from(Array.from({ length: 100_000 }, (_, index) => index % 256));
  t.match(await readFile(path), { ok: true, value: undefined });
  t.match(await writeFile(path, content), { ok: true });
  t.equal(statSync(path).mode & 0o777, 0o600);
  const read = await readFile(path);
  t.ok(read.ok && read.value?.equals(content));
  t.match(await writeFile(path, 'text', 0o644), { ok: true });
  t.equal(statSync(path).mode & 0o777, 0o644);
  t.match(await writeFile('/proc/nothing/here', 'text'), { ok: false, fault: /could not write/ });
  t.notMatch(place.host.commands.join('\n'), 'text');
});

void t.test('a non-root user uses sudo, and the password appears on no command line', async (t) => {
  const bin = mkdtempSync(join(tmpdir(), 'holdfast-sudo-'));
  t.teardown(() => {
    rmSync(bin, { recursive: true });
  });
  mkdirSync(bin, { recursive: true });
  // Behaves like sudo: -n never prompts, and -S reads the password. Like sudo-rs, it discards the rest of its buffer.
  const sudo = `#!/bin/sh\n[ "$1" = -n ] && exit 1\npassword=$(dd bs=8K count=1 status=none | head -n 1)\n[ "$password" = tea ] || exit 1
while [ "$1" != -- ]; do shift; done; shift\nASROOT=yes exec "$@"\n`;
  writeFileSync(join(bin, 'sudo'), sudo);
  chmodSync(join(bin, 'sudo'), 0o755);
  const place = await bench(t, { env: { PATH: `${bin}:${process.env['PATH'] ?? ''}` } });
  const questions = person([true, 'coffee', 'tea']);
  const { run, writeFile, readFile } = await connect(t, place, { questions, asRoot: true }, 'anna');
  const ran = await run(['sh', '-c', 'echo $ASROOT; cat'], { input: 'the input' });
  t.equal(ran.ok && ran.value.stdout.toString(), 'yes\nthe input');
  const path = join(place.folder, 'file');
  await writeFile(path, 'content');
  t.match(await readFile(path), { ok: true, value: Buffer.from('content') });
  t.notMatch(place.host.commands.join('\n'), 'tea');
});

void t.test('each connection error has a message that says what to do', async (t) => {
  const place = await bench(t);
  const at = (host: string, port: number): Promise<string> =>
    connectOverSsh({ host, port, user: 'root' }, place.options).then((answer) =>
      answer.ok ? 'connected' : answer.fault,
    );
  const { port } = place.host;
  place.host.close();
  t.match(
    await at('127.0.0.1', port),
    /no SSH server is listening on 127.0.0.1 port \d+; install openssh-server/,
  );
  t.match(await at('x'.repeat(64), 22), /could not resolve host name x+; specify its address/);
});

void t.test('output from login scripts does not reach a file or a command result', async (t) => {
  const loginScript = `printf 'Welcome\\nno newline'; echo 'stty: error' >&2; trap 'echo Bye' EXIT`;
  const place = await bench(t, { loginScript });
  const { run, readFile, writeFile } = await connect(t, place, { questions: person([true]) });
  const content = Buffer.from(Array.from({ length: 70_000 }, (_, index) => index % 256));
  const file = join(place.folder, 'key');
  t.match(await writeFile(file, content), { ok: true });
  t.same(await readFile(file), { ok: true, value: content });
  let streamed = '';
  const ran = await run(['echo', 'result'], { onOutput: (text) => (streamed += text) });
  t.same(ran, { ok: true, value: { code: 0, stdout: Buffer.from('result\n'), stderr: '' } });
  t.equal(streamed, 'result\n');
});

void t.test(
  'a login that does not run the command is an error, even with exit code 0',
  async (t) => {
    const place = await bench(t, { loginScript: 'echo Please log in as debian.; exit 0' });
    const { readFile } = await connect(t, place, { questions: person([true]) });
    t.match(await readFile('/etc/hostname'), {
      ok: false,
      fault: /did not run the command \(Please log in as debian\.\)/,
    });
  },
);

void t.test('a login that cannot run sudo is closed', async (t) => {
  const place = await bench(t, { loginScript: 'exit 1' });
  const options = { ...place.options, asRoot: true, questions: person([true]) };
  const target = { host: '127.0.0.1', port: place.host.port, user: 'anna' };
  t.match(await connectOverSsh(target, options), { ok: false, fault: /did not run the command/ });
  await eventuallyValue(
    'the connection closes',
    place.host.openConnections,
    (count) => count === 0,
  );
});

void t.test('a recorded host key is trusted, and any other key is rejected', async (t) => {
  const place = await bench(t);
  const other = { recordedHostKeys: [newSshKey().public], questions: person([true]) };
  t.match(await refusal(place, other), /the host key of 127\.0\.0\.1 has changed/);
  await connect(t, place, { recordedHostKeys: [HOST_KEY.public] });
});

void t.test('an open prompt is canceled when the host closes the connection', async (t) => {
  const place = await bench(t);
  let prompt: AbortSignal | undefined;
  const confirm = (_question: string, signal?: AbortSignal): Promise<boolean> => {
    prompt = signal;
    place.host.close();
    return new Promise(() => undefined);
  };
  await refusal(place, { questions: { ...person([]), confirm } });
  t.equal(prompt?.aborted, true);
});
