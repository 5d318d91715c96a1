import t from 'tap';
import { maskSecretValue, nearestWord, redactSecrets, secretsInValue } from '@holdfast/base';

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
