/** Reads values from JSON documents whose structure cannot be trusted. */
import { isRecord } from '@holdfast/base';

/** Returns the value at a path of property names, or undefined if any of them is missing. */
export function valueAt(json: unknown, ...path: readonly string[]): unknown {
  return path.reduce<unknown>(
    (value, name) => (isRecord(value) && Object.hasOwn(value, name) ? value[name] : undefined),
    json,
  );
}

export function textAt(json: unknown, ...path: readonly string[]): string | undefined {
  const value = valueAt(json, ...path);
  return typeof value === 'string' ? value : undefined;
}

export function numberAt(json: unknown, ...path: readonly string[]): number | undefined {
  const value = valueAt(json, ...path);
  return typeof value === 'number' ? value : undefined;
}

export function listAt(json: unknown, ...path: readonly string[]): readonly unknown[] | undefined {
  const value = valueAt(json, ...path);
  return Array.isArray(value) ? value : undefined;
}
