import t from 'tap';
import { type Context, defineAgent, success } from '#src/index.js';
import { createAgentTestHost } from '#src/test-host.js';

const action = {
  timeout: '20s',
  run: async ({ attributes, run, sleep }: Context<object>) => {
    await attributes.remove('a');
    await sleep(10_000);
    await run(['cibadmin', '--query']);
    await run(['true']);
    return success;
  },
};

const agent = defineAgent({
  ...{ name: 'a', provider: 'b', version: '1', shortdesc: 'A', longdesc: 'A.', parameters: {} },
  actions: { start: action, stop: action, monitor: action },
});

async function limitsOf(task: string) {
  const host = createAgentTestHost();
  const limits: unknown[] = [];
  const run: typeof host.run = (command, options) => {
    limits.push(options?.timeoutMs);
    return host.run(command, options);
  };
  const parameters = { CRM_meta_timeout: '20000' };
  await agent.perform({ resource: 'r', task, parameters }, { ...host, run });
  return limits;
}

void t.test("a monitor's calls to the cluster end before its timeout", async (t) => {
  t.strictSame(await limitsOf('monitor'), [16_000, 6000, undefined]);
  t.strictSame(await limitsOf('start'), [undefined, undefined, undefined]);
});
