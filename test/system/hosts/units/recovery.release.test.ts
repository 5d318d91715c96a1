/** Tests with real systemd that a recovery is no wider than its fault, on services from the recipe. */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { configure, EVENTS, installUnits, service, SLEEP, untilIdle } from './support.ts';

/** Serves until it is frozen, and needs as many seconds to start as /run/warm-up says. */
const SERVER = `import os, signal, socket, time
time.sleep(int(open("/run/warm-up").read()) if os.path.exists("/run/warm-up") else 0)
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
server = socket.create_server(("", 8080))
while True:
    with server.accept()[0] as client:
        client.recv(4096)
        client.sendall(b"HTTP/1.0 200 -\\r\\n\\r\\n")
`;
const WORKER = `ExecStart=/bin/sh -c 'while test ! -e /srv/share/uplink-down; do rm /run/recycle 2>&- && exit 0; sleep 0.2; done; exit 1'`;

void t.test('units of a checked service', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await hosts.each((host) => host.write('/opt/server.py', SERVER));
  await installUnits(hosts, {
    'worker.service': service(`${WORKER}\nRestart=always`),
    'web.service': service('ExecStart=/usr/bin/python3 /opt/server.py'),
    'wiki.service': service(SLEEP),
  });
  await one.must(`crm setup service --yes --name shop --service worker.service --service web.service --address 10.78.0.110 --check http://10.78.0.110:8080/
    crm setup service --yes --name wiki --service wiki.service --with shop
    crm resource meta shop-service set service-check-timeout 5s
    crm --wait resource move shop haone; crm resource clear shop`);
  const untilPassing = () => one.until('crm status --json', /"passingChecks": \[\s*"shop-service"/);
  await untilPassing();
  /** Returns the starts that `act` has caused, such as `web.service hatwo`. */
  const startsBy = async (act: () => Promise<unknown>) => {
    await one.must(`: >${EVENTS}`);
    await act();
    await untilIdle(one);
    const lines = (await one.read(EVENTS)).split('\n').filter((line) => line.includes(' start '));
    return [...new Set(lines.map((line) => line.replace('.service start', '')))].sort();
  };

  await t.test('a worker that exits by design is restarted by systemd', async (t) => {
    const recycle = async () => {
      for (let round = 1; round <= 4; round += 1) {
        await one.must('sleep 2; touch /run/recycle');
        await one.until('systemctl show --value -p NRestarts worker', new RegExp(`^${round}`));
      }
    };
    t.same(await startsBy(recycle), ['worker haone']);
    t.notMatch(await one.must('crm status'), /Failed Resource Actions|unit-exited/);
  });

  await t.test('a worker that keeps failing is restarted alone, and reported', async (t) => {
    const fail = async () => {
      await one.must('touch /srv/share/uplink-down');
      await one.until(`grep -c '^worker.service start' ${EVENTS} || true`, /^([4-9]|\d\d)/);
    };
    t.same(await startsBy(fail), ['worker haone']);
    t.match(await one.must('crm status'), /worker.service has exited .* restarted alone/);
  });

  await t.test('it does not keep the service from starting on the last node', async (t) => {
    const move = async () => {
      await one.must('crm --wait node standby haone');
      await untilPassing();
    };
    const starts = await startsBy(move);
    t.same(
      starts.filter((each) => each !== 'worker haone'),
      ['web hatwo', 'wiki hatwo', 'worker hatwo'],
    );
    await one.must('rm /srv/share/uplink-down; crm --wait node online haone');
    await two.until('systemctl is-active worker', /^active/);
  });

  await t.test('a restart from outside gets time for its migration', async (t) => {
    const upgrade = async () => {
      await two.must('echo 25 >/run/warm-up; systemctl restart web');
      await one.until('crm status', /\.service is starting on hatwo/);
      await two.must('rm /run/warm-up');
      await untilPassing();
    };
    t.same(await startsBy(upgrade), ['web hatwo']);
  });

  await t.test('a frozen unit is killed early, and its neighbor keeps running', async (t) => {
    // systemd continues a stopped process, so this one must also ignore SIGTERM.
    const freeze = async () => {
      await two.must(
        'cp /opt/server.py /opt/good.py; sed -i "s/lambda.*/signal.SIG_IGN)/" /opt/server.py; systemctl restart web',
      );
      await two.until(
        'curl --noproxy "*" -s -o /dev/null -w "%{http_code}" localhost:8080 || true',
        /200/,
      );
      await two.must('mv /opt/good.py /opt/server.py; sleep 6; systemctl kill -s STOP web');
      await two.until(`cat ${EVENTS}`, /worker.service start[^]*web.service start/);
      await untilPassing();
    };
    t.same(await startsBy(freeze), ['web hatwo', 'worker hatwo']);
    t.match(await two.must('journalctl -u web -o cat'), /Sent signal SIGKILL .* on client request/);
  });

  await t.test('crm setup update brings back what 0.5.0 did not set', async (t) => {
    const current = await one.must('crm configure show');
    await configure(
      one,
      'set shop-service.start.timeout 120s',
      'set wiki-after-shop.kind Mandatory',
    );
    t.match(await one.until('crm status', /crm setup update wiki/), /crm setup update shop/);
    t.same(await startsBy(() => one.must('crm setup update --yes')), []);
    t.equal(await one.must('crm configure show'), current);
    t.match(await one.must('crm setup update'), /Nothing needs to be updated/);
  });
});
