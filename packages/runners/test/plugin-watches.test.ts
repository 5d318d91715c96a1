import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { PluginWatches } from '#src/plugins/watches.js';

void t.test(
  'the exit of a watched process is reported, except during or after a stop',
  async (t) => {
    const reported: string[] = [];
    const watches = new PluginWatches((resource) => reported.push(resource));
    const child = spawn('sleep', ['60']);
    const monitor = (resource: string, pid = child.pid ?? 0): (() => void) => {
      const operation = watches.begin(resource, 'monitor');
      operation.watch(pid);
      return operation.end;
    };
    monitor('alive', process.pid)();
    monitor('stopped')();
    watches.begin('stopped', 'stop').end();
    const endBusy = monitor('busy');
    monitor('idle')();
    child.kill('SIGKILL');
    await once(child, 'exit');
    await eventually('the first report', () => reported.length > 0);
    t.same(reported, ['idle']);
    endBusy();
    await eventually('the second report', () => reported.length > 1);
    t.same(reported, ['idle', 'busy']);
    watches.begin('alive', 'stop').end();
  },
);
