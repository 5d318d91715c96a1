/** Tests what a setup and an update report about the services that they start, and that a hang is never "OK". */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const [DATABASE, NEW_DATABASE] = ['10.78.0.110', '10.78.0.120'];
const APP = `import http.server, socket
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        with socket.socket() as database:
            database.settimeout(1)
            code = 500 if database.connect_ex(('${DATABASE}', 5432)) else 200
        self.send_response(code if self.path == '/' else 404)
        self.end_headers()
http.server.ThreadingHTTPServer(('', 8000), Handler).serve_forever()
`;

const skip = missingSystemdHosts(['postgresql']);

void t.test('an application beside a database', { skip }, async (t) => {
  const hosts = await pairFor(t);
  const { one } = hosts;
  await hosts.each(async (host) => {
    await host.install('postgresql');
    await host.write('/opt/app.py', APP);
    await host.write(
      '/etc/systemd/system/app.service',
      '[Service]\nExecStart=/usr/bin/python3 /opt/app.py\n',
    );
    await host.must('systemctl daemon-reload');
  });
  const postgres = 'crm setup postgres --yes --address';
  await one.must(`${postgres} ${DATABASE} --data new --password-file -`, 'secret\n');
  const setup = 'crm setup service --yes --name app --with db --service app.service --check';

  const mistyped = await one.run(`timeout 40 ${setup} http://localhost:8000/helth`);
  t.match(mistyped.out, /check of app-service to pass: HTTP status 404/);
  await one.must(`${setup} http://localhost:8000/`);

  const update = await one.run(`${postgres} ${NEW_DATABASE} --update 2>&1`);
  t.equal(update.code, 1);
  t.match(
    update.out,
    /check of app-service has failed.*500[^]*previous settings of db were restored/,
  );
  await hosts.client.must(`curl -fs --noproxy '*' http://${DATABASE}:8000/`);

  await one.must(`${setup} none --update`);
  const signal = (name: string) => hosts.each((host) => host.run(`systemctl kill -s ${name} app`));
  await signal('STOP');
  await hosts.client.run(`curl -m 1 --noproxy '*' http://${DATABASE}:8000/`);
  await one.until('crm status services', /^app +DOWN[^]*clients are waiting/m);
  await signal('CONT');
  await one.until('crm status services', /^app +serving/m);
});
