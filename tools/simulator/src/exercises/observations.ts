/** Reads a daemon's responses, status output and messages for an exercise. */
import { type ControllerState, dcWaitAt, type OperatorAnswer } from '@holdfast/controller';
import type { Host } from '@holdfast/world';
import type { EditOptions } from '../run/operator.ts';
import type { CibEdit } from '../steps/cib-edits.ts';
import type { Bench } from './bench.ts';
import type { Values } from './elements.ts';

export function controllerOf(bench: Bench, host: Host = bench.dc()): ControllerState {
  const state = host.daemon?.node.controller;
  bench.expect(state !== undefined, `the daemon of ${host.name} is running`);
  return state as ControllerState;
}

export function isConfigured(bench: Bench, resource: string): boolean {
  return bench
    .members()
    .every((host) =>
      controllerOf(bench, host).store.configuration.resources.some(({ id }) => id === resource),
    );
}

/** Returns a transient attribute as the DC sees it. */
export function attributeOf(bench: Bench, host: Host, name: string): string | undefined {
  return controllerOf(bench).replica.nodes.get(host.name)?.transientAttributes[name];
}

/** Returns the error code, or `accepted`. */
export function verdictOf(answer: OperatorAnswer): string {
  return answer.kind === 'fault' ? answer.fault.code : 'accepted';
}

/** Submits the edits at the same moment as separate changes, and returns their verdicts. */
export function submit(
  bench: Bench,
  edits: readonly (readonly [Host, CibEdit])[],
  options: EditOptions = {},
): readonly string[] {
  const verdicts = edits.map(() => 'pending');
  for (const [index, [host, edit]] of edits.entries())
    bench.stage.operator.edit(host, `change ${index + 1} of ${edits.length}`, edit, {
      ...options,
      onAnswer: (answer) => (verdicts[index] = verdictOf(answer)),
    });
  bench.eventually('every change has a response', () => !verdicts.includes('pending'));
  return verdicts;
}

export function expectEqual(bench: Bench, what: string, actual: unknown, wanted: unknown): void {
  const [found, expected] = [JSON.stringify(actual), JSON.stringify(wanted)];
  bench.expect(found === expected, `${what} is ${expected}, not ${found}`);
}

/** Waits until the DC gives a reason that mentions `subject`. Returns the time for which it still intends to wait. */
export function expectDcWait(bench: Bench, subject: string): number {
  const wait = (): ReturnType<typeof dcWaitAt> => dcWaitAt(controllerOf(bench), bench.dc().now());
  bench.eventually(
    `the DC reports a wait for ${subject}`,
    () => wait()?.reason.includes(subject) === true,
  );
  return wait()?.inMs ?? Infinity;
}

/** Calls `intervene` just before the host handles the next command with these fields. The result reports if it has. */
export function intercept(
  bench: Bench,
  host: Host,
  fields: Values,
  intervene: () => void,
): () => boolean {
  let isSeen = false;
  bench.on('delivered', ({ node, payload }) => {
    if (isSeen || node !== host.name) return;
    const text = new TextDecoder().decode(payload);
    isSeen = Object.entries(fields).every(([name, value]) => text.includes(`"${name}":"${value}"`));
    if (isSeen) intervene();
  });
  return () => isSeen;
}
