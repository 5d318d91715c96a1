#!/usr/bin/env node
// Equivalent of tool-client for hosts without Perl.
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { createConnection } from 'node:net';
import { basename, dirname } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const program = basename(process.argv[1]);
const directory = `${process.env.HOLDFAST_ROOT ?? ''}/run/holdfast`;
const SENT =
  /^(CIB_|DRBD_RESOURCE$|OCF_RESOURCE_INSTANCE$|OCF_RESKEY_(CRM_meta_|crm_feature_set$))/;
/** These calls pass the caller's resource parameters on to an agent. */
const runsAgent =
  program === 'crm_resource' && process.argv.some((word) => /^--(validate|force-)/.test(word));
/** Set in the background process, to the path of its PID file, or empty if it has none. */
const BACKGROUND = 'HOLDFAST_TOOL_BACKGROUND';

function message(kind, content) {
  const bytes = Buffer.from(content);
  const head = Buffer.alloc(5);
  head.write(kind);
  head.writeUInt32BE(bytes.length, 1);
  return Buffer.concat([head, bytes]);
}

/** Runs a file operation and returns the message that reports its result or error to the daemon. */
function attempt(operation) {
  try {
    return message('D', operation() ?? '');
  } catch (cause) {
    return message('F', cause.message);
  }
}

/**
 * Connects to the daemon. If the user may not open the main socket, falls back to the user's own socket and then to
 * the read-only socket.
 */
function connected(names = ['tools.sock', `tools-${process.geteuid()}.sock`, 'tools-read.sock']) {
  const path = `${directory}/${names[0]}`;
  return new Promise((resolve, reject) => {
    const socket = createConnection(path, () => resolve(socket));
    socket.once('error', (cause) => {
      const isNext = cause.code === 'EACCES' || (cause.code === 'ENOENT' && names.length === 2);
      if (isNext && names.length > 1) resolve(connected(names.slice(1)));
      else reject(new Error(`holdfastd does not answer on ${path}: ${cause.code}`));
    });
  });
}

async function* messages(socket) {
  let held = Buffer.alloc(0);
  for await (const chunk of socket) {
    held = Buffer.concat([held, chunk]);
    while (held.length >= 5 && held.length >= 5 + held.readUInt32BE(1)) {
      const end = 5 + held.readUInt32BE(1);
      yield [held.toString('latin1', 0, 1), held.subarray(5, end)];
      held = held.subarray(end);
    }
  }
}

function print(descriptor, bytes) {
  for (let at = 0; at < bytes.length;) {
    try {
      at += writeSync(descriptor, bytes, at);
    } catch (cause) {
      if (cause.code !== 'EAGAIN') return;
    }
  }
}

function save(bytes, mode = 0o666) {
  const end = bytes.indexOf(0);
  writeFileSync(bytes.toString('utf8', 0, end), bytes.subarray(end + 1), { mode });
}

/** Writes a file that only its owner can read, creating the directory if necessary. */
function saveSecret(bytes) {
  const path = bytes.toString('utf8', 0, bytes.indexOf(0));
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  save(bytes, 0o600);
}

/** Runs the command without the daemon, and exits. A call that needs the cluster reports `reason`. */
function runLocally(reason) {
  const local = fileURLToPath(new URL('tool-client-local', import.meta.url));
  const words = [program, reason, ...process.argv.slice(2)];
  process.exit(spawnSync(local, words, { stdio: 'inherit' }).status ?? 102);
}

async function call(isRepeated) {
  const socket = await connected().catch((cause) => {
    if (isRepeated) throw cause;
    runLocally(cause.message);
  });
  const variables = Object.entries(process.env).filter(
    ([name]) => SENT.test(name) || (runsAgent && name.startsWith('OCF_RESKEY_')),
  );
  socket.write(
    Buffer.concat([
      message('P', program),
      message('U', String(process.geteuid())),
      message('V', '1'),
      ...variables.map(([name, value]) => message('E', `${name}=${value}`)),
      ...process.argv.slice(2).map((word) => message('A', word)),
      message('G', ''),
    ]),
  );
  let repeat;
  for await (const [kind, bytes] of messages(socket)) {
    if (kind === 'O') print(1, bytes);
    else if (kind === 'E') print(2, bytes);
    else if (kind === 'I') socket.write(attempt(() => readFileSync(0)));
    else if (kind === 'R') socket.write(attempt(() => readFileSync(bytes.toString())));
    else if (kind === 'W') socket.write(attempt(() => save(bytes)));
    else if (kind === 'S') socket.write(attempt(() => saveSecret(bytes)));
    else if (kind === 'U') socket.write(attempt(() => rmSync(bytes.toString(), { force: true })));
    else if (kind === 'L') repeat = bytes.toString().split('\0');
    else if (kind === 'l') runLocally('this call runs without holdfastd');
    else if (kind === 'X') return { code: Number(bytes), repeat };
    // An unknown message type comes from a newer daemon. Uppercase types are requests and need a response; all others
    // are ignored.
    else if (/[A-Z]/.test(kind))
      socket.write(message('F', 'this client does not support the request'));
  }
  throw new Error('holdfastd ended before it had answered');
}

function toBackground(pidFile) {
  const env = { ...process.env, [BACKGROUND]: pidFile ?? '' };
  const child = spawn(process.execPath, process.argv.slice(1), {
    detached: true,
    stdio: 'ignore',
    env,
  });
  if (pidFile) writeFileSync(pidFile, `${child.pid}\n`);
  process.exit(0);
}

for (const signal of ['SIGTERM', 'SIGINT'])
  process.on(signal, () => {
    if (process.env[BACKGROUND]) rmSync(process.env[BACKGROUND], { force: true });
    process.exit(0);
  });

for (let repeat; ;) {
  let code = 102;
  try {
    const end = await call(repeat !== undefined);
    ({ code } = end);
    repeat = end.repeat ?? repeat;
  } catch (cause) {
    print(2, Buffer.from(`${program}: ${cause.message}\n`));
  }
  if (repeat === undefined) process.exit(code);
  const [seconds, isDaemon, pidFile] = repeat;
  if (isDaemon && process.env[BACKGROUND] === undefined) toBackground(pidFile);
  await wait(Number(seconds) * 1000);
}
