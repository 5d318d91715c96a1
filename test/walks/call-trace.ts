/** Records calls to selected functions without modifying the traced code. */
import { Session } from 'node:inspector';

/** A function exported by a file under `packages/`, such as `schedule` in `scheduler/src/schedule.ts`. */
export type ExportedFunction = { readonly name: string; readonly file: string };

export type CallTrace = {
  /** Functions that are not exported by their files. */
  readonly missing: readonly string[];
  /** Returns the function names in the order of their first calls since `begin`. */
  readonly calls: () => readonly string[];
  readonly begin: () => void;
  readonly end: () => void;
};

/** Global state for the breakpoints, whose conditions can access only global variables. */
type Shared = { tracedFunction?: unknown; tracedCalls?: Set<string> };

/**
 * Sets a breakpoint on each function, with a condition that records the call and is always false. Execution never
 * pauses, and calls from within the same file are seen as well as those from outside.
 */
export async function traceCalls(functions: readonly ExportedFunction[]): Promise<CallTrace> {
  const shared = globalThis as Shared;
  const calls = new Set<string>();
  shared.tracedCalls = calls;
  const session = new Session();
  session.connect();
  session.post('Debugger.enable');
  const missing: string[] = [];
  for (const { name, file } of functions) {
    shared.tracedFunction = await exported(name, file);
    if (shared.tracedFunction === undefined) missing.push(`${name} in ${file}`);
    else breakOn(session, name);
  }
  return {
    missing,
    calls: () => [...calls],
    begin: () => {
      calls.clear();
    },
    end: () => {
      session.disconnect();
    },
  };
}

async function exported(name: string, file: string): Promise<unknown> {
  const built = file.replace('/src/', '/dist/').replace(/\.ts$/, '.js');
  const url = new URL(`../../../packages/${built}`, import.meta.url);
  const module = (await import(url.href).catch(() => ({}))) as Readonly<Record<string, unknown>>;
  return typeof module[name] === 'function' ? module[name] : undefined;
}

function breakOn(session: Session, name: string): void {
  let objectId: string | undefined;
  session.post('Runtime.evaluate', { expression: 'tracedFunction' }, (_, found) => {
    objectId = found.result.objectId;
  });
  const condition = `tracedCalls.add(${JSON.stringify(name)}) && false`;
  session.post('Debugger.setBreakpointOnFunctionCall', { objectId, condition }, (fault) => {
    if (fault !== null) throw new Error(`${name} cannot be traced: ${fault.message}`);
  });
}
