/** Finds the extensions and libraries that the databases use, and the tables that replication does not copy. */
import {
  describePostgresModule,
  FIND_MISSING_POSTGRES_MODULES,
  ok,
  postgresContentsScript,
  type Result,
} from '@holdfast/base';
import { LIST_DISTRIBUTION, probedFamily, probeNode, type RecipeNode } from '../../change/nodes.ts';

export type DatabaseContents = {
  /** The extensions, libraries and locales, as `postgresContentsScript` prints them. */
  readonly modules: readonly string[];
  readonly unloggedTables: readonly string[];
  /** The databases to which the superuser cannot log in. */
  readonly unreadable: readonly string[];
};

const TABLES_SHOWN = 20;

/** `relocate` gives the place of a module in another installation. */
export async function queryDatabaseContents(
  node: RecipeNode,
  psql: string,
  relocate = (module: string): string => module,
): Promise<Result<DatabaseContents, string>> {
  const output = await probeNode(node, ...postgresContentsScript(psql));
  if (!output.ok) return output;
  const { all } = output.value;
  const used = [...new Set(all('module').map(relocate))];
  // If the server itself works without a module in the standard directories, so does a copy of it.
  const absent = await probeNode(node, FIND_MISSING_POSTGRES_MODULES, used);
  if (!absent.ok) return absent;
  const modules = used.filter((item) => !absent.value.all('lacks').includes(item));
  return ok({ modules, unloggedTables: all('unlogged'), unreadable: all('unreadable') });
}

/** Returns an error for each module that the node lacks. */
export async function checkModules(
  node: RecipeNode,
  { modules }: DatabaseContents,
): Promise<readonly string[]> {
  const output = await probeNode(
    node,
    `${LIST_DISTRIBUTION}\n${FIND_MISSING_POSTGRES_MODULES}`,
    modules,
  );
  if (!output.ok) return [output.fault];
  const family = probedFamily(output.value);
  return output.value
    .all('lacks')
    .map((item) => `${node.name}: ${describePostgresModule(item, family)}`);
}

export function contentWarnings({
  unloggedTables,
  unreadable,
}: DatabaseContents): readonly string[] {
  const hidden = unloggedTables.length - TABLES_SHOWN;
  const tables = `${unloggedTables.slice(0, TABLES_SHOWN).join(', ')}${hidden > 0 ? ` and ${hidden} more` : ''}`;
  return [
    ...(tables === ''
      ? []
      : [
          `unlogged tables are not replicated, and are empty after a failover or switchover: ${tables}; to replicate one, run ALTER TABLE NAME SET LOGGED`,
        ]),
    ...unreadable.map(
      (name) =>
        `postgres cannot log in to the database ${name}, so its extensions and unlogged tables were not checked`,
    ),
  ];
}
