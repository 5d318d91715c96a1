/** A plugin that steps the wall clock while it sleeps. Tests load it by its path. */
import { defineAgent, notRunning, success } from '@holdfast/agent';

export const agent = defineAgent({
  name: 'clock',
  provider: 'test',
  version: '1',
  shortdesc: 'Sleeps while the clock is set',
  longdesc: 'Tells how long it slept, in ms, while the wall clock was set ahead by an hour.',
  parameters: {},
  actions: {
    start: { timeout: '20s', run: () => success },
    stop: { timeout: '20s', run: () => success },
    monitor: {
      timeout: '20s',
      run: async ({ sleep }) => {
        const { now } = Date;
        const from = performance.now();
        setTimeout(() => {
          Date.now = () => now() + 3_600_000;
        }, 100);
        await sleep(600);
        Date.now = now;
        return notRunning(String(Math.round(performance.now() - from)));
      },
    },
  },
});
