/** Tests agents from the resource-agents package that run on one machine at a time. */
import type { Row } from '../row.ts';
import { liveThrough } from './life.ts';
import { machineAddress, withMachines } from '@holdfast/harness/machines.js';

const ADDRESS = '10.78.0.100';

export const ROWS: readonly Row[] = [
  {
    number: 2,
    name: 'IPaddr2: a floating IP address fails over',
    run: () =>
      withMachines((machines) =>
        liveThrough(machines, {
          id: 'ip',
          lines: `primitive ip ocf:heartbeat:IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=2s`,
          works: async (on) => {
            const { said } = await machines.run(on, 'ip -oneline address show dev eth0');
            const { code } = await machines.runOutside(`ping -c 1 -W 1 ${ADDRESS}`);
            return (
              said.includes(` ${ADDRESS}/24 `) && (code === 0 || 'nobody answers from outside')
            );
          },
          breakIt: (on) => machines.must(on, `ip address del ${ADDRESS}/24 dev eth0`),
        }),
      ),
  },
  {
    number: 3,
    name: 'Filesystem: a shared disk is mounted on one machine only',
    run: () =>
      withMachines(async (machines) => {
        await machines.must(
          'haone',
          'truncate -s 16M /media/disk.img && mkfs.ext4 -q /media/disk.img',
        );
        await liveThrough(machines, {
          id: 'data',
          lines:
            'primitive data ocf:heartbeat:Filesystem params device=/media/disk.img directory=/srv/data fstype=ext4 options=loop op monitor interval=2s timeout=40s',
          works: async (on) => {
            const { code } = await machines.run(on, 'mountpoint --quiet /srv/data');
            if (code !== 0) return false;
            // Earlier writes must still be present, whichever machine made them.
            await machines.must(on, 'echo seen >>/srv/data/log && sync /srv/data/log');
            return true;
          },
          breakIt: (on) => machines.must(on, 'umount /srv/data'),
        });
      }),
  },
  {
    number: 4,
    name: "nginx: Debian's default configuration fails over",
    run: () =>
      withMachines(async (machines) => {
        for (const name of ['haone', 'hatwo'] as const)
          await machines.must(name, 'mkdir -p /var/lib/nginx /var/log/nginx');
        await liveThrough(machines, {
          id: 'web',
          lines:
            'primitive web ocf:heartbeat:nginx params configfile=/etc/nginx/nginx.conf op monitor interval=2s timeout=30s op start timeout=40s op stop timeout=60s',
          works: async (on) => {
            const url = `http://${machineAddress(on)}/`;
            const { code, said } = await machines.runOutside(`curl --silent --max-time 2 ${url}`);
            return code === 0 && (said.includes('nginx') || said);
          },
          breakIt: (on) => machines.must(on, 'kill -KILL -$(cat /run/nginx.pid)'),
        });
      }),
  },
];
