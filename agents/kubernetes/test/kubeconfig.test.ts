import t from 'tap';
import { readKubeconfig } from '#src/kubeconfig.js';

const pem = (name: string): string => `-----BEGIN ${name}-----\nAAAA\n-----END ${name}-----\n`;
const FILES = { '/k/pki/a.key': pem('KEY'), '/a.crt': pem('CERTIFICATE'), '/k/token': 'abc\n' };
const YAML = `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: ${btoa(pem('CA'))}
    server: https://127.0.0.1:6443
  name: default
contexts:
- context: { cluster: other, user: other }
  name: other
- context: { cluster: default, user: default }
  name: default
current-context: default
users:
- name: default
  user: { token: secret }
`;

function read(text: string): ReturnType<typeof readKubeconfig> {
  const files = new Map(Object.entries({ ...FILES, '/k/config': text }));
  return readKubeconfig({ read: (path) => Promise.resolve(files.get(path)) }, '/k/config');
}

const withUser = (fields: string): string => YAML.replace('token: secret', fields);

void t.test('the forms of a valid file', async (t) => {
  const value = {
    server: 'https://127.0.0.1:6443',
    ca: pem('CA'),
    token: 'secret',
    isInsecure: false,
  };
  for (const text of [YAML, `\uFEFF${YAML.replaceAll('\n', '\r\n')}`, `---\n${YAML}`])
    t.has(await read(text), { value });
  t.has(await read(withUser('tokenFile: token')), { value: { token: 'abc' } });
  t.has(await read(withUser('client-certificate: /a.crt, client-key: pki/a.key')), {
    value: { cert: pem('CERTIFICATE'), key: pem('KEY') },
  });
});

void t.test('a fault names the file and the cause, but no secret', async (t) => {
  for (const [text, fault] of [
    ['', 'current-context is not set'],
    [YAML.replace('context: default', 'context: other'), 'clusters has no entry named "other"'],
    [`${YAML}- name: default`, 'users has more than one entry'],
    [YAML.replace('https', 'http'), 'server "http://127.0.0.1:6443" is not'],
    [withUser('token: secret, token: secret'), 'invalid YAML in line 15'],
    [withUser('token: a secret'), 'the token must be one word'],
    [withUser('exec: { command: login }'), '"exec" is not supported'],
    [withUser('client-key-data: DATA+OMITTED'), 'client-key-data is not base64'],
    [withUser('client-key: gone'), '/k/gone does not exist'],
    [withUser('client-certificate: /a.crt'), 'the user needs both'],
    [withUser(''), 'the user has neither'],
  ] as const) {
    const result = await read(text);
    t.match(result, { fault: `/k/config: ${fault}` });
    t.notMatch(JSON.stringify(result), 'secret');
  }
});
