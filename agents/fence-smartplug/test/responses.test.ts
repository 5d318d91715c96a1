/** Tests settings and responses that the lab's plugs do not have. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import t, { type Test } from 'tap';
import { digestAuthorization, parseDigestChallenge } from '#src/digest.js';
import { plugAgent } from './run.ts';

/** `respond` returns a JSON body or an HTTP status. */
async function serve(
  t: Test,
  firmware: string,
  respond: (url: string) => object | number,
  root?: string,
) {
  const server = createServer(({ url = '' }, response) => {
    const reply = respond(decodeURIComponent(url));
    response.writeHead(typeof reply === 'number' ? reply : 200).end(JSON.stringify(reply));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close());
  const ipport = String((server.address() as AddressInfo).port);
  return plugAgent({ ip: '127.0.0.1', ipport, firmware, power_timeout: '1ms' }, root);
}

void t.test('the digest matches the example in RFC 7616, section 3.9.1', (t) => {
  const nonce = parseDigestChallenge(
    'Digest realm="http-auth@example.org",qop="auth, auth-int", nonce="7ypf/xlj9XXwfDPEoM4URrv/xwf94BcCAzFZH4GiTo0v"',
  );
  const login = { username: 'Mufasa', password: 'Circle of Life' };
  t.match(
    nonce &&
      digestAuthorization(
        nonce,
        login,
        '/dir/index.html',
        'f2/wE4q74E6zIJEtWaHKaf5wv/H5QzzpXusqGemxURZJ',
      ),
    '753927fa0e85d155564e2e272a28d1802ca10daf4496794697cf8db5856cb6c1',
  );
  t.end();
});

const STATES: [string, object | number, number, RegExp][] = [
  ['shelly', { 'switch:0': { output: null } }, 1, /neither on nor off/],
  ['shelly', { 'cover:0': {} }, 1, /no relay/],
  ['shelly', { 'switch:0': { output: false, apower: -20 } }, 1, /delivers 20 W/],
  ['shelly', { 'switch:0': { output: false, apower: 0.3 } }, 2, /OFF/],
  ['auto', 307, 1, /set ipport=443/],
  ['shelly-gen1', { relays: [{}] }, 1, /neither on nor off/],
  ['tasmota', { WARNING: 'Need user=<username>&password=<password>' }, 1, /login denied/],
  ['tasmota', { StatusSTS: { POWER1: 'aus' }, StateText1: 'aus', StateText2: 'an' }, 2, /OFF/],
  ['tasmota', { StatusSTS: { POWER: 'aus' } }, 1, /neither on nor off/],
  [
    'tasmota',
    { StatusSTS: { POWER1: 'OFF', POWER2: 'ON' }, StatusSNS: { ENERGY: { Power: 30 } } },
    2,
    /OFF/,
  ],
];

void t.test('only an explicit off is off', async (t) => {
  for (const [firmware, body, code, output] of STATES) {
    const act = await serve(t, firmware, () => body);
    t.match(await act('status'), { code, output }, JSON.stringify(body));
  }
});

void t.test('another plug at the same address is not switched until mac names it', async (t) => {
  const urls: string[] = [];
  const sys = { mac: '0200000000AA' };
  const respond = (url: string) => urls.push(url) && { 'switch:0': { output: false }, sys };
  const act = await serve(t, 'shelly', respond, t.testdir());
  t.match(await act('status'), { code: 2 });
  sys.mac = '0200000000BB';
  t.match(await act('off', { pcmk_resource: 'plug' }), {
    code: 1,
    output: /not 0200000000AA.* run crm resource param plug set mac 0200000000BB/,
  });
  t.notMatch(urls.join(), /Switch\.Set/);
  t.match(await act('status', { mac: '02:00:00:00:00:bb' }), { code: 2 });
  t.match(await act('status'), { code: 2 }, 'the named plug is pinned');
});

const ON = { StatusSTS: { POWER: 'ON' } };
const JOB = { enable: true, calls: [{ method: 'switch.set', params: { id: 0 } }] };
const SETTINGS: [string, object, number, RegExp][] = [
  ['shelly', { 'switch:0': { initial_state: 'match_input' } }, 0, /restore_last/],
  [
    'shelly',
    { 'switch:0': { auto_on: true, auto_off: true }, jobs: [JOB] },
    0,
    /auto_on.*auto_off.*schedule/,
  ],
  [
    'shelly-gen1',
    { relays: [{ auto_on: 5, auto_off: 5, schedule: true }] },
    0,
    /auto_on.*auto_off.*schedule/,
  ],
  ['tasmota', { ...ON, Status: { PowerOnState: 3, SaveState: 0 } }, 0, /may stay off/],
  [
    'tasmota',
    { ...ON, StatusSNS: { ENERGY: { Power: 9 } }, SetOption21: 'OFF' },
    0,
    /SetOption21 1/,
  ],
  ['tasmota', { ...ON, PulseTime1: { Set: 160 } }, 0, /PulseTime1 0/],
  ['tasmota', { ...ON, Status: { PowerOnState: 4 } }, 1, /locked/],
  ['tasmota', { ...ON, Status: { PowerLock: '1' } }, 1, /PowerLock1 0/],
];

void t.test('the monitor names unsafe settings', async (t) => {
  for (const [firmware, body, code, output] of SETTINGS) {
    const act = await serve(t, firmware, () => body);
    t.match(await act('monitor'), { code, output }, JSON.stringify(body));
  }
});

void t.test('an unknown server does not receive the password', async (t) => {
  const urls: string[] = [];
  const act = await serve(t, 'auto', (url) => {
    urls.push(url);
    return 404;
  });
  t.match(await act('off'), { code: 1, output: /neither a Shelly nor/ });
  t.same(urls, ['/shelly', '/cm?cmnd=Status']);
});
