/** Runs preflight checks on a directory that plays the active node and then the standby. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { hostAgentContext, type Need } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import type { PreflightRequest } from '@holdfast/runners';
import type { Test } from 'tap';
import { Inspection, type InspectionHost } from '#src/preflight/inspection.js';
import { checkNeed } from '#src/preflight/needs.js';
import { operation } from '../support.ts';

export function place(t: Test): { directory: string; sh: (script: string) => string } {
  const directory = mkdtempSync('/tmp/holdfast-preflight-');
  chmodSync(directory, 0o755);
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  return {
    directory,
    sh: (script) =>
      execFileSync('sh', ['-ec', `umask 022; ${script}`], { cwd: directory, encoding: 'utf8' }),
  };
}

export function request(more: Partial<PreflightRequest> = {}): PreflightRequest {
  return {
    op: operation('ocf:test:app', 'preflight'),
    isActive: false,
    resources: [],
    sharedFiles: [],
    ...more,
  };
}

export async function inspect(
  need: Need,
  more: Partial<PreflightRequest> = {},
  ofHost: Partial<InspectionHost> = {},
): Promise<Inspection> {
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
  const { run } = hostAgentContext(processHost, { env, stateFolder: '', log: () => undefined });
  const { signal } = new AbortController();
  const host = { run, env, signal, processesOf: () => [], mayBeRunning: () => false, ...ofHost };
  const inspection = new Inspection(request(more), host);
  await checkNeed(inspection, need);
  return inspection;
}

export function codes({ problems }: { readonly problems: readonly { code: string }[] }): string {
  return [...new Set(problems.map(({ code }) => code))].join();
}
