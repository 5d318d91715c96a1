/** The files of docs/guide/containers.md. */
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { codeBlocks } from '../install/pages.ts';
import { readGuide } from './transcript.ts';

const example = (language: string): string =>
  codeBlocks(readGuide('containers'), language).join('');

/** Only hosts with their own kernels can publish ports. */
export function guideProject({ site }: SystemdHosts): string {
  const text = example('yaml');
  return site.hasOwnKernels ? text : text.replace(/ports:\n.*/, 'network_mode: host');
}

/** Podman's firewall rules need modules that even the hosts' own kernel lacks, so it always uses the host's network. */
export function guideQuadlet(): string {
  return example('ini').replace(/PublishPort=(\d+).*/, 'Network=host\nEnvironment=PORT=$1');
}
