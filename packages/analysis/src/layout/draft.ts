/** A layout that is being completed, with the statements that the report must make about it. */
import { findPart, type Link, type Part, type Times } from './model.ts';

export type LayoutDraft = {
  parts: Part[];
  links: Link[];
  times: Partial<Times>;
  /** Facts that were not given and that the analysis takes as true. */
  readonly assumptions: string[];
  /** Parts of the cluster that the analysis cannot model. */
  readonly limitations: string[];
};

/** Adds the part and returns its name, to which the kind is appended if the name is already in use. */
export function addPart(draft: LayoutDraft, part: Part): string {
  let { name } = part;
  while (findPart(draft, name) !== undefined) name = `${name}-${part.kind}`;
  draft.parts.push({ ...part, name });
  return name;
}

export function changePart(draft: LayoutDraft, name: string, change: Partial<Part>): void {
  draft.parts = draft.parts.map((part) => (part.name === name ? { ...part, ...change } : part));
}
