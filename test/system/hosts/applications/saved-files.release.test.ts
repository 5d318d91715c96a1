/** Tests that the files outside a container's volumes outlive the container, with real engines. */
import { missingEngines } from '@holdfast/harness/engines.js';
import t from 'tap';
import { bootProjectHost, VOLUME } from './agent-project.ts';

const SAVED = 'cat /var/lib/holdfast-containers/shop/shop-db-1/*/app/orders.sqlite';

for (const engine of ['docker', 'podman'] as const)
  void t.test(`${engine}'s containers are saved`, { skip: missingEngines() }, async (t) => {
    const { host, call } = await bootProjectHost(t, engine);
    const order = (text: string): Promise<string> =>
      host.must(`${engine} exec shop-db-1 sh -c 'mkdir /app; echo ${text} >/app/orders.sqlite'`);
    await host.must(`mkdir -p ${VOLUME}/volumes/orders`);
    t.match(await call('start'), /^0/);
    await order('one');
    t.match(await call('stop'), /^0/);
    t.equal(await host.until(SAVED), 'one\n', 'a stop saves them in the background');

    t.match(await call('start'), /^0/);
    await order('two');
    // A power loss leaves stopped containers, and no record of them.
    await host.must(
      `${engine} kill shop-web-1 shop-db-1; find /run /tmp /var -path '*/holdfast-compose/app.record' -print -delete | grep .`,
    );
    t.match(await call('start'), /^0/);
    t.equal(await host.must(SAVED), 'one\ntwo\n', 'a start saves those that no stop has saved');
    t.match(await call('stop'), /^0/);
    await host.must(`umount ${VOLUME}`);
  });
