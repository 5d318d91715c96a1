import { spawn } from 'node:child_process';
import { once } from 'node:events';
import t from 'tap';
import { eventually } from '@holdfast/base/test/eventually.js';

const MODULE = new URL('../../build/progress.mjs', import.meta.url).href;

void t.test(
  'progress is printed while the main thread blocks, and does not prevent the exit',
  async (t) => {
    const script = `import { readFileSync } from 'node:fs';
    import { startProgress } from ${JSON.stringify(MODULE)};
    startProgress('starting', 10).setActivity('reading');
    readFileSync(0);`;
    const child = spawn(process.execPath, ['--input-type=module', '--eval', script]);
    t.teardown(() => child.kill());
    let output = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => (output += text));
    await eventually('the line is repeated', () => /still reading\n.*still reading\n/.test(output));
    child.stdin.end();
    t.strictSame(await once(child, 'close'), [0, null]);
  },
);
