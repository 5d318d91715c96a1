/** The shape of a response: the fields and types that a program relies on. */

export type Shape = string | readonly Shape[] | { readonly [field: string]: Shape };

export function shapeOf(value: unknown): Shape {
  if (value === null) return 'null';
  if (Array.isArray(value)) return value.slice(0, 1).map(shapeOf);
  if (typeof value !== 'object') return typeof value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, shapeOf(each)]));
}

/**
 * Lists each field of `released` that is missing from `today` or has a different type there. Additional fields are
 * allowed.
 */
export function lostFields(released: Shape, today: Shape, place = ''): readonly string[] {
  if (released === 'null' || today === 'null') return [];
  if (typeof released === 'string' || typeof today === 'string')
    return released === today ? [] : [`${place}: ${kindOf(today)} instead of ${kindOf(released)}`];
  if (Array.isArray(released) !== Array.isArray(today))
    return [`${place}: ${kindOf(today)} instead of ${kindOf(released)}`];
  return Object.entries(released).flatMap(([name, shape]) => {
    const now = (today as Readonly<Record<string, Shape>>)[name];
    if (now !== undefined) return lostFields(shape, now, `${place}.${name}`);
    // An array may be empty in the current response.
    return Array.isArray(released) ? [] : [`${place}.${name} is gone`];
  });
}

function kindOf(shape: Shape): string {
  if (typeof shape === 'string') return shape;
  return Array.isArray(shape) ? 'list' : 'object';
}
