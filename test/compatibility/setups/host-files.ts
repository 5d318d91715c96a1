/** The files that a release has left on a host, and a temporary directory that takes the place of that host. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { ok } from '@holdfast/base';
import { runProgram } from '@holdfast/base/test/run-program.js';
import type { Test } from 'tap';

/** Maps an absolute path to a text, or to compressed bytes in Base64. */
export type HostFiles = Readonly<Record<string, string | { readonly gzip: string }>>;

export const SETUP_DIRECTORY = '/var/lib/holdfast-setup';
/** Holds all unfinished changes since 0.6.0. */
export const RECORDS_FILE = `${SETUP_DIRECTORY}/changes/records.json`;

/** The state area of a guest needs direct I/O, which /tmp may not support. */
export function temporaryRoot(t: Test, files: HostFiles = {}): string {
  const root = mkdtempSync('/var/tmp/holdfast-setups-');
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  for (const [path, content] of Object.entries(files))
    writeBelow(
      root,
      path,
      typeof content === 'string' ? content : gunzipSync(Buffer.from(content.gzip, 'base64')),
    );
  return root;
}

export function writeBelow(root: string, path: string, content: string | Uint8Array): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
}

export function filesBelow(root: string): HostFiles {
  const names = readdirSync(root, { recursive: true, encoding: 'utf8' }).sort();
  return Object.fromEntries(
    names
      .filter((name) => statSync(join(root, name)).isFile())
      .map((name) => {
        const bytes = readFileSync(join(root, name));
        const content = bytes.includes(0)
          ? { gzip: gzipSync(bytes, { level: 9 }).toString('base64') }
          : bytes.toString();
        return [`/${name}`, content];
      }),
  );
}

/** Returns the output, or throws if the command fails. */
export async function mustRun(words: readonly string[]): Promise<string> {
  const { code, out, err } = await runProgram(words);
  if (code !== 0) throw new Error(`${words.at(-1) ?? ''}: ${err}`);
  return out;
}

/** Returns both nodes of a recipe. They share one copy of the setup directory, which is below `root`. */
export function nodesBelow(root: string): readonly object[] {
  const access = {
    run: async (words: readonly string[]) => {
      const moved = words.map((each) => each.replaceAll(SETUP_DIRECTORY, root + SETUP_DIRECTORY));
      const { code, out, err } = await runProgram(moved);
      return ok({ code, stdout: Buffer.from(out), stderr: err });
    },
    writeFile: (path: string, content: string) => {
      writeBelow(root, path, content);
      return Promise.resolve(ok(undefined));
    },
  };
  return ['haone', 'hatwo'].map((name) => ({ name, isLocal: false, access }));
}
