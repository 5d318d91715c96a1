/**
 * Loads the real volume agent so that it runs in virtual time.
 *
 * A simulation never returns to the event loop, so an ordinary `await` would never resume. The agent is therefore
 * evaluated in a V8 context with its own microtask queue, which `drain` empties synchronously.
 */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { isAsyncFunction } from 'node:util/types';
import { type Context, createContext, runInContext, Script } from 'node:vm';
import type { Performed } from '@holdfast/agent';
import * as base from '@holdfast/base';
import * as drbd from '@holdfast/drbd';
import type { agent } from '@holdfast/volume';
import type * as Esbuild from 'esbuild';

type Exports = Readonly<Record<string, unknown>>;

export type AgentRealm = {
  /** The agent may await only promises of this class. */
  readonly Promise: PromiseConstructor;
  readonly perform: (
    done: (result: Performed) => void,
    ...args: Parameters<typeof agent.perform>
  ) => void;
  readonly drain: () => void;
};

const load = createRequire(import.meta.url);
let realm: AgentRealm | undefined;

export function agentRealm(): AgentRealm {
  if (realm !== undefined) return realm;
  const context = createContext(
    { AbortController, Error, TextEncoder },
    { microtaskMode: 'afterEvaluate' },
  );
  const shared = { '@holdfast/base': base };
  // The synchronous rules come from the loaded package, so that mutations apply to them.
  const rules = Object.fromEntries(
    Object.entries(drbd).filter(([, each]) => !isAsyncFunction(each)),
  );
  const library = { ...evaluate(context, '@holdfast/drbd', shared), ...rules };
  context['agent'] = evaluate(context, '@holdfast/volume', {
    ...shared,
    '@holdfast/drbd': library,
  })['agent'];
  const code =
    '({ Promise, perform: async (done, ...args) => done(await agent.perform(...args)) })';
  const nothing = new Script('');
  realm = {
    ...(runInContext(code, context) as Omit<AgentRealm, 'drain'>),
    drain: () => void nothing.runInContext(context),
  };
  return realm;
}

function evaluate(context: Context, name: string, imports: Exports): Exports {
  const { outputFiles } = (load('esbuild') as typeof Esbuild).buildSync({
    entryPoints: [fileURLToPath(import.meta.resolve(name))],
    external: Object.keys(imports),
    ...({ bundle: true, write: false, format: 'cjs', platform: 'node' } as const),
  });
  const code = `(require, module) => { ${outputFiles[0]?.text ?? ''}\nreturn module.exports; }`;
  const run = runInContext(code, context, name) as (
    require: (id: string) => unknown,
    module: object,
  ) => Exports;
  return run((id): unknown => imports[id] ?? load(id), {});
}
