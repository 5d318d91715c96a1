import t from 'tap';
import {
  maskSecretsInMessage,
  maskSecretsInText,
  maskSecretValue,
  nearestWord,
  redactSecrets,
  secretsInValue,
} from '@holdfast/base';

const ROWS: readonly (readonly [name: string, value: string, shown: string])[] = [
  ['password', 'Zeh', '******'],
  ['url', 'postgres://shop:Zeh/3+x@db/shop', 'postgres://shop:******@db/shop'],
  ['url', 'https://host:8443/users/ann@example.org', 'https://host:8443/users/ann@example.org'],
  ['pin', 'Zeh', '******'],
  ['db_pass', 'Zeh', '******'],
  ['env', 'A=1 PGPASSWORD=Zeh B=2', 'A=1 PGPASSWORD=****** B=2'],
  ['env', 'MYSQL_PWD="Zeh 2"', 'MYSQL_PWD="******"'],
  ['options', 'bypass="password=Zeh"', 'bypass="password=******"'],
  ['command', 'backup --password Zeh --all', 'backup --password ****** --all'],
  ['dsn', 'postgres://shop:Zeh@db/shop', 'postgres://shop:******@db/shop'],
  ['dsn', 'postgres://shop:Zeh@2@db/shop', 'postgres://shop:******@db/shop'],
  ['url', 'https://api.example/v1?token=Zeh', 'https://api.example/v1?token=******'],
  ['url', 'https://chat.example/hooks/Zeh', 'https://chat.example/hooks/******'],
  ['dsn', 'Server=db;Uid=shop;Pwd=Zeh', 'Server=db;Uid=shop;Pwd=******'],
  ['dbpass', 'Zeh', '******'],
  ['env', 'PGPASS=Zeh', 'PGPASS=******'],
  ['options', '--requirepass Zeh', '--requirepass ******'],
  ['header', 'X-Api-Key: Zeh', 'X-Api-Key: ******'],
  ['url', 'https://a.example/webhookb2/Zeh', 'https://a.example/webhookb2/******'],
  ['url', 'https://api.telegram.org/bot12:Zeh/send', 'https://api.telegram.org/bot12:******/send'],
  ['wifi_psk', 'Zeh', '******'],
  ['private_key', 'Zeh', '******'],
  ['options', '--masterauth Zeh', '--masterauth ******'],
  ['command', 'curl -s -u shop:Zeh https://a.example', 'curl -s -u shop:****** https://a.example'],
  ['env', 'CHAT_WEBHOOK=https://a.example/Zeh', 'CHAT_WEBHOOK=https://a.example/******'],
  ['command', 'docker run -u 1000:1000 shop', 'docker run -u 1000:1000 shop'],
  ['pcmk_host_map', 'secretary1:1;secretary2:2', 'secretary1:1;secretary2:2'],
  ['private_key_file', '/etc/shop/key', '/etc/shop/key'],
  ['bypass', 'yes', 'yes'],
  ['recipient', 'https://chat.example/Zeh', 'https://chat.example/******'],
  ['recipient', 'ops@example.org', 'ops@example.org'],
  ['statusurl', 'http://localhost:80/status', 'http://localhost:80/status'],
  ['password_file', '/etc/shop/key', '/etc/shop/key'],
  ['env', 'PWD=/srv', 'PWD=/srv'],
];

void t.test('secrets are recognized by name, by metadata and inside values', (t) => {
  for (const [name, value, shown] of ROWS) {
    t.equal(maskSecretValue(name, value, ['pin']), shown, `${name}=${value}`);
    t.equal(maskSecretValue(name, shown, ['pin']), shown, 'masking again changes nothing');
    t.equal(secretsInValue(name, value, ['pin']).length, shown === value ? 0 : 1);
  }
  t.end();
});

void t.test('embedded and private secrets are redacted from agent output', (t) => {
  const given = { pin: '4711', env: 'PGPASSWORD=Zeh', port: '5432' };
  t.equal(redactSecrets('4711 Zeh 5432', given, ['pin']), '****** ****** 5432');
  t.end();
});

void t.test('a huge word is not compared with short names', (t) => {
  const names = Array.from({ length: 10_000 }, (_, index) => `name-${index}`);
  t.equal(nearestWord('x'.repeat(10_000_000), names), undefined);
  t.end();
});

/** Recorded from Compose, systemd, psql and virsh. */
const LEAKS = [
  'failed to read /p/.env: line 3: unterminated quoted value "Zeh9 Zeh9',
  "line 2: unterminated quoted value 'Zeh9",
  'line 1: unexpected character "!" in variable name "DB Zeh9!x"',
  'Invalid template: "Zeh9${x"',
  'level=warning msg="The \\"Zeh9\\" variable is not set."',
  'You may need to escape any $ with another $.\nDB=Zeh9${',
  "yaml: unknown anchor 'Zeh9' referenced",
  'yaml: cannot decode !!str `Zeh9` as a !!int',
  'yaml: invalid map key: map[string]interface {}{"Zeh9":interface {}(nil)}',
  'z.service:4: Invalid environment assignment, ignoring: Zeh9',
  'z.service:5: Invalid syntax, ignoring: "DB=Zeh9',
  'Failed to resolve specifiers in DB=Zeh%z9, ignoring: Invalid slot',
  "invalid UTF-8 value for key X: 'Zeh9', ignoring.",
  "Ignoring invalid environment assignment 'export DB=Zeh9': /p/e",
  'missing "=" after "Zeh9" in connection info string',
  'invalid percent-encoded token: "Zeh%9x"',
  'host address in URI: "postgres://a:Zeh9@[/d"',
  "<graphics type='vnc' passwd='a&Zeh9'/>",
];
const CHECKS = ['http://a/?key=Zeh9', "curl -H 'X-Api-Key: Zeh9' a", 'probe --password Zeh9'];

void t.test('messages lose the secrets that they quote', (t) => {
  for (const text of [...LEAKS, ...CHECKS]) {
    const masked = redactSecrets(text, {});
    t.match(masked, /^(?!.*Zeh).*\*{6}/s, text);
    t.equal(maskSecretsInMessage(`${masked}; correct it`).endsWith(' correct it'), true);
    const logged = maskSecretsInText(JSON.stringify({ text, node: 'a' }));
    t.match(JSON.parse(logged), { text: /^(?!.*Zeh)/s, node: 'a' }, 'an older log remains JSON');
  }
  t.end();
});

void t.test('messages keep their explanations and their advice', (t) => {
  for (const text of [
    '--password-file /root/pw cannot be read',
    'wrong password: check it',
    'services.a.environment.DB_PASSWORD: required variable DB_PASSWORD is missing a value',
    'The "DB_HOST" variable is not set',
    'add passwd=PASSWORD, or --overwrite hatwo:ext4',
  ])
    t.equal(maskSecretsInMessage(text), text);
  t.end();
});
