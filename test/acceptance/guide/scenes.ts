/** The events and preparations that the guide describes in prose. */
import {
  installWatchdog,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { untilAddressAnswers } from './pacemaker.ts';

/** The keys are the comments in the pages. */
export const SCENES: Readonly<Record<string, (hosts: SystemdHosts) => Promise<unknown>>> = {
  'the arbitrator has started': ({ three }) => three.until('holdfast arbiter status'),
  'hatwo is left in standby': ({ one }) => one.must('crm --wait node standby hatwo'),
  'the migrated address answers': untilAddressAnswers,
  'hatwo dies': ({ two }) => two.powerOff(),
  'hatwo is reinstalled': async ({ one, two }) => {
    await two.wipe();
    await two.install('postgresql');
    await installWatchdog(two);
    await two.authorizeOn(one);
  },
};

const RECEIVER = `from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer
class Handler(BaseHTTPRequestHandler):
    def do_PUT(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()
TCPServer(("", 9091), Handler).serve_forever()
`;

export async function startMockPushgateway(host: SystemdHost): Promise<void> {
  await host.write('/root/receiver.py', RECEIVER);
  await host.must('systemd-run python3 /root/receiver.py');
  await host.until('ss -ltn', /:9091/);
}
