/**
 * Runs the command of a patch on this host, and reboots it. The command has its own systemd unit, so that it outlives
 * the daemon, and nothing here ever stops it.
 */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdir, open, readFile, readlink, realpath, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorMessage, parseJson } from '@holdfast/base';
import { installedFolder } from '@holdfast/base/installation';
import { replaceFile } from '@holdfast/base/replace-file';
import { PATCH_DIRECTORY, PATCH_OUTPUT_PATH } from '@holdfast/crm-status';
import { checkNextKernelForDrbd, type DrbdCommandEnd } from '@holdfast/drbd';
import type { PatchState } from '@holdfast/ipc';
import { spawnUnprotected } from '@holdfast/runners';
import type { CommandRun, PatchHost } from './protocol.ts';
import {
  APT_SETTINGS,
  FIND_ACTIVITY,
  FIND_REBOOT_REASON,
  PATCH_UNIT,
  unitScript,
  UPGRADE,
} from './script.ts';

type Begun = { readonly id: string; readonly attempt: number };

export type HostQuestions = {
  readonly activity: boolean;
  readonly reboot: boolean;
  readonly hasVolumes: boolean;
};

const PROGRAM_MS_MAX = 60_000;
const OUTPUT = { bytesMax: 4096, linesMax: 20 };

const pathOf = (name: string): string => join(PATCH_DIRECTORY, name);
const readText = (path: string): Promise<string> => readFile(path, 'utf8').catch(() => '');

export class HostPatcher {
  readonly #daemon = randomUUID();
  #departure: PatchHost['departure'];
  /** Set if the command could not even be recorded, for example on a full disk. */
  #refused: (Begun & CommandRun) | undefined;

  /** A host whose activity has not been queried counts as busy. */
  async inspect({ id }: PatchState, asks: HostQuestions): Promise<PatchHost> {
    // The unit is queried first, because it ends only after it has written the exit code.
    const activity = asks.activity ? await runScript(FIND_ACTIVITY) : 'unit';
    const run = this.#refused ?? (await readRun(activity.includes('unit')));
    const isNextBootChecked = asks.reboot && asks.hasVolumes;
    return {
      boot: (await readText('/proc/sys/kernel/random/boot_id')).trim(),
      daemon: this.#daemon,
      run: run?.id === id ? run : undefined,
      isBusy: activity !== '',
      needsReboot: asks.reboot && (await runScript(FIND_REBOOT_REASON)) !== '',
      needsRestart: asks.reboot && (await isDaemonOutdated()),
      bootProblem: isNextBootChecked
        ? await checkNextKernelForDrbd({ run: runProgram })
        : undefined,
      departure: this.#departure,
    };
  }

  async startCommand({ id, attempt, job }: PatchState): Promise<void> {
    const needsRepair = ((await readRun(false))?.outcome ?? 'succeeded') !== 'succeeded';
    this.#refused = undefined;
    this.#departure = undefined;
    try {
      await mkdir(PATCH_DIRECTORY, { recursive: true, mode: 0o700 });
      for (const name of ['begun', 'exit', 'output.log'])
        await rm(pathOf(name), { recursive: true, force: true });
      const files = {
        'apt.conf': APT_SETTINGS,
        'command.sh': `${job.line ?? UPGRADE}\n`,
        'run.sh': unitScript(needsRepair),
        'run.json': JSON.stringify({ id, attempt }),
      };
      for (const [name, text] of Object.entries(files))
        await replaceFile(pathOf(name), text, { mode: 0o600 });
      await startUnit();
    } catch (cause) {
      this.#refused = { id, attempt, outcome: 'failed', code: 126, output: errorMessage(cause) };
    }
  }

  async depart(kind: 'reboot' | 'restart'): Promise<void> {
    // The last query was made before the state was saved. Without a departure, the patch decides again.
    if ((await runScript(FIND_ACTIVITY)) !== '') return;
    const words = kind === 'reboot' ? ['reboot'] : ['--no-block', 'restart', 'holdfast.service'];
    const end = await runProgram(['systemctl', ...words]);
    // The shutdown may kill systemctl before it exits.
    this.#departure = { error: (end.code ?? 0) === 0 ? undefined : end.stderr.trim() };
  }
}

/** Daemons that the command starts remain when the unit ends. */
async function startUnit(): Promise<void> {
  const { code, stderr, failure } = await runProgram([
    ...['systemd-run', '--quiet', '--collect', `--unit=${PATCH_UNIT}`],
    ...['--description=Command of crm cluster patch', `--working-directory=${PATCH_DIRECTORY}`],
    ...['--property=KillMode=process', '--property=OOMPolicy=continue'],
    ...['/bin/sh', pathOf('run.sh')],
  ]);
  if (code !== 0) throw new Error(stderr.trim() || failure);
}

async function readRun(isActive: boolean): Promise<(Begun & CommandRun) | undefined> {
  const begun = parseJson(await readText(pathOf('run.json'))) as Begun | undefined;
  if (begun === undefined) return undefined;
  const exit = await readText(pathOf('exit'));
  const code = /^\d+\n$/.test(exit) ? Number(exit) : undefined;
  if (code === 0) return { ...begun, code, outcome: 'succeeded', output: '' };
  const unfinished = isActive ? 'running' : 'interrupted';
  const output = await readOutputEnd().catch(() => '');
  return { ...begun, code, outcome: code === undefined ? unfinished : 'failed', output };
}

async function readOutputEnd(): Promise<string> {
  const file = await open(PATCH_OUTPUT_PATH);
  try {
    const position = Math.max(0, (await file.stat()).size - OUTPUT.bytesMax);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(OUTPUT.bytesMax), { position });
    return buffer
      .toString('utf8', 0, bytesRead)
      .split(/[\r\n]+/)
      .map((line) => line.replace(/\p{Cc}/gu, ' ').trimEnd())
      .filter((line) => line !== '')
      .slice(-OUTPUT.linesMax)
      .join('\n');
  } finally {
    await file.close();
  }
}

/** Each version has its own directory next to the link `current`. Node.js is in another package. */
async function isDaemonOutdated(): Promise<boolean> {
  const own = dirname(installedFolder('libexec'));
  const current = await realpath(join(own, '..', 'current')).catch(() => own);
  return current !== own || (await readlink('/proc/self/exe')).endsWith(' (deleted)');
}

async function runScript(script: string): Promise<string> {
  const { code, stdout, failure } = await runProgram(['sh', '-c', `${script}\nexit 0`]);
  if (code !== 0) throw new Error(`cannot inspect the host: ${failure?.split('\n')[0] ?? ''}`);
  return stdout.trim();
}

function runProgram([file = '', ...words]: readonly string[]): Promise<DrbdCommandEnd> {
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/usr/bin:/sbin:/bin`, LC_ALL: 'C' };
  return new Promise((resolve) => {
    spawnUnprotected(() =>
      execFile(file, words, { cwd: '/', env, timeout: PROGRAM_MS_MAX }, (error, stdout, stderr) => {
        const failed = typeof error?.code === 'number' ? error.code : undefined;
        resolve({ code: error === null ? 0 : failed, stdout, stderr, failure: error?.message });
      }),
    );
  });
}
