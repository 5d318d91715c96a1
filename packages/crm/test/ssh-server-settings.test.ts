import t from 'tap';
import { readSshServerSettings } from '#src/host/ssh/server-settings.js';

void t.test('the server configuration determines whether root can log in with a key', async (t) => {
  const rows = [
    ['#PermitRootLogin no', true],
    ['PermitRootLogin prohibit-password', true],
    ['permitrootlogin=no', false],
    ['PermitRootLogin forced-commands-only', false],
    ['AllowUsers anna', false],
    ['AllowUsers anna\nAllowUsers bert root@10.0.0.*', true],
    ['AllowGroups ssh-users', false],
    ['DenyUsers guest root', false],
    ['Match User guest\n  PermitRootLogin no', true],
  ] as const;
  for (const [text, isAllowed] of rows) {
    const root = t.testdir({ etc: { ssh: { sshd_config: text } } });
    t.equal((await readSshServerSettings(root)).allowsRootKeys, isAllowed, text);
  }
});

void t.test('included files take precedence, and name the port and the host keys', async (t) => {
  const ssh = {
    sshd_config: 'Port 22\n',
    'sshd_config.d': { '10-site.conf': 'Port 2222\nHostKey /etc/ssh/site\n', old: 'Port 1\n' },
    'site.pub': 'ssh-ed25519 AAAA root@haone\n',
    'ssh_host_rsa_key.pub': 'ssh-rsa BBBB root@haone\n',
  };
  const { port, hostKeys } = await readSshServerSettings(t.testdir({ etc: { ssh } }));
  t.same({ port, hostKeys }, { port: 2222, hostKeys: ['ssh-ed25519 AAAA'] });
});
