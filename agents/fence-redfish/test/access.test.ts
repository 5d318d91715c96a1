/** Tests how the agent finds the system, protects the credentials and checks its parameters. */
import t from 'tap';
import {
  check,
  members,
  PASSWORD,
  rejection,
  RESET,
  ROOT,
  type Script,
  system,
  SYSTEM,
  SYSTEMS,
} from './scripted-bmc.ts';

const PIN = 'ab'.repeat(32);

void t.test('the agent never guesses which system to fence', (t) => {
  const several = { [SYSTEMS]: [members([SYSTEM, `${SYSTEMS}/2`])] };
  const rejected = { code: 1, output: /several systems; set systems_uri.*Systems\/1/, resets: [] };
  return check(t, 'off', [
    { why: 'two systems', script: several, ...rejected },
    {
      why: 'a larger count',
      script: { [SYSTEMS]: [members([SYSTEM], { 'Members@odata.count': 2 })] },
      ...rejected,
    },
    {
      why: 'another page',
      script: { [SYSTEMS]: [members([SYSTEM], { 'Members@odata.nextLink': '/p2' })] },
      ...rejected,
    },
    {
      why: 'a named system',
      given: { systems_uri: SYSTEM },
      script: several,
      code: 0,
      requests: 3,
    },
    {
      why: 'the collection',
      given: { systems_uri: SYSTEMS },
      script: several,
      code: 1,
      output: /one of .*Systems\/2/,
    },
    {
      why: 'a wrong name',
      given: { systems_uri: '/x' },
      code: 1,
      output: /HTTP 404.*check systems_uri/,
    },
    {
      why: 'no system',
      script: { [SYSTEMS]: [members([])] },
      code: 1,
      output: /lists no computer system/,
    },
  ]);
});

void t.test('the credentials reach only the BMC, and no message', (t) => {
  const redirect = (location: string): Script => ({ [ROOT]: [{ status: 307, location }] });
  const encoded = Buffer.from(`admin:${PASSWORD}`).toString('base64');
  return check(t, 'off', [
    ...[
      'https://other.test/',
      '//other.test/',
      'http://bmc.test/',
      'https://bmc.test:8443/',
      'https://[',
    ].map((why) => ({
      why,
      script: redirect(why),
      code: 1,
      output: /only to the configured address/,
      requests: 1,
    })),
    {
      why: 'a reset target elsewhere',
      script: { [SYSTEM]: [system('On', [], `https://other.test${RESET}`)] },
      code: 1,
      resets: [],
    },
    {
      why: 'a redirect loop',
      script: redirect(ROOT),
      code: 1,
      output: /more than 3 times/,
      requests: 4,
    },
    {
      why: 'a redirect within the BMC',
      script: {
        [RESET]: [{ status: 301, location: 'https://bmc.test:443/r' }],
        '/r': [{ status: 200 }],
      },
      code: 0,
      resets: ['ForceOff', 'ForceOff'],
    },
    {
      why: 'a login that was valid is repeated only once',
      script: { [SYSTEM]: [system('On'), { status: 401 }] },
      code: 1,
      output: /login denied/,
      requests: 6,
    },
    {
      why: 'a login that was never valid',
      script: { [SYSTEMS]: [{ status: 401 }] },
      code: 1,
      requests: 2,
    },
    {
      why: 'a stray 401 for the command',
      script: { [RESET]: [{ status: 401 }, { status: 204 }] },
      code: 0,
    },
    {
      why: 'a stray 401 for the confirmation',
      script: { [SYSTEM]: [system('On'), { status: 401 }, system('Off')] },
      code: 0,
    },
    {
      why: 'a session limit is not a denial',
      script: { [RESET]: [rejection(401, 'Base.1.8.SessionLimitExceeded'), { status: 204 }] },
      code: 0,
    },
    {
      why: 'an echo',
      given: { password: '', password_script: '/bin/print' },
      script: {
        [RESET]: [rejection(400, 'Echo', `${PASSWORD}\n\x1b${encoded} ${'x'.repeat(9000)}`)],
      },
      code: 1,
      output: /Echo: \*{6} \*{6} x{200,300}…\)$/,
    },
  ]);
});

void t.test('monitor fails if the system could not be fenced', (t) =>
  check(t, 'monitor', [
    { why: 'no list of reset types', code: 0, resets: [] },
    {
      why: 'a list for a system that is off',
      script: { [SYSTEM]: [system('Off', ['On'])] },
      code: 0,
    },
    {
      why: 'no ForceOff',
      script: { [SYSTEM]: [system('On', ['GracefulShutdown'])] },
      code: 1,
      output: /does not offer.*ForceOff/,
    },
    {
      why: 'no reset action',
      script: { [SYSTEM]: [{ json: { '@odata.type': '#ComputerSystem.v1.ComputerSystem' } }] },
      code: 1,
      output: /no ComputerSystem.Reset action/,
    },
  ]),
);

void t.test('invalid parameters are rejected before any request', (t) => {
  const rows: readonly (readonly [Readonly<Record<string, string>>, RegExp])[] = [
    [{ ip: `https://admin:${PASSWORD}@bmc.test` }, /ip must be a host name or an address/],
    [{ ip: 'bmc.test:443' }, /set the port with ipport/],
    [{ username: 'a:b' }, /contains a colon/],
    [{ password: '' }, /set password or password_script/],
    [{ password_script: '/bin/broken' }, /failed: exit code 3/],
    [{ systems_uri: '//other.test/1' }, /systems_uri must be a path/],
    [{ shell_timeout: '0' }, /shell_timeout must be longer than 0/],
    [{ ssl_fingerprint: PIN.slice(0, 40) }, /ssl_fingerprint=.*has 64 hexadecimal digits/],
    [{ ssl_fingerprint: `${PIN},` }, /has 64 hexadecimal digits/],
    [
      { ssl_fingerprint: PIN, ssl_insecure: '1' },
      /ssl_fingerprint and ssl_insecure exclude each other/,
    ],
    [{ ssl_ca_file: 'ca.pem' }, /must be absolute/],
    [{ ssl_ca_file: '/etc/ca.pem' }, /does not exist/],
    [{ ssl_ca_file: '/etc/key.pem' }, /contains no certificate/],
  ];
  return check(
    t,
    'off',
    rows.map(([given, output]) => ({ why: output.source, given, code: 1, output, requests: 0 })),
  );
});
