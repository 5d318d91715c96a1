/** The paths of the project and of the demonstration's directory inside it. */
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The checkout, which is the working directory of every process in the demonstration. */
export const PROJECT_DIRECTORY = fileURLToPath(new URL('../../..', import.meta.url));

export const DEFAULT_DIRECTORY = join(PROJECT_DIRECTORY, '.demo');
export const SEED_CONF = join(PROJECT_DIRECTORY, 'examples/two-node/corosync.conf');
const script = (path: string): string => join(PROJECT_DIRECTORY, path);
export const BUNDLE_MAIN = script('tools/build/bundle.mjs');
export const LAB_MAIN = script('packages/lab/dist/lab-main.js');
export const RELAY_MAIN = script('tools/demo/dist/relay-main.js');
export const PRELOAD_MAIN = script('tools/demo/dist/host/preload-main.js');
export const SPLIT_BRAIN_MAIN = script('tools/demo/dist/split-brain-main.js');
export const TILL_MAIN = script('tools/demo/dist/shop/till-main.js');
export const CUSTOMER_MAIN = script('tools/demo/dist/shop/customer-main.js');

export const NODE_NAMES = ['haone', 'hatwo'] as const;
export type DemoNodeName = (typeof NODE_NAMES)[number];

export function otherNode(name: DemoNodeName): DemoNodeName {
  return name === 'haone' ? 'hatwo' : 'haone';
}

/** Returns a node's outlet number, which is the same on every PDU. */
export function outletOf(name: DemoNodeName): number {
  return NODE_NAMES.indexOf(name) + 1;
}

export type DemoDirectory = {
  /**
   * The directory, relative to the project. Socket paths are limited to about 100 characters, and the absolute path
   * of a checkout may be long.
   */
  readonly path: string;
  /** A marker file that identifies the directory as the demonstration's. */
  readonly badge: string;
  /** The Holdfast installation that the nodes run. */
  readonly bundle: string;
  readonly record: string;
  /** The journals of the service and of the floating address. */
  readonly journal: string;
  readonly addressJournal: string;
  /** The run's timeline, as text and as a web page. */
  readonly log: string;
  readonly page: string;
  /** The lab's scenario file and its directory. */
  readonly scenario: string;
  readonly lab: string;
  readonly labControl: string;
  readonly relayControl: string;
  readonly root: (name: DemoNodeName) => string;
};

/** Returns the absolute path of a file in the demonstration's directory. */
export function absolutePath(path: string): string {
  return join(PROJECT_DIRECTORY, path);
}

export function bundledProgram(directory: DemoDirectory, name: 'holdfastd' | 'crm'): string {
  return absolutePath(join(directory.bundle, 'lib', `${name}.js`));
}

/** Returns the absolute root directories of both nodes. */
export function nodeRoots(directory: DemoDirectory): string[] {
  return NODE_NAMES.map((name) => absolutePath(directory.root(name)));
}

export function demoDirectoryAt(path: string): DemoDirectory {
  const here = relative(PROJECT_DIRECTORY, path) || '.';
  return {
    path: here,
    badge: join(here, 'README'),
    bundle: join(here, 'holdfast'),
    record: join(here, 'processes.json'),
    journal: join(here, 'journal.jsonl'),
    addressJournal: join(here, 'addresses.jsonl'),
    log: join(here, 'demo.log'),
    page: join(here, 'timeline.html'),
    scenario: join(here, 'lab.json'),
    lab: join(here, 'lab'),
    labControl: join(here, 'lab/control.sock'),
    relayControl: join(here, 'relay.sock'),
    root: (name) => here + sep + name,
  };
}
