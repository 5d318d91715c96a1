/** Runs the runners in a separate process, so that a test can kill it in the middle of an operation. */
import { existsSync } from 'node:fs';
import { callId, milliseconds, resourceId } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import { createRunners } from '@holdfast/runners';
import { DEVICE_RUN } from './support.ts';

type Asked = Pick<Operation, 'agent' | 'task' | 'parameters'> & { readonly plugins: string[] };

const [root = '', text = ''] = process.argv.slice(2);
const { plugins, ...asked } = JSON.parse(text) as Asked;
const say = (what: unknown): void => {
  process.stdout.write(`${JSON.stringify(what)}\n`);
};
const runners = createRunners({
  root,
  ocfPaths: [`${root}/ocf`],
  fencePaths: [`${root}/sbin`],
  plugins,
  log: say,
  onExit: (_, result) => {
    say(result);
  },
  onFenceExit: (_, end) => {
    say(end);
  },
});

const { class: standard, provider, type } = asked.agent;
if (asked.task === 'meta-data') void runners.metadata(`${standard}:${provider}:${type}`).then(say);
else if (asked.task === 'off') runners.runFence(callId(1), { ...DEVICE_RUN, agent: type });
else {
  runners.run(callId(1), {
    ...asked,
    resource: resourceId('web'),
    intervalMs: milliseconds(0),
    timeoutMs: milliseconds(20_000),
    startDelayMs: milliseconds(0),
    userData: '',
  });
}
// Keep running until killed or, if `exits` is set, until the agent has started.
setInterval(() => {
  if (asked.parameters['exits'] === 'yes' && existsSync(`${root}/pid`)) process.exit(1);
}, 20);
