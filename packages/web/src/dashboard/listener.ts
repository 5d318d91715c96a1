/** The dashboard's port. */
import type { WebContext } from '../context.ts';
import { listen, type Listener } from '../http/listen.ts';

export function openDashboard({ settings, tls }: WebContext): Promise<Listener> {
  return listen(settings.dashboard, tls, (_, response) => response.writeHead(404).end());
}
