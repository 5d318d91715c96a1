/** Starts two real daemons, and runs `crm` on either of them. */
import type { ChildProcess } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import type { Test } from 'tap';
import {
  clientOf,
  conf,
  endDaemon,
  newPlace,
  type Place,
  removePlace,
  rootOf,
  startDaemon,
  waitForMembers,
  writeConf,
} from './daemons.ts';

const NODES = ['haone', 'hatwo'] as const;

export type DaemonPair = {
  readonly place: Place;
  readonly daemons: Map<string, ChildProcess>;
  /** Runs `crm` on a node. `line` is split at spaces. */
  readonly crm: (node: string, line: string, input?: string) => Promise<EndedProgram>;
  readonly configure: (...lines: readonly string[]) => Promise<void>;
  /** Repeats the command until its output matches all patterns, and returns that output. */
  readonly waitFor: (node: string, line: string, ...patterns: readonly RegExp[]) => Promise<string>;
  /** Writes an executable shell script under the root directory of both nodes. */
  readonly install: (path: string, script: string) => void;
};

export async function startDaemonPair(t: Test): Promise<DaemonPair> {
  const place = newPlace();
  chmodSync(place.folder, 0o755);
  for (const name of NODES)
    writeConf(place, name, conf(place).replace('token: 1000', 'token: 3000'));
  const daemons = new Map<string, ChildProcess>(
    NODES.map((name) => [name, startDaemon(place, name)]),
  );
  const crm: DaemonPair['crm'] = (node, line, input = '') => {
    const env = { ...process.env, HOLDFAST_ROOT: rootOf(place, node) };
    return runProgram([process.execPath, programPath('crm'), ...line.split(' ')], { env }, input);
  };
  t.teardown(async () => {
    await Promise.all([...daemons.values()].map((daemon) => endDaemon(daemon, 'SIGTERM')));
    removePlace(place);
  });
  const client = await clientOf(place, 'haone');
  await waitForMembers(client, NODES);
  client.close();
  const pair: DaemonPair = {
    place,
    daemons,
    crm,
    configure: async (...lines) => {
      const { code, err } = await crm('haone', '--force configure', `${lines.join('\n')}\n`);
      if (code !== 0) throw new Error(err);
    },
    waitFor: (node, line, ...patterns) =>
      eventuallyValue(
        `crm ${line} on ${node} prints ${patterns.join(' and ')}`,
        async () => (await crm(node, line)).out,
        (out) => patterns.every((pattern) => pattern.test(out)),
      ),
    install: (path, script) => {
      for (const file of NODES.map((name) => join(rootOf(place, name), path))) {
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
      }
    },
  };
  await pair.configure('property stonith-enabled=false');
  return pair;
}

/** Returns an OCF agent that keeps a state file. Each hook runs at the start of its action. */
export function ocfScript(hooks: { start?: string; stop?: string; monitor?: string }): string {
  return `state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE.on
case $1 in
meta-data) echo '<resource-agent name="t"><parameters><parameter name="pin" private="1"><content type="string"/></parameter></parameters><actions/></resource-agent>';;
start) ${hooks.start ?? ':'}; touch "$state";;
stop) ${hooks.stop ?? ':'}; rm -f "$state";;
monitor) [ -e "$state" ] || exit 7; ${hooks.monitor ?? ':'};;
esac
exit 0`;
}
