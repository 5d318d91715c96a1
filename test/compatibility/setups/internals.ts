import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { importFrom } from '../interfaces.ts';

/** Calls a function of a checkout, whose types may differ from the current ones. `name` is `MODULE#EXPORT`. */
export type Call = <Value = unknown>(name: string, ...args: readonly unknown[]) => Promise<Value>;

/** The places of the recipes' modules since 0.6.0, by the beginning of their earlier names. */
const MOVED_MODULES = [
  ['setup/service/compose/', 'compose/'],
  ['setup/service/data/', 'volume/data/'],
  ['setup/vm/', 'guest/'],
  ['setup/', ''],
] as const;

function recipeModule(checkout: string, file: string): string {
  const [before, now] = MOVED_MODULES.find(([start]) => file.startsWith(start)) ?? [];
  if (before === undefined) return file;
  return existsSync(join(checkout, 'packages/crm/src/workloads'))
    ? `crm/dist/workloads/${now}${file.slice(before.length)}`
    : `crm/dist/commands/${file}`;
}

/** Modules that begin with `setup/` are those of the recipes. Other names are packages, or files in them. */
export async function exportOf<Value>(checkout: string, name: string): Promise<Value> {
  const [module = '', member = ''] = name.split('#');
  const file = module.includes('/') ? module : `${module}/dist/index`;
  const path = recipeModule(checkout, file);
  const exported = (await importFrom(checkout, `${path}.js`)) as Readonly<Record<string, Value>>;
  const value = exported[member];
  if (value === undefined) throw new Error(`${path}.js does not export ${member}`);
  return value;
}

/** The returned function unwraps a `Result`, and throws its error. */
export function callerOf(checkout: string): Call {
  return async <Value>(name: string, ...args: readonly unknown[]): Promise<Value> => {
    const run = await exportOf<(...args: readonly unknown[]) => unknown>(checkout, name);
    const result = await run(...args);
    if (typeof result !== 'object' || result === null || !('ok' in result)) return result as Value;
    if ('value' in result) return result.value as Value;
    throw new Error(`${name}: ${JSON.stringify(result)}`);
  };
}
