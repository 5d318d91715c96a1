/**
 * An application under test stores an order on `PUT /orders/N`, finds it on `GET /orders/N`, and responds with an error
 * while `ERRORING_FILE` exists.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

/** A change in this directory invalidates the prepared disks. */
export const SOURCES = join(CHECKOUT, 'test/acceptance/served/setup');
export const ADDRESS = '10.79.0.110';
export const SERVICE_URL = `http://${ADDRESS}:8080`;
export const ERRORING_FILE = '/etc/served/erroring';
export const SETUP_SERVICE = `crm setup service --yes --check ${SERVICE_URL}/health`;

/** An application with a volume stores these before the setup. The client never reaches such numbers. */
export const EXISTING_ORDERS: readonly number[] = [1_000_001, 1_000_002, 1_000_003];

export type Signal = 'STOP' | 'KILL';

export type Storage =
  | { readonly kind: 'none' }
  /** Each host has its own data disk. */
  | { readonly kind: 'disk'; readonly directory: string }
  /** The recipe creates a volume. A guest's volume is not mounted. */
  | { readonly kind: 'volume'; readonly directory?: string };

export type Application = {
  /** The value of `--column`. */
  readonly key: string;
  readonly name: string;
  readonly packages: readonly string[];
  readonly hasEngines: boolean;
  readonly storage: Storage;
  readonly signalCommand: (signal: Signal) => string;
  readonly signalDatabaseCommand?: (signal: Signal) => string;
  /** Prints a text that changes when the application stops or restarts. */
  readonly identityCommand: string;
  /** A server outside the pair that the application needs. */
  readonly backendCommand?: string;
  /** Prepares a host, without any command of the cluster. */
  readonly install?: (host: SystemdHost) => Promise<unknown>;
  /** Starts the application on hatwo, as it ran before there was a cluster. */
  readonly startStandalone?: (hosts: SystemdHosts) => Promise<unknown>;
  /** Where hatwo reaches that application, if not on the loopback interface. */
  readonly standaloneUrl?: string;
  /** Runs the manual's commands on one node, and returns the output of the last. */
  readonly configure: (host: SystemdHost) => Promise<string>;
};

export function unitCommands(unit: string): Pick<Application, 'signalCommand' | 'identityCommand'> {
  return {
    signalCommand: (signal) => `systemctl kill -s ${signal} ${unit}`,
    identityCommand: `systemctl show -p InvocationID -p ActiveState ${unit}`,
  };
}

export function readSource(name: string): string {
  return readFileSync(join(SOURCES, name), 'utf8');
}
