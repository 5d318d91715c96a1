/**
 * Evaluates the compiled modules of a package in another V8 context. Node.js can do that only behind an experimental
 * flag, so each module becomes a function whose parameters are its imports. Its code keeps its URL and its offsets,
 * so coverage tools and mutations treat it like any other module.
 */
import { compileFunction, type Context } from 'node:vm';
import { moduleSource } from '../mutants/loader.ts';

export type Exports = Readonly<Record<string, unknown>>;

type Binding = { readonly name: string; readonly local: string };
type Import = Binding & { readonly from: string };
type Links = {
  readonly exports: Exports;
  readonly setters: readonly ((value: unknown) => void)[];
};
type Compiled = {
  readonly imports: readonly Import[];
  readonly run: (link: (links: Links) => void) => Links;
};

/** The build writes all imports and exports in these two forms. */
const IMPORT = /^import \{([^}]*)\} from "([^"]+)";$/gm;
const EXPORT = /^export \{([^}]*)\};$/m;
const LINK = '$link($links());';

const compiled = new Map<string, Compiled>();

export class ModuleGraph {
  readonly #context: Context;
  readonly #library: (id: string) => Exports;
  readonly #override: (url: string) => Exports | undefined;
  readonly #modules = new Map<string, Exports>();
  /** In a cycle, a constant can be imported only after its module has finished. */
  readonly #late: (() => void)[] = [];

  constructor(
    context: Context,
    library: (id: string) => Exports,
    override: (url: string) => Exports | undefined = () => undefined,
  ) {
    this.#context = context;
    this.#library = library;
    this.#override = override;
  }

  load(url: string): Exports {
    const exports = this.#evaluate(url);
    for (const bind of this.#late.splice(0)) bind();
    return exports;
  }

  #evaluate(url: string): Exports {
    const known = this.#modules.get(url);
    if (known !== undefined) return known;
    const { imports, run } = compiled.getOrInsertComputed(url, () => compile(url, this.#context));
    const { exports } = run((links) => {
      this.#modules.set(url, links.exports);
      for (const [index, { from, name }] of imports.entries()) {
        const source = from.startsWith('file:') ? this.#evaluate(from) : this.#libraryOf(from);
        const bind = (): void => links.setters[index]?.(source[name]);
        try {
          bind();
        } catch {
          this.#late.push(bind);
        }
      }
    });
    const result = { ...exports, ...this.#override(url) };
    this.#modules.set(url, result);
    return result;
  }

  #libraryOf(id: string): Exports {
    return this.#modules.getOrInsertComputed(id, this.#library);
  }
}

function compile(url: string, parsingContext: Context): Compiled {
  const source = moduleSource(url);
  const imports = [...source.matchAll(IMPORT)].flatMap(([, list = '', id = '']) => {
    const from = id.startsWith('.') ? new URL(id, url).href : id;
    return bindings(list).map((each) => ({ ...each, from }));
  });
  const blank = (text: string): string => text.replaceAll(/./g, ' ');
  let count = 0;
  const body = source
    .replaceAll(IMPORT, (text) => {
      count += 1;
      return count === 1 ? LINK + blank(text).slice(LINK.length) : blank(text);
    })
    .replace(EXPORT, blank);
  const getters = bindings(EXPORT.exec(source)?.[1] ?? '').map(
    ({ name, local }) => `get ${local}() { return ${name}; }`,
  );
  const setters = imports.map(({ local }) => `($value) => { ${local} = $value; }`);
  const links = `{ exports: { ${getters.join()} }, setters: [${setters.join()}] }`;
  const code = `${body}\nreturn $links(); function $links() { return ${links}; }`;
  const parameters = ['$link', ...imports.map(({ local }) => local)];
  const run = compileFunction(code, parameters, { filename: url, parsingContext });
  return { imports, run: run as Compiled['run'] };
}

/** Parses a list such as `a, b as c`. */
function bindings(list: string): readonly Binding[] {
  return [...list.matchAll(/([\w$]+)(?: as ([\w$]+))?/g)].map(([, name = '', local = name]) => ({
    name,
    local,
  }));
}
