/** Locates the fence agent under test. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { installedFolder } from '@holdfast/base/installation';
import { fenceModuleCommand, findAgentModules, type StandaloneFenceRun } from '@holdfast/runners';
import { isAgentModule, isExecutable, readAgentText } from '../subject.ts';

export type FenceSubject = Pick<StandaloneFenceRun, 'path' | 'command'> & {
  /** The device module of the agent's project. */
  readonly ownDevice?: string;
};

const CLASS = /^stonith:/;

/** Returns whether the argument of `crm ra test` names a fence agent. The file is not run. */
export function isFenceAgentName(file: string): boolean {
  if (CLASS.test(file)) return true;
  const text = sourceOf(file);
  if (/\bdefineAgent\b|OCF_RES|ocf-shellfuncs/.test(text)) return false;
  return /^fence[_-]/.test(basename(file)) || text.includes('defineFenceAgent');
}

function sourceOf(file: string): string {
  try {
    return statSync(file).isFile() ? readAgentText(file) : '';
  } catch {
    return '';
  }
}

/** Searches in the daemon's order: plugins, then executables. `hasMetadata` queries a candidate plugin. */
export async function findFenceSubject(
  { file, root }: { readonly file: string; readonly root: string },
  hasMetadata: (subject: FenceSubject) => Promise<boolean>,
): Promise<Result<FenceSubject, string>> {
  const name = file.replace(CLASS, '');
  if (name.includes('/') || (name === file && existsSync(file))) return subjectAt(resolve(name));
  if (name === '') return fail('the name of the fence agent is missing: use stonith:NAME');
  const own = installedFolder('agents/sbin');
  const builtIn = join(own, name.replace(/^fence-/, 'fence_holdfast_').replaceAll('-', '_'));
  if (existsSync(builtIn)) return subjectAt(builtIn);
  for (const { path } of (await findAgentModules(resolve(root))).modules) {
    const subject = moduleSubject(path, name);
    if (await hasMetadata(subject)) return ok(subject);
  }
  const path = [resolve(root, 'usr/sbin', name), join('/usr/sbin', name)].find(existsSync);
  if (path !== undefined) return subjectAt(path);
  return fail(
    `fence agent ${name} was not found in /etc/holdfast/agents or /usr/sbin: install it, or specify its path, such as stonith:./${name}`,
  );
}

function subjectAt(path: string): Result<FenceSubject, string> {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    return fail(`${path} is not a file: specify the agent's file`);
  if (!isAgentModule(path, readAgentText(path)))
    return isExecutable(path)
      ? ok({ path })
      : fail(`${path} is not executable: run chmod +x on it`);
  return ok(moduleSubject(path, ''));
}

function moduleSubject(path: string, name: string): FenceSubject {
  const ownDevice = join(dirname(path), 'device.js');
  const isProject = basename(path).startsWith('agent.') && existsSync(ownDevice);
  return { path, command: fenceModuleCommand(path, name), ...(isProject && { ownDevice }) };
}
