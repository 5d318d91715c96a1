/** Compares the packaged firewalld services with the default ports. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEVICE_PORT_DEFAULT, LINKS_MAX, MCASTPORT_DEFAULT } from '@holdfast/corosync-conf';
import { DEFAULT_WEB_SETTINGS } from '@holdfast/web-settings';
import t from 'tap';
import { CHECKOUT } from './npm-project.ts';

void t.test('each firewalld service opens exactly its default ports', (t) => {
  const rows = [
    ['holdfast', 'udp', `${MCASTPORT_DEFAULT}-${MCASTPORT_DEFAULT + LINKS_MAX - 1}`],
    ['holdfast-arbiter', 'tcp', DEVICE_PORT_DEFAULT],
    ['holdfast-dashboard', 'tcp', DEFAULT_WEB_SETTINGS.dashboard.port],
    ['holdfast-metrics', 'tcp', DEFAULT_WEB_SETTINGS.metrics?.port],
  ] as const;
  for (const [name, protocol, port] of rows) {
    const text = readFileSync(join(CHECKOUT, `packaging/firewalld/${name}.xml`), 'utf8');
    t.same(
      text.match(/<port .*/g),
      [`<port protocol="${protocol}" port="${String(port)}"/>`],
      name,
    );
  }
  t.end();
});
