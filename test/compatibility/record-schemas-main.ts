/** Records the socket's schemas of every release: `node test/dist-test/compatibility/record-schemas-main.js`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { builtRelease, RELEASES } from './build-release.ts';
import { RELEASED } from './pair.ts';

type Schemas = Readonly<Record<string, { readonly params: unknown; readonly result: unknown }>>;
/** The table is called `SCHEMAS` in 0.1.0. */
type SchemaModule = { readonly RPC_METHOD_SCHEMAS?: Schemas; readonly SCHEMAS?: Schemas };

for (const release of RELEASES) {
  const path = join(await builtRelease(release), 'packages/ipc/dist/schemas.js');
  const exported = (await import(pathToFileURL(path).href)) as SchemaModule;
  for (const [file, part] of [
    ['params', 'params'],
    ['results', 'result'],
  ] as const) {
    const lines = Object.entries(exported.RPC_METHOD_SCHEMAS ?? exported.SCHEMAS ?? {}).map(
      ([method, schemas]) => `${JSON.stringify(method)}:${JSON.stringify(schemas[part])}`,
    );
    writeFileSync(
      join(RELEASED, `${file}-${release.version}.json`),
      `{\n${lines.join(',\n')}\n}\n`,
    );
  }
}
