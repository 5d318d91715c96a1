/**
 * Loads a real resource agent so that it runs in virtual time.
 *
 * A simulation never returns to the event loop, so an ordinary `await` would never resume. The agent is therefore
 * evaluated in a V8 context with its own microtask queue, which `drainAgents` empties synchronously.
 */
import { createRequire } from 'node:module';
import { isAsyncFunction } from 'node:util/types';
import { constants, createContext, runInContext, Script } from 'node:vm';
import type { Agent, Performed } from '@holdfast/agent';
import * as drbd from '@holdfast/drbd';
import type * as Postgres from '@holdfast/postgres';
import type * as Volume from '@holdfast/volume';
import { type Exports, ModuleGraph } from './modules.ts';

type Packages = { '@holdfast/postgres': typeof Postgres; '@holdfast/volume': typeof Volume };

export type Perform = (
  done: (result: Performed) => void,
  ...args: Parameters<Agent['perform']>
) => void;

/** Replaces some exports of a module. The key is its specifier, or the end of its URL. */
export type Substitutes = Readonly<Record<string, Exports>>;

/** The libraries that have asynchronous functions, which must be evaluated in the context as well. */
const ASYNCHRONOUS = /^@holdfast\/(agent(\/xml)?|drbd|base\/postgres-files)$/;

const load = createRequire(import.meta.url);
const context = Object.assign(
  createContext(constants.DONT_CONTEXTIFY, { microtaskMode: 'afterEvaluate' }),
  { AbortController, AbortSignal, Buffer, Error, TextEncoder, URLSearchParams },
  { atob, btoa, process: { env: {} } },
);
const nothing = new Script('');
const libraries = new Map<string, Exports>();
const libraryGraph = new ModuleGraph(context, library);

/** An agent may await only promises of this class. */
export const AgentPromise = runInContext('Promise', context) as PromiseConstructor;

export function drainAgents(): void {
  nothing.runInContext(context);
}

/** Returns a new instance of the agent, with its own module variables. */
export function loadAgent(name: keyof Packages, substitutes: Substitutes = {}): Perform {
  const graph = new ModuleGraph(
    context,
    (id) => ({ ...library(id), ...substitutes[id] }),
    (url) => Object.entries(substitutes).find(([end]) => url.endsWith(end))?.[1],
  );
  const { agent } = graph.load(import.meta.resolve(name)) as Packages[typeof name];
  return (done, ...args) => {
    // A callback of this context would be queued outside the agent's.
    void awaitInContext(agent.perform(...args), done);
    drainAgents();
  };
}

const awaitInContext = runInContext('async (promise, done) => done(await promise)', context) as (
  promise: Promise<Performed>,
  done: (result: Performed) => void,
) => Promise<void>;

function library(id: string): Exports {
  return libraries.getOrInsertComputed(id, () => {
    if (!ASYNCHRONOUS.test(id)) return load(id) as Exports;
    // The synchronous rules come from the loaded package, so that a mutation can be switched on in them.
    const rules = Object.entries(id === '@holdfast/drbd' ? drbd : {}).filter(
      ([, each]) => !isAsyncFunction(each),
    );
    return { ...libraryGraph.load(import.meta.resolve(id)), ...Object.fromEntries(rules) };
  });
}
