/** Runs two real daemons with the fake fence agent, and `crm` against them. */
import type { ChildProcess } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import {
  clientOf,
  conf,
  endDaemon,
  newPlace,
  removePlace,
  rootOf,
  startDaemon,
  writeConf,
} from '@holdfast/daemon/test/support/daemons.js';
import type { Client } from '@holdfast/ipc';
import { FAKE_AGENTS } from './fake-agent.ts';

const CRM = programPath('crm');
const NAMES = ['haone', 'hatwo'] as const;

export type Pair = {
  readonly folder: string;
  readonly clients: readonly [Client, Client];
  readonly daemons: readonly [ChildProcess, ChildProcess];
  /** Runs `crm` on haone and returns all its output, followed by the exit code. */
  readonly crm: (words: string, input?: string) => Promise<string>;
};

/**
 * Starts both daemons with `agents` installed in addition to the fake ones, and calls `act` once both are members.
 * Always kills the daemons afterwards.
 */
export async function withPair(
  act: (pair: Pair) => Promise<void>,
  agents: Readonly<Record<string, string>> = {},
): Promise<void> {
  const place = newPlace();
  for (const name of NAMES) {
    writeConf(place, name, conf(place));
    const sbin = join(rootOf(place, name), 'usr/sbin');
    mkdirSync(sbin, { recursive: true });
    for (const [agent, script] of Object.entries({ ...FAKE_AGENTS, ...agents })) {
      writeFileSync(join(sbin, agent), `#!/bin/sh\n${script}\n`);
      chmodSync(join(sbin, agent), 0o755);
    }
  }
  const daemons = [startDaemon(place, 'haone'), startDaemon(place, 'hatwo')] as const;
  const clients: Client[] = [];
  try {
    const one = await clientOf(place, 'haone');
    const two = await clientOf(place, 'hatwo');
    clients.push(one, two);
    await eventually('both are members', async () => {
      const { ok: isThere, ...answer } = await one.call('cluster.status', {});
      return (isThere && 'value' in answer && isWhole(answer.value)) || answer;
    });
    await act({
      folder: place.folder,
      clients: [one, two],
      daemons,
      crm: (words, input) => runCrm(rootOf(place, 'haone'), words, input),
    });
  } finally {
    for (const client of clients) client.close();
    await Promise.all(daemons.map((daemon) => endDaemon(daemon, 'SIGKILL')));
    removePlace(place);
  }
}

function isWhole(status: {
  readonly ring: { readonly members: readonly string[] };
  readonly quorum: { readonly quorate: boolean };
  readonly controller: string;
}): boolean {
  return status.ring.members.length === 2 && status.quorum.quorate && status.controller === 'idle';
}

async function runCrm(root: string, words: string, input = ''): Promise<string> {
  const command = [
    process.execPath,
    CRM,
    '--force',
    ...words.split(' ').filter((word) => word !== ''),
  ];
  const env = { ...process.env, HOLDFAST_ROOT: root };
  const { code, out, err } = await runProgram(command, { env }, input);
  return `${out}${err}\nexit code ${code ?? 'none'}`;
}
