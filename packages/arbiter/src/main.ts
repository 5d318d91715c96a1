#!/usr/bin/env node
/** Entry point of `holdfast arbiter`, which runs the server and its local administration commands. */
import { errorMessage, formatProgramHelp, type Note } from '@holdfast/base';
import { importCertificateSet, makeClusterCertificate } from './certificate-set.ts';
import { ARBITER_HELP, type ArbiterOptions, parseCommand } from './options.ts';
import { ArbiterServer } from './server.ts';
import { formatStatus } from './status.ts';
import { openStatusSocket, readStatusSocket } from './status-socket.ts';

const EXIT = { ok: 0, failed: 1, usage: 64 };

/** The numeric levels from which the systemd journal reads a line's severity. */
const SYSLOG_LEVELS = { critical: 2, error: 3, warning: 4, notice: 5, info: 6, debug: 7 };

function log({ severity, text }: Note): void {
  const prefix = process.env['JOURNAL_STREAM'] === undefined ? '' : `<${SYSLOG_LEVELS[severity]}>`;
  process.stderr.write(`${prefix}${text}\n`);
}

function say(sentence: string): void {
  process.stderr.write(`holdfast arbiter: ${sentence}\n`);
}

async function serve(options: ArbiterOptions): Promise<number> {
  const server = new ArbiterServer(options, log);
  await server.listen();
  const statusSocket = await openStatusSocket(options.socket, () => server.status());
  process.stdout.write(`listening on port ${options.port}\n`);
  await new Promise<void>((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, resolve);
  });
  statusSocket.close();
  await server.close();
  return EXIT.ok;
}

async function printStatus(
  { socket }: ArbiterOptions,
  name: string | undefined,
  isJson: boolean,
): Promise<number> {
  const { clusters } = await readStatusSocket(socket);
  const chosen = clusters.filter((cluster) => name === undefined || cluster.name === name);
  if (name !== undefined && chosen.length === 0) {
    say(`no node of cluster "${name}" is connected`);
    return EXIT.failed;
  }
  const status = { clusters: chosen };
  process.stdout.write(isJson ? `${JSON.stringify(status)}\n` : formatStatus(status));
  return EXIT.ok;
}

async function main(argv: readonly string[]): Promise<number> {
  const parsed = parseCommand(argv);
  if (!parsed.ok) {
    say(`${parsed.fault} (holdfast arbiter --help)`);
    return EXIT.usage;
  }
  const command = parsed.value;
  switch (command.kind) {
    case 'help':
      process.stdout.write(formatProgramHelp(ARBITER_HELP));
      return EXIT.ok;
    case 'serve':
      return serve(command.options);
    case 'status':
      return printStatus(command.options, command.cluster, command.isJson);
    case 'certificate':
      process.stdout.write(makeClusterCertificate(command.options.folder, command.cluster));
      return EXIT.ok;
    case 'import': {
      const fault = importCertificateSet(command.options.folder, command.database);
      if (fault !== undefined) {
        say(fault);
        return EXIT.failed;
      }
      process.stdout.write('Restart the arbitrator to use the imported certificates.\n');
      return EXIT.ok;
    }
  }
}

// Skip the first argument, which is `arbiter`.
main(process.argv.slice(3)).then(
  (code) => {
    process.exitCode = code;
  },
  (cause: unknown) => {
    say(errorMessage(cause));
    process.exitCode = EXIT.failed;
  },
);
