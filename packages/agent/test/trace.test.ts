/** Tests action tracing, and the warnings that an executable agent prints to stderr. */
import { defineAgent, ocfMain, success, withWarnings } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import t from 'tap';

const agent = defineAgent({
  ...{ name: 'shop', provider: 'test', version: '1', shortdesc: 'Shop', longdesc: 'A shop.' },
  parameters: { pin: { type: 'string', isPrivate: true, shortdesc: 'PIN', longdesc: 'The PIN.' } },
  actions: {
    start: { timeout: '5s', run: () => success },
    stop: { timeout: '5s', run: () => success },
    monitor: {
      timeout: '5s',
      run: async ({ run, parameters }) => {
        await run(['echo', parameters.pin ?? '']);
        return withWarnings(success, [{ code: 'slow', message: 'two\nlines' }]);
      },
    },
  },
});

async function monitor(env: Readonly<Record<string, string>>) {
  const written = { err: '', trace: '', paths: new Set<string>() };
  await ocfMain(agent, processHost, {
    argv: ['monitor'],
    env: {
      PATH: process.env['PATH'],
      OCF_RESOURCE_INSTANCE: 'web',
      OCF_RESKEY_pin: 'sesame',
      ...env,
    },
    out: () => undefined,
    err: (text) => (written.err += text),
    trace: (path, text) => {
      written.paths.add(path);
      written.trace += text;
    },
  });
  return written;
}

void t.test('a traced action logs its commands and its result, without secrets', async (t) => {
  const { trace, paths } = await monitor({ OCF_RESKEY_trace_ra: '1', OCF_RESKEY_trace_dir: '/t' });
  t.same([...paths], ['/t/shop/web.monitor.log']);
  t.match(
    trace,
    /== monitor web pin=\*+\n\S+ run echo \*+\n\S+ echo: exit code 0[^]*monitor returned 0/,
  );
  t.notMatch(trace, 'sesame');
});

void t.test('an action that is not traced prints only its warnings', async (t) => {
  const { trace, err } = await monitor({});
  t.same([trace, err], ['', 'holdfast-warning:slow:two lines\n']);
});
