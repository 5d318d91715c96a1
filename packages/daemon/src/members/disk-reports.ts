/**
 * Reports a failure of this node's state disk to the other members, so that they can show it in their status output.
 * The report is a transient attribute, which members of every version replicate and carry into new views.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { type NodeName, nodeName, wallClockNow } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import { DISK_TROUBLE_ATTRIBUTE as ATTRIBUTE } from '@holdfast/controller';
import type { DiskTroubleRecord } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import { type MemberReportPublisher, publishMemberReport, readMemberReport } from './reports.ts';
import type { ConfFile } from '../config/conf-file.ts';
import { DISK_HANGS } from '../storage/disk-queue.ts';

type Driver = MemberReportPublisher & { readonly parts: { readonly confFile: ConfFile } };

/** Returns a function to call after every disk access. A report that could not be sent is retried on the next call. */
export function reportDiskFaults(
  folder: string,
  worldNow: () => Driver | undefined,
): (trouble: string | undefined) => void {
  // Look up the mount point now because the disk may hang later.
  const mountPoint = mountPointOf(folder);
  let told: string | undefined;
  let isAsking = false;
  return (trouble) => {
    const world = worldNow();
    const isKnown = [undefined, DISK_HANGS].every((kind) => (told === kind) === (trouble === kind));
    if (isKnown || isAsking || world === undefined) return;
    isAsking = true;
    const node = nodeName(world.parts.confFile.configured.self.name);
    const value = trouble ?? null;
    const change = { node, name: ATTRIBUTE, value, lifetime: 'reboot', user: 'holdfast' } as const;
    const report = { folder, mountPoint, sinceMs: wallClockNow() };
    void publishMemberReport(world, 'disk', trouble === undefined ? null : report);
    void world.request({ kind: 'set-attribute', ...change }).then(({ kind }) => {
      isAsking = false;
      if (kind === 'outcome') told = trouble;
    });
  };
}

function mountPointOf(directory: string): string {
  let path = directory;
  while (!existsSync(path)) path = dirname(path);
  path = realpathSync(path);
  const { dev } = statSync(path);
  while (path !== dirname(path) && statSync(dirname(path)).dev === dev) path = dirname(path);
  return path;
}

/** Returns the disk problems of all members, including this one. */
export function memberDiskTroubles(
  machine: NodeMachine,
  { status }: Cib,
): readonly DiskTroubleRecord[] {
  return status.nodes.flatMap(({ name, transientAttributes }) => {
    const trouble = transientAttributes[ATTRIBUTE];
    if (trouble === undefined) return [];
    const place = readMemberReport(machine, 'disk', name);
    return [{ node: name, trouble, folder: '', mountPoint: '', sinceMs: null, ...place }];
  });
}

export function peersWithHungDisk({ controller }: NodeMachine): readonly NodeName[] {
  const { view, config, replica } = controller;
  return (view.kind === 'agreed' ? view.members : [])
    .flatMap((id) => (id === config.self ? [] : (config.names.get(id) ?? [])))
    .filter((name) => replica.nodes.get(name)?.transientAttributes[ATTRIBUTE] === DISK_HANGS);
}
