/** A simulated DRBD 9 resource is renamed while it is primary. */
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { agent } from '@holdfast/volume';
import t from 'tap';

for (const isSameDevice of [true, false])
  void t.test(
    isSameDevice
      ? 'a renamed resource is stopped'
      : 'another resource with the same minor is left alone',
    async (t) => {
      const kernel = {
        name: 'r0',
        role: 'Primary',
        devices: [{ minor: 4, 'disk-state': 'UpToDate' }],
      };
      let isUp = true;
      let queriesLeft = Infinity;
      const host = createAgentTestHost({
        run: ([program, command, name]) => {
          if (program === 'drbdadm') return { code: 1, stderr: 'no resources defined!' };
          if (command === 'status' && (queriesLeft -= 1) < 0)
            return { code: 20, stderr: 'out of memory' };
          if (command === 'secondary' && name === kernel.name) kernel.role = 'Secondary';
          if (command === 'down' && name === kernel.name) isUp = false;
          return command === 'status' ? JSON.stringify(isUp ? [kernel] : []) : '';
        },
      });
      const none = (): Promise<undefined> => Promise.resolve(undefined);
      const read = (path: string): string | undefined => host.fileTexts.get(path);
      const system = { pid: 2, read, readLink: read, list: () => [], realPath: none, stat: none };
      const perform = async (task: string): Promise<number> =>
        (
          await agent.perform(
            { task, resource: 'disk', parameters: { drbd_resource: 'r0' } },
            { ...host, system },
          )
        ).code;
      host.fileTexts.set('/proc/drbd', 'version: 9.2.0').set('/sys/block/drbd4/diskseq', '7');
      t.equal(await perform('monitor'), 8);
      kernel.name = 'shop';
      if (!isSameDevice) host.fileTexts.set('/sys/block/drbd4/diskseq', '8');
      t.equal(await perform('monitor'), isSameDevice ? 1 : 5);
      // The query by name succeeds, and the search for the device fails.
      queriesLeft = 1;
      t.equal(
        await perform('stop'),
        Number(isSameDevice),
        'a stop fails if DRBD cannot be queried',
      );
      queriesLeft = Infinity;
      t.equal(await perform('stop'), 0);
      t.equal(isUp, !isSameDevice);
    },
  );
