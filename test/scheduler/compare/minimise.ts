/** Minimizes an input that shows a difference, first by dropping changes and then by removing elements. */
import { elements, loosen, tighten, type Tree } from '../tree.ts';
import type { Base } from './bases.ts';
import { changed, type Drawn } from './change.ts';

/** Returns true if the input still shows the difference. */
export type Differs = (root: Tree) => Promise<boolean>;

const PASSES = 2;

/** Tries to drop each change in turn, and returns those that are needed. */
export async function fewerChanges(
  base: Base,
  drawn: readonly Drawn[],
  differs: Differs,
): Promise<readonly Drawn[]> {
  if (drawn.length < 2) return drawn;
  let left = drawn;
  for (const each of drawn) {
    const without = left.filter((other) => other !== each);
    if (await differs(changed(base, without))) left = without;
  }
  return left;
}

/** Removes elements until nearly all remaining ones are needed, starting with outer elements and large chunks. */
export async function fewerElements(root: Tree, differs: Differs): Promise<Tree> {
  const copy = loosen(tighten(root));
  for (let pass = 0; pass < PASSES; pass += 1) await shrink(copy, () => differs(copy));
  return copy;
}

async function shrink(parent: Tree, stillDiffers: () => Promise<boolean>): Promise<void> {
  let size = parent.children.length;
  while (size > 0) {
    for (let at = 0; at < parent.children.length;) {
      const before = parent.children;
      parent.children = [...before.slice(0, at), ...before.slice(at + size)];
      if (await stillDiffers()) continue;
      parent.children = before;
      at += size;
    }
    size = size === 1 ? 0 : Math.ceil(size / 2);
  }
  for (const child of elements(parent)) await shrink(child, stillDiffers);
}
