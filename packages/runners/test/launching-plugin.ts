/** A plugin that starts a service and exits its process before the service is reported. Tests load it by its path. */
import { defineAgent, success } from '@holdfast/agent';

export const agent = defineAgent({
  name: 'launching',
  provider: 'test',
  version: '1',
  shortdesc: 'Starts a service and is gone',
  longdesc: 'Starts a service, and ends its process in the same moment.',
  parameters: {
    file: { type: 'string', required: true, shortdesc: 'Where processes are written' },
  },
  actions: {
    start: {
      timeout: '20s',
      run: async ({ parameters, launch, sleep }) => {
        const script = 'echo $$ >> "$0"; exec sleep 60';
        await launch(['/bin/sh', '-c', script, parameters.file]);
        await sleep(300);
        return process.exit(3);
      },
    },
    stop: { timeout: '20s', run: () => success },
    monitor: { timeout: '20s', run: () => success },
  },
});
