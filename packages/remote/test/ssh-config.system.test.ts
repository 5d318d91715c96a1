/** Tests that `~/.ssh/config` is applied, with OpenSSH's client evaluating it. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { connectOverSsh, type SshDestination, type SshOptions } from '#src/index.js';
import t, { type Test } from 'tap';
import { newSshKey, startSshHost } from './ssh-host.js';

const skip = missing({ packages: ['openssh-client'] });

/** Starts a host and a jump host. They accept only a key whose file does not have a default name. */
async function startHosts(t: Test) {
  const sshDirectory = join(t.testdir(), '.ssh');
  mkdirSync(sshDirectory);
  const [hostKey, userKey] = [newSshKey(), newSshKey()];
  const options = { hostKey: hostKey.private, authorizedKeys: [userKey.public] };
  const [host, jump] = [await startSshHost(options), await startSshHost(options)];
  t.teardown(() => {
    host.close();
    jump.close();
  });
  const write = (name: string, text: string): void => {
    writeFileSync(join(sshDirectory, name), text, { mode: 0o600 });
  };
  write('cluster key', userKey.private);
  const names = [host, jump].map(({ port }) => `[127.0.0.1]:${port}`).join(',');
  write('known_hosts', `${names} ${hostKey.public}\n`);
  /** Returns the output of a command, or the login error. */
  const logIn = async (destination: SshDestination, more: SshOptions = {}): Promise<string> => {
    const connected = await connectOverSsh(destination, { sshDirectory, agentSocket: '', ...more });
    if (!connected.ok) return connected.fault;
    const ran = await connected.value.run(['printf', 'hello']);
    connected.value.end();
    return ran.ok ? ran.value.stdout.toString() : ran.fault;
  };
  return { sshDirectory, host, jump, write, logIn };
}

void t.test('the address, port, user and key come from the configuration', { skip }, async (t) => {
  const { sshDirectory, host, write, logIn } = await startHosts(t);
  write('config', `Include ${sshDirectory}/more\nHost *\n  IdentityFile "~/.ssh/cluster key"\n`);
  write('more', `Host ha*\n  HostName 127.0.0.1\n  Port ${host.port}\n  User anna\n`);
  const defaults = { user: 'recorded', port: host.port };
  t.equal(await logIn({ host: 'hatwo' }), 'hello');
  t.equal(await logIn({ host: 'hatwo' }, { defaults }), 'hello');
  t.equal(await logIn({ host: 'hatwo', user: 'typed' }), 'hello');
  t.equal(await logIn({ host: '127.0.0.1' }, { defaults }), 'hello');
  t.equal(await logIn({ host: '127.0.0.1', port: host.port }), 'hello');
  t.equal(await logIn({ host: '127.0.0.1' }, { alias: 'hatwo' }), 'hello');
  t.same(host.users, ['anna', 'anna', 'typed', 'recorded', 'root', 'anna']);
});

void t.test('a host is reached through a jump host or a proxy command', { skip }, async (t) => {
  const { sshDirectory, host, jump, write, logIn } = await startHosts(t);
  write(
    'config',
    `Host hatwo
  ProxyJump gate
Host hathree
  ProxyCommand ssh -F ${sshDirectory}/config -W %h:%p gate
Host hafour
  ProxyJump closed
Host gate
  Port ${jump.port}
Host closed
  Port ${jump.port}
  PubkeyAuthentication no
Host *
  HostName 127.0.0.1
  Port ${host.port}
  IdentityFile "${sshDirectory}/cluster key"
  UserKnownHostsFile ${sshDirectory}/known_hosts
`,
  );
  t.equal(await logIn({ host: 'hatwo' }), 'hello');
  t.equal(await logIn({ host: 'hathree' }), 'hello');
  t.same(jump.forwardedPorts, [host.port, host.port]);
  t.match(
    await logIn({ host: 'hafour' }),
    /jump host or proxy command reported: .*Permission denied/,
  );
});

void t.test(
  'an invalid configuration is ignored, and reported if the login fails',
  { skip },
  async (t) => {
    const { sshDirectory, host, write, logIn } = await startHosts(t);
    write('config', 'Host *\n  Prot 22\n');
    const identityFile = join(sshDirectory, 'cluster key');
    t.equal(await logIn({ host: '127.0.0.1', port: host.port }, { identityFile }), 'hello');
    t.match(await logIn({ host: '127.0.0.1', port: host.port }), /config: line 2: .*prot/);
  },
);
