import {
  DEFAULT_WEB_SETTINGS,
  parseWebSettings,
  readWebSettings,
  webOrigin,
} from '@holdfast/web-settings';
import t from 'tap';

void t.test('missing settings have their defaults, which use only loopback', (t) => {
  t.match(parseWebSettings('{"enabled":true}'), {
    value: { dashboard: { address: '127.0.0.1', port: 7630 }, metrics: { address: '127.0.0.1' } },
  });
  t.end();
});

void t.test('an invalid setting is named together with the expected value', (t) => {
  const rows = [
    ['{', /not valid JSON/],
    [`{"hosts":${'['.repeat(40)}${']'.repeat(40)}}`, /nested too deeply/],
    ['[]', /not a JSON object/],
    ['{"prot":1}', /unknown setting "prot"; valid settings: enabled, /],
    ['{"enabled":"yes"}', /enabled: expected true or false, found "yes"/],
    ['{"dashboard":null}', /dashboard: expected an IP address/],
    ['{"dashboard":{"address":"::","port":65536}}', /expected a port from 1 to 65535/],
    ['{"metrics":{"address":"::","port":7630}}', /both use port 7630/],
    ['{"hosts":["https://haone:7630"]}', /hosts: expected host names/],
    ['{"tls":{"certificate":"a.pem","key":"/b.pem"}}', /tls: expected the absolute paths/],
  ] as const;
  for (const [text, fault] of rows) t.match(parseWebSettings(text), { ok: false, fault }, text);
  t.end();
});

void t.test('the URL uses the first name, a specific address, or the host name', (t) => {
  const origin = (address: string, hosts: readonly string[] = []): string =>
    webOrigin({ ...DEFAULT_WEB_SETTINGS, dashboard: { address, port: 1 }, hosts }, 'haone');
  t.equal(origin('::1'), 'https://[::1]:1');
  t.equal(origin('0.0.0.0'), 'https://haone:1');
  t.equal(origin('192.0.2.1', ['ha.example', 'other']), 'https://ha.example:1');
  t.end();
});

void t.test('the file may be saved by a Windows editor, and has a size limit', async (t) => {
  const read = (content: Buffer): ReturnType<typeof readWebSettings> =>
    readWebSettings(t.testdir({ etc: { 'holdfast-web': { 'settings.json': content } } }));
  for (const encoding of ['utf8', 'utf16le'] as const)
    t.match(await read(Buffer.from('\ufeff{"enabled":true}\r\n', encoding)), {
      value: { enabled: true },
    });
  t.match(await read(Buffer.alloc(2 ** 20 + 1, ' ')), { fault: /the limit is 1 MiB/ });
});
