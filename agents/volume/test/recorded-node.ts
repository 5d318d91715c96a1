/** Runs the agent on recordings of DRBD 9, which a test can vary. */
import type { Outcome } from '@holdfast/agent';
import {
  type AgentTestHost,
  createAgentTestHost,
  type TestHostAnswer,
} from '@holdfast/agent/test-host';
import { recordedAnswers } from '@holdfast/drbd/test/recordings.js';
import { agent } from '@holdfast/volume';

const CHANGE = /^drbd\w+ (up|adjust|attach|detach|down|connect|disconnect) /;

export class RecordedNode {
  readonly host: AgentTestHost;
  isUp = true;
  /** Replaces fields of `drbdsetup status --json`. */
  fields: Record<string, unknown> = {};
  parameters: Record<string, string> = {};
  /** Overrides the result of a command. */
  answer: (line: string) => TestHostAnswer = () => undefined;

  constructor(node: 'n1' | 'n2', state: string) {
    const answers = recordedAnswers(node, state);
    const run = (words: readonly string[]): TestHostAnswer => {
      const line = words.join(' ');
      return this.answer(line) ?? this.#replay(line, answers.get(line)?.output ?? '');
    };
    this.host = createAgentTestHost({ node, run });
  }

  get score(): string | undefined {
    return this.host.nodeAttributes.get('master-disk')?.get(this.host.node);
  }

  get report(): string | undefined {
    return this.host.nodeAttributes.get('volume-disk-disk')?.get(this.host.node);
  }

  get isSuperseded(): boolean {
    return (
      this.host.nodeAttributes.get('volume-disk-disk-superseded')?.has(this.host.node) === true
    );
  }

  /** The commands that have changed DRBD's state, or have tried to. */
  get changes(): readonly string[] {
    return this.host.commands.filter((line) => CHANGE.test(line));
  }

  setPeerReport(report: string): void {
    this.host.nodeAttributes.set('volume-disk-disk', new Map([['peer', report]]));
  }

  perform(task: string, interval = '0'): Promise<Outcome> {
    const meta = { CRM_meta_on_node: this.host.node, CRM_meta_interval: interval };
    const parameters = { drbd_resource: 'shop', ...meta, ...this.parameters };
    return agent.perform({ task, resource: 'disk', parameters }, this.host);
  }

  /** Runs monitors 10 s apart, and returns the last result with its warnings as text. */
  async monitor(count = 1): Promise<{ readonly code: number; readonly warnings: string }> {
    if (count > 1) await this.monitor(count - 1);
    await this.host.sleep(10_000);
    const { code, warnings = [] } = await this.perform('monitor', '10000');
    return { code, warnings: JSON.stringify(warnings) };
  }

  reboot(): void {
    this.isUp = false;
    for (const path of this.host.fileTexts.keys())
      if (path.startsWith('/run/')) this.host.fileTexts.delete(path);
  }

  #replay(line: string, output: string): string {
    if (line === 'drbdadm up shop') this.isUp = true;
    if (line === 'drbdsetup down shop') this.isUp = false;
    if (line === 'drbdsetup secondary shop') this.fields['role'] = 'Secondary';
    if (line !== 'drbdsetup status --json') return output;
    return this.isUp
      ? JSON.stringify(JSON.parse(output), (key, value: unknown) => this.fields[key] ?? value)
      : '[]';
  }
}
