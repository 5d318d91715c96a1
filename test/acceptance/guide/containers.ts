/** The files of docs/guide/containers.md. Only hosts with their own kernels can publish ports; others use their own network. */
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { codeBlocks } from '../install/pages.ts';
import { readGuide } from './transcript.ts';

const example = (language: string): string =>
  codeBlocks(readGuide('containers'), language).join('');

export function guideProject({ site }: SystemdHosts): string {
  const text = example('yaml');
  return site.hasOwnKernels ? text : text.replace(/ports:\n.*/, 'network_mode: host');
}

export function guideQuadlet({ site }: SystemdHosts): string {
  const text = example('ini');
  return site.hasOwnKernels
    ? text
    : text.replace(/PublishPort=(\d+).*/, 'Network=host\nEnvironment=PORT=$1');
}
