import t from 'tap';
import { isSecretName, redactSecrets } from '@holdfast/base';

void t.test('parameter names that hold secrets are recognized', (t) => {
  const secret = ['password', 'passwd', 'snmp_priv_passwd', 'snmp-priv-passwd', 'community', 'kg'];
  for (const name of [...secret, 'hexadecimal_kg', 'api_token', 'apikey']) {
    t.ok(isSecretName(name), name);
  }
  for (const name of ['ip', 'kg_of_load', 'password_script', 'passwd_file', 'host_key', 'plug']) {
    t.notOk(isSecretName(name), name);
  }
  t.end();
});

void t.test('secrets are redacted from text, longest first', (t) => {
  const given = { password: 's3cret', passwd: 's3cret-and-more', ip: '10.0.0.9', kg: 'ab' };
  t.equal(
    redactSecrets('10.0.0.9 refuses s3cret-and-more, s3cret; able', given),
    '10.0.0.9 refuses ******, ******; able',
  );
  t.end();
});
