/** Builds the input of a forecast for a cluster that has started everything in its configuration. */
import { assert, epochMs, nodeName } from '@holdfast/base';
import { type Cib, emptyCib, readCibElement, type XmlElement } from '@holdfast/cib';
import { parseCrmObject, putCrmObject, splitCommandLine } from '@holdfast/crm-language';
import { simulateWhatIf, type WhatIfInjection } from '@holdfast/scheduler';
import type { ReadinessInput } from '#src/model.js';

const now = epochMs(1_800_000_000_000);

export function cibElementOf(lines: readonly string[]): XmlElement {
  let root = emptyCib();
  for (const line of lines) {
    const words = splitCommandLine(line);
    const parsed = words.ok ? parseCrmObject(words.value) : words;
    const put = parsed.ok
      ? putCrmObject(root, parsed.value, { comments: [], isUpdate: true })
      : parsed;
    if (!put.ok) throw new Error(`${line}: ${put.fault}`);
    root = put.value;
  }
  return root;
}

function cibOf(lines: readonly string[]): Cib {
  return { ...readCibElement(cibElementOf(lines)).cib, quorate: true };
}

/** Returns the CIB after the events and the transition that follows them. */
export function after(cib: Cib, injections: readonly WhatIfInjection[]): Cib {
  const simulated = simulateWhatIf({ cib, now, injections });
  assert(simulated.ok, 'the events refer to the configuration');
  return simulated.value.output();
}

/** `lines` are objects in the syntax of `crm configure`. Every node is a member, and none is needed for quorum. */
export function settledCluster(
  nodes: readonly string[],
  lines: readonly string[],
  events: readonly WhatIfInjection[] = [],
): ReadinessInput {
  const configured = cibOf([...nodes.map((node, index) => `node ${index + 1}: ${node}`), ...lines]);
  const joins = nodes.map((node) => ({ kind: 'node', node, to: 'up' }) as const);
  const members = nodes.map((node) => ({
    ...{ name: nodeName(node), keepsQuorum: true },
    ...{ watchdogWaitMs: undefined, sbdProblems: [] },
  }));
  return {
    cib: after(configured, [...joins, ...events]),
    facts: { configuredNodes: nodes.length, members, proofs: [], arbitrator: undefined },
    ...{ now, warnings: [], disks: [], missingFiles: [], failingQueries: [], detectMs: 3000 },
  };
}
