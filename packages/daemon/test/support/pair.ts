/** Starts two real daemons, and runs `crm` on either of them. */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { EndedProgram } from '@holdfast/base/test/run-program.js';
import { TestCluster } from '@holdfast/harness/cluster.js';
import type { Test } from 'tap';

export type DaemonPair = {
  readonly cluster: TestCluster;
  /** Runs `crm` on a node. `line` is split at spaces. */
  readonly crm: (node: string, line: string, input?: string) => Promise<EndedProgram>;
  readonly configure: (...lines: readonly string[]) => Promise<void>;
  /** Repeats the command until its output matches all patterns, and returns that output. */
  readonly waitFor: (node: string, line: string, ...patterns: readonly RegExp[]) => Promise<string>;
  /** Writes an executable shell script under the root directory of both nodes. */
  readonly install: (path: string, script: string) => void;
};

export async function startDaemonPair(t: Test, tokenMs = 3000): Promise<DaemonPair> {
  const cluster = new TestCluster();
  t.teardown(async () => {
    // A clean shutdown stops the services that the test has started.
    await Promise.all(cluster.nodes.map((node) => node.stop('SIGTERM')));
    await cluster.close();
  });
  await cluster.start({ tokenMs });
  const crm: DaemonPair['crm'] = (node, line, input) => cluster.node(node).crm(line, input);
  const pair: DaemonPair = {
    cluster,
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
      cluster.install(path, script);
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
