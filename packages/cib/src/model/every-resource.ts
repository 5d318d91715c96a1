/** Iterates over the resources of a configuration. */
import type { Resource } from './model.ts';

/** Yields every resource in the tree, each collection before its members. */
export function* everyResource(resources: readonly Resource[]): Generator<Resource> {
  for (const resource of resources) {
    yield resource;
    switch (resource.kind) {
      case 'primitive':
        break;
      case 'group':
        yield* resource.members;
        break;
      case 'clone':
        yield* everyResource([resource.child]);
        break;
      case 'bundle':
        if (resource.child !== undefined) yield resource.child;
        break;
    }
  }
}
