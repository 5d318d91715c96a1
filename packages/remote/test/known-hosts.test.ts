import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import {
  type HostKeyVerdict,
  knownHostLine,
  knownHostName,
  knownKeyKinds,
  parseKnownHosts,
  compareHostKey,
} from '#src/known-hosts.js';
import { hostKeyKind, preferredSignatures } from '#src/host-key.js';
import t from 'tap';

function key(kind: string, byte: number): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(kind.length);
  return Buffer.concat([length, Buffer.from(kind), Buffer.alloc(32, byte)]);
}

const OURS = key('ssh-ed25519', 1);
const OTHER = key('ssh-ed25519', 2);
const WRITTEN = `ssh-ed25519 ${OURS.toString('base64')}`;

void t.test('a host key is checked against the lines that match the host', (t) => {
  const rows: readonly [why: string, file: string, name: string, HostKeyVerdict][] = [
    ['an empty file', '', 'haone', 'unknown'],
    ['a name', `haone ${WRITTEN}`, 'haone', 'known'],
    ['one of several names', `192.0.2.1,haone ${WRITTEN} a comment`, 'haone', 'known'],
    ['another host', `hatwo ${WRITTEN}`, 'haone', 'unknown'],
    ['a pattern', `ha*.example.com ${WRITTEN}`, 'haone.example.com', 'known'],
    ['a dot is no pattern', `haone.example ${WRITTEN}`, 'haonexexample', 'unknown'],
    ['an exception', `*.example.com,!haone.example.com ${WRITTEN}`, 'haone.example.com', 'unknown'],
    ['another port', `haone ${WRITTEN}`, '[haone]:2222', 'unknown'],
    ['that port', `[haone]:2222 ${WRITTEN}`, '[haone]:2222', 'known'],
    ['another key', `haone ssh-ed25519 ${OTHER.toString('base64')}`, 'haone', 'changed'],
    ['a revoked key', `haone ${WRITTEN}\n@revoked * ${WRITTEN}`, 'haone', 'revoked'],
    ['an authority signs, and is no host', `@cert-authority * ${WRITTEN}`, 'haone', 'unknown'],
    [
      'comments and rubbish',
      `# haone ${WRITTEN}\nhaone\n\n@what haone ${WRITTEN}`,
      'haone',
      'unknown',
    ],
  ];
  for (const [why, file, name, verdict] of rows) {
    t.equal(compareHostKey(parseKnownHosts(file), name, OURS), verdict, why);
  }
  t.end();
});

void t.test('host key types that are already known are requested first', (t) => {
  const rsa = key('ssh-rsa', 3);
  const hosts = parseKnownHosts(`haone ssh-rsa ${rsa.toString('base64')}`);
  t.equal(hostKeyKind(rsa), 'ssh-rsa');
  t.equal(preferredSignatures(knownKeyKinds(hosts, 'haone'))[0], 'rsa-sha2-512');
  t.equal(preferredSignatures(new Set())[0], 'ssh-ed25519');
  t.end();
});

void t.test('host names are written hashed, unless the file has unhashed ones', (t) => {
  const open = parseKnownHosts(`hatwo ${WRITTEN}`);
  t.equal(knownHostLine('haone', OURS, open), `haone ${WRITTEN}\n`);
  const line = knownHostLine('haone', OURS, []);
  t.notMatch(line, 'haone');
  t.equal(compareHostKey(parseKnownHosts(line), 'haone', OURS), 'known');
  t.equal(compareHostKey(parseKnownHosts(line), 'hatwo', OURS), 'unknown');
  t.end();
});

void t.test(
  'known_hosts entries are compatible with ssh-keygen in both directions',
  { skip: missing({ packages: ['openssh-client'] }) },
  (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-known-hosts-'));
    t.teardown(() => {
      rmSync(directory, { recursive: true });
    });
    const file = join(directory, 'known_hosts');
    const run = (...words: string[]): string =>
      spawnSync('ssh-keygen', [...words, '-f', file], { encoding: 'utf8' }).stdout;
    const name = knownHostName('HAone', 2222);
    writeFileSync(file, knownHostLine(name, OURS, []));
    t.match(run('-F', '[haone]:2222'), OURS.toString('base64'));

    writeFileSync(file, `hatwo ${WRITTEN}\n`);
    run('-H');
    const hashed = readFileSync(file, 'utf8');
    t.match(hashed, /^\|1\|/);
    t.equal(compareHostKey(parseKnownHosts(hashed), 'hatwo', OURS), 'known');
    t.end();
  },
);
