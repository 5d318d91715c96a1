import { execFileSync } from 'node:child_process';
import t, { type Test } from 'tap';
import { unpackBackup } from '#src/commands/cluster/backup/archive.js';
import { readSavedEntries } from '#src/commands/cluster/backup/restore-files.js';

const NODE = { name: 'haone', addresses: ['10.0.0.1'], hasFiles: false };
const MANIFEST = { format: 1, cluster: 'shop', createdAt: '2026-01-01T00:00:00Z', nodes: [NODE] };

function unpack(t: Test, manifest: string | Buffer): ReturnType<typeof unpackBackup> {
  const cwd = t.testdir({ 'manifest.json': manifest, 'cib.xml': '\ufeff<cib/>' });
  return unpackBackup(execFileSync('tar', ['-czf', '-', '.'], { cwd }));
}

void t.test('an archive that was edited on Windows and packed again is read', async (t) => {
  t.match(await unpack(t, Buffer.from(`\ufeff${JSON.stringify(MANIFEST)}`, 'utf16le')), {
    value: { manifest: MANIFEST, cib: /^<cib/ },
  });
});

void t.test('an invalid manifest is refused', async (t) => {
  const rows = [
    [
      `{"format":1,"nodes":[],"cluster":${'['.repeat(9000)}${']'.repeat(9000)}}`,
      /nested too deeply/,
    ],
    [' '.repeat(2 ** 21), /limit of 1 MiB/],
    ['null', /not created by/],
    [JSON.stringify({ ...MANIFEST, cluster: { toString: 1 } }), /not created by/],
    [JSON.stringify({ ...MANIFEST, nodes: [NODE, NODE] }), /not created by/],
    ['{"format":2}', /requires a newer version/],
  ] as const;
  for (const [manifest, fault] of rows) t.match(await unpack(t, manifest), { fault });
});

void t.test("a node's files are checked against the limits before they are unpacked", async (t) => {
  const rows = [
    ['truncate -s 8G sparse', /limit of 250 MiB/],
    ['truncate -s 100M a; ln a b; ln a c', /limit of 250 MiB/],
    [`mkdir -p ${'d/'.repeat(70)}`, /the limit is 64 levels/],
  ] as const;
  for (const [script, fault] of rows) {
    const tar = execFileSync('sh', ['-c', `${script}; tar -cSf - .`], { cwd: t.testdir() });
    t.match(await readSavedEntries(tar), { fault }, script);
  }
});
