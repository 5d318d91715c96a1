/** Prints the progress and the result of a patch that the daemons run. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, maskSecretsInMessage, monotonicNow, ok } from '@holdfast/base';
import { lengthText } from '@holdfast/base/length-text';
import { isPatchRunning, patchProgress } from '@holdfast/crm-status';
import type { PatchState } from '@holdfast/ipc';
import type { Outcome } from '../../../change/plan.ts';
import { openProgressLine } from '../../../change/progress.ts';
import { exitCodeOf } from '../../../change/run.ts';
import { type ChangeReport, withChangeReport } from '../../../core/change-report.ts';
import { callDaemonFromShell, type CrmShell, type ShellExitCode } from '../../../core/shell.ts';
import { patchFailure } from './connect.ts';

const POLL_MS = 1000;
/** A patch may restart the local daemon. */
const UNREACHABLE_MS_MAX = 300_000;

const RESULTS: Readonly<Record<PatchState['turns'][number]['result'], string>> = {
  pending: 'not patched',
  updated: 'patched',
  restarted: 'patched; Holdfast restarted',
  rebooted: 'patched and rebooted',
};

export function showPatch(outer: CrmShell, json: boolean): Promise<ShellExitCode> {
  return withChangeReport(outer, { json, dryRun: false }, async (shell, report) => {
    const found = await callDaemonFromShell(shell, 'patch.status', {});
    if (!found.ok) return exitCodeOf(shell, patchFailure(found.fault));
    const { patch } = found.value;
    report.planned({ patch: null });
    const ended =
      patch === null ? ok('No patch is recorded.') : await followPatch(shell, report, patch.id);
    if (ended.ok) shell.io.out(`${ended.value}\n`);
    return exitCodeOf(shell, ended);
  });
}

export async function followPatch(
  shell: CrmShell,
  report: Pick<ChangeReport, 'planned'>,
  id: string,
): Promise<Outcome<string>> {
  const ended = await awaitEnd(shell, id);
  if (!ended.ok) return ended;
  const { failure } = ended.value;
  report.planned({ patch: patchFields(ended.value) });
  shell.io.out(summaryText(ended.value));
  return failure === null
    ? ok('Both nodes are patched and online.')
    : fail([
        `the patch has stopped: ${failure.text}`,
        'correct the cause on each node that has it, and resume with crm cluster patch; a node in standby cannot take over until then',
        'to end the patch instead, run crm cluster changes --discard cluster',
      ]);
}

async function awaitEnd(shell: CrmShell, id: string): Promise<Outcome<PatchState>> {
  const display = openProgressLine(shell);
  const seen = { count: 0, loggedAt: monotonicNow(), reachedAt: monotonicNow() };
  try {
    for (let pauseMs = 0; ; pauseMs = POLL_MS) {
      await sleep(pauseMs);
      const found = await callDaemonFromShell(shell, 'patch.status', {});
      if (!found.ok && monotonicNow() - seen.reachedAt > UNREACHABLE_MS_MAX)
        return patchFailure(found.fault);
      if (!found.ok) {
        display.show('waiting for the daemon of this node');
        continue;
      }
      const { patch } = found.value;
      if (patch?.id !== id) return fail('the patch was discarded');
      for (const line of patch.log.slice(seen.count)) {
        display.close();
        shell.io.out(`${line}\n`);
        seen.loggedAt = monotonicNow();
      }
      if (!isPatchRunning(patch)) return ok(patch);
      Object.assign(seen, { count: patch.log.length, reachedAt: monotonicNow() });
      if (monotonicNow() - seen.loggedAt >= 3 * POLL_MS)
        display.show(progressText(patch, monotonicNow() - seen.loggedAt));
    }
  } finally {
    display.close();
  }
}

function progressText(patch: PatchState, elapsedMs: number): string {
  const { step } = patchProgress(patch);
  const place = step === null ? '' : `[${step.number}/${step.count}] `;
  const text = patch.waiting ?? step?.title ?? 'move the services back';
  return `${place}${lengthText(elapsedMs)}: ${text}`;
}

/** The command itself is omitted, because it may contain secrets. */
function patchFields({ id, phase, turns, services, failure }: PatchState): object {
  return {
    id,
    state: phase,
    nodes: turns,
    services,
    failure: failure && { ...failure, output: maskSecretsInMessage(failure.output) },
  };
}

export function summaryText({ turns, services, failure }: PatchState): string {
  const rows = [
    ...turns.map(({ node, result, isDone }) => {
      const isOpen = result !== 'pending' && !isDone;
      const isBroken = result === 'pending' && failure?.node === node && failure.output !== '';
      const text = isBroken
        ? 'the command did not succeed; the node may be partly patched'
        : RESULTS[result];
      return [node, `${text}${isOpen ? ', but unfinished' : ''}`] as const;
    }),
    ...services.map(({ name, outagesMs }) => {
      const lengths = outagesMs.map((ms) => `${(ms / 1000).toFixed(1)} s`);
      return [
        name,
        lengths.length === 0 ? 'not interrupted' : `interrupted for ${lengths.join(' and ')}`,
      ] as const;
    }),
  ];
  const width = Math.max(...rows.map(([name]) => name.length));
  const output =
    failure === null || failure.output === ''
      ? ''
      : `\nThe last output on ${failure.node}:\n${maskSecretsInMessage(failure.output).replace(/^/gm, '  ')}\n`;
  return `${output}\n${rows.map(([name, text]) => `${name.padEnd(width)}  ${text}\n`).join('')}\n`;
}
