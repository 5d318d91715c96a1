import { importFrom } from '../interfaces.ts';

/** Calls a function of a checkout, whose types may differ from the current ones. `name` is `MODULE#EXPORT`. */
export type Call = <Value = unknown>(name: string, ...args: readonly unknown[]) => Promise<Value>;

/** Modules that begin with `setup/` are those of the recipes. Other names are packages, or files in them. */
export async function exportOf<Value>(checkout: string, name: string): Promise<Value> {
  const [module = '', member = ''] = name.split('#');
  const file = module.includes('/') ? module : `${module}/dist/index`;
  const path = file.replace(/^setup\//, 'crm/dist/commands/setup/');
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
