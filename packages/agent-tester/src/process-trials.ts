/** Trials for an agent that runs a program. */
import { chmodSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TrialResult } from './conformance/protocol.ts';
import { OCF, quoteShellWord } from '@holdfast/base';
import { readProcFile, readProcLink } from './sandbox.ts';
import { hasExitCode, type TrialRun, WAITING_SCRIPT } from './trial-run.ts';

/** The first process of the service, as the agent started it. */
export type ObservedService = {
  readonly argv: readonly string[];
  readonly name: string;
  readonly directory: string;
  readonly env: Readonly<Record<string, string>>;
  readonly uid: number;
  readonly gid: number;
  /** The parameter whose value begins with the program to run. */
  readonly programParameter: string | undefined;
};

const PROGRAM_PARAMETERS = [
  'command',
  'cmd',
  'binfile',
  'binary',
  'program',
  'daemon',
  'executable',
];
export const FIRST_ARGUMENT = /^\s*([^\s'"\\]+)(?=\s|$)/;
const PLACEHOLDER_COMMAND = /^(?:\S*\/)?(?:sleep inf(?:inity)?|tail -f \/dev\/null)$/;
const CLUSTER_VARIABLE = /^(?:OCF_|HA_|HOLDFAST_|PCMK_)/;

/** How long to wait for a program to initialize or fail. */
const SETTLE_MS = 500;
/** Processes that exit this soon after the start are helpers, not the service. */
const HELPERS_MS = 2000;
const PROBES_MAX = 5;

export async function observeService(run: TrialRun): Promise<ObservedService | undefined> {
  if (run.processes().length > 0) await sleep(HELPERS_MS);
  const first = run.processes().find(({ argv }) => argv.at(-1) !== 'holdfast-service-keeper');
  if (first === undefined) return undefined;
  const { pid, argv } = first;
  const status = readProcFile(pid, 'status');
  const id = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1]);
  const variables = readProcFile(pid, 'environ')
    .split('\0')
    .filter((entry) => /^\w+=/.test(entry) && !CLUSTER_VARIABLE.test(entry));
  return {
    argv,
    name: readProcFile(pid, 'comm').trim(),
    directory: readProcLink(pid, 'cwd') ?? '/',
    env: Object.fromEntries(
      variables.map((entry) => [
        entry.slice(0, entry.indexOf('=')),
        entry.slice(entry.indexOf('=') + 1),
      ]),
    ),
    uid: id('Uid'),
    gid: id('Gid'),
    programParameter: PROGRAM_PARAMETERS.find((name) =>
      FIRST_ARGUMENT.test(run.options.parameters[name] ?? ''),
    ),
  };
}

/** Replaces the program with a script that runs it as a child, in the foreground or as a daemon. */
export async function tryStartScript(
  run: TrialRun,
  { programParameter = '' }: ObservedService,
  isDaemon: boolean,
): Promise<TrialResult> {
  const value = run.options.parameters[programParameter] ?? '';
  const program = FIRST_ARGUMENT.exec(value)?.[1] ?? '';
  // The script must be readable by the service's user.
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-ra-script-'));
  chmodSync(directory, 0o755);
  const script = join(directory, 'start-script');
  const command = `${quoteShellWord(program)} "$@"`;
  writeFileSync(script, `#!/bin/sh\n${isDaemon ? `setsid ${command} &` : `${command}\nexit`}\n`, {
    mode: 0o755,
  });
  run.overrides = { [programParameter]: value.replace(FIRST_ARGUMENT, () => script) };
  try {
    // An agent may reject such a program, but the subsequent stop must still terminate it.
    const isStarted = hasExitCode(await run.call('start'), OCF.ok);
    await sleep(SETTLE_MS);
    const hasRun = isStarted || run.processes().length > 0;
    const result = await run.stop();
    return hasRun ? result : { untried: 'the agent did not run the test start script' };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Runs the command line that the agent ran, without the cluster's variables and state files. */
export async function tryProcessByHand(
  run: TrialRun,
  service: ObservedService,
): Promise<TrialResult> {
  const { argv, directory, env, uid, gid } = service;
  const untried = findReasonNotToRepeat(run, service);
  if (untried !== undefined) return { untried };
  const asUser =
    uid === process.getuid?.()
      ? []
      : ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups', '--'];
  run.adopted = run.sandbox.start([...asUser, ...argv], { directory, env }).pid;
  for (let probe = 1; ; probe += 1) {
    await sleep(SETTLE_MS);
    const monitor = await run.call('monitor');
    if (run.processes().length === 0)
      return {
        untried: "the service's command does not keep running when started without the agent",
      };
    if (!hasExitCode(monitor, OCF.notRunning) || probe === PROBES_MAX)
      return { monitor, ...(await run.stop()) };
  }
}

/**
 * Starts an unrelated process that has the same name as the service and the same program in its command line, but
 * different arguments.
 */
export async function tryProcessBystander(
  run: TrialRun,
  { name, argv }: ObservedService,
): Promise<TrialResult> {
  const link = join(mkdtempSync(join(run.directory, 'bystander-')), basename(name) || 'service');
  symlinkSync('/bin/sh', link);
  const command = [link, '-c', WAITING_SCRIPT, (argv[0] ?? '').replace(/:? .*/, ''), '--unrelated'];
  const bystander = await run.startBystander(`an unrelated process named ${name}`, '/', command);
  if (bystander === undefined) return { untried: 'no process with that name could be started' };
  const monitor = await run.call('monitor');
  const result = (await run.start()) ?? (await run.stop());
  const harmed = await run.findHarmed([bystander]);
  return harmed.length > 0 || hasExitCode(monitor, OCF.ok) ? { monitor, harmed } : result;
}

function findReasonNotToRepeat(
  { options }: TrialRun,
  { argv, programParameter }: ObservedService,
): string | undefined {
  if (/\s/.test(argv[0] ?? ''))
    return 'the service overwrites its command line, so the command cannot be rerun';
  if (argv.some((each) => each === options.tested.path || each.includes(options.resource)))
    return "the service's command line is specific to this resource";
  if (PLACEHOLDER_COMMAND.test(argv.join(' ')))
    return 'unrelated processes also run this command, so it does not identify the service';
  if (programParameter === undefined) return undefined;
  const program = basename(
    FIRST_ARGUMENT.exec(options.parameters[programParameter] ?? '')?.[1] ?? '',
  );
  if (argv.slice(0, 3).some((each) => basename(each) === program)) return undefined;
  return `${program} replaces itself with another program, so it can be identified only by its own PID file`;
}
