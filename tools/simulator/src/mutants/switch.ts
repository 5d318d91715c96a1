/**
 * Switches edits on and off in code that is already loaded. A new thread needs several seconds to load and optimize the
 * product, whereas a switch replaces only the edited functions.
 */
import { readFileSync } from 'node:fs';
import { assert } from '@holdfast/base';
import { type FunctionDeclaration, parse } from 'acorn';
import { REPOSITORY_URL } from '../report/measured-code.ts';
import { substituteModules } from './loader.ts';
import { applyEdits, type Edit } from './mutation.ts';

/** A top-level function of a compiled file. */
type Site = { readonly file: string; readonly node: FunctionDeclaration; readonly text: string };
type SwitchableModule = { readonly evaluateInModule: (code: string) => void };

export type EditSwitch = {
  /** Returns true if all edits are within top-level functions, and none removes the text of another. */
  canApply(edits: readonly Edit[]): boolean;
  /** Makes these edits the only ones in effect. */
  apply(edits: readonly Edit[]): void;
};

/** Loads the edited files. No other module may have imported them yet. */
export async function installEditSwitch(all: readonly Edit[]): Promise<EditSwitch> {
  const sites = new Map<Edit, Site>();
  // Agents run in another context, where their code cannot be switched.
  const files = [...new Set(all.map(({ file }) => file))].filter(
    (file) => !file.startsWith('agents/'),
  );
  const urlOf = (file: string): string => new URL(file, REPOSITORY_URL).href;
  substituteModules(new Map(files.map((file) => [urlOf(file), instrument(file, all, sites)])));
  const modules = new Map<string, SwitchableModule>();
  for (const file of files) modules.set(file, (await import(urlOf(file))) as SwitchableModule);
  const current = new Map([...sites.values()].map((site) => [site, site.text]));
  const textWith = (site: Site, edits: readonly Edit[]): string =>
    applyEdits(
      site.text,
      edits.filter((edit) => sites.get(edit) === site),
    );
  return {
    canApply: (edits) => {
      try {
        for (const site of current.keys()) textWith(site, edits);
        return edits.every((edit) => sites.has(edit));
      } catch {
        return false;
      }
    },
    apply: (edits) => {
      assert(
        edits.every((edit) => sites.has(edit)),
        'every edit is within a top-level function',
      );
      for (const [site, before] of current) {
        const text = textWith(site, edits);
        // An edit may declare a variable before the function, and each run needs a new one.
        if (text === before && text.startsWith('function')) continue;
        const { name } = site.node.id;
        modules
          .get(site.file)
          ?.evaluateInModule(`${name}$ = (() => { ${text}; return ${name}; })()`);
        current.set(site, text);
      }
    },
  };
}

/** Makes each edited function forward its calls to a replaceable one, because a table may hold a reference to it. */
function instrument(file: string, all: readonly Edit[], sites: Map<Edit, Site>): string {
  const source = readFileSync(new URL(file, REPOSITORY_URL), 'utf8');
  const edits = all.filter((edit) => edit.file === file);
  let code = source;
  for (const node of parse(source, {
    ecmaVersion: 'latest',
    sourceType: 'module',
  }).body.reverse()) {
    if (node.type !== 'FunctionDeclaration') continue;
    const site = { file, node, text: source.slice(node.start, node.end) };
    const own = edits.filter(({ find }) => site.text.includes(find));
    if (own.length === 0) continue;
    for (const edit of own) sites.set(edit, site);
    const { name, end } = node.id;
    code = `${code.slice(0, end)}$${code.slice(end)}\nfunction ${name}(...all) { return ${name}$(...all); }`;
  }
  return `${code}\nexport function evaluateInModule() { eval(arguments[0]); }`;
}
