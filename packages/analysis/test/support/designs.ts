/** Builds designs from short texts, and runs their analysis. */
import { assert, type Cabling } from '@holdfast/base';
import { emptyCib, type XmlElement } from '@holdfast/cib';
import { parseCorosyncConf } from '@holdfast/corosync-conf';
import {
  joinContinuedLines,
  parseCrmObject,
  putCrmObject,
  splitCommandLine,
} from '@holdfast/crm-language';
import { type Analysis, analyze, findRow, type Plan, planAnalysis, runRow } from '#src/analyze.js';
import { type Design, readDesign } from '#src/design/design.js';
import { detailText, verdictText } from '#src/report/verdicts.js';

export type ConfChoices = {
  readonly nodes?: number;
  readonly links?: number;
  readonly quorum?: string;
};

export type DesignTexts = ConfChoices & {
  readonly crm: string;
  readonly wiring?: string | undefined;
  readonly cabling?: Cabling;
};

const NAMES = ['haone', 'hatwo', 'hathree', 'hafour', 'hafive'];

export const WEB = `primitive web ocf:holdfast:dummy op monitor interval=10s
location web-on-haone web 10: haone
rsc_defaults resource-stickiness=100
`;

/** One PDU for both nodes, with a delay that protects haone. */
export const PDU =
  'primitive pdu stonith:fence-pdu params ip=203.0.113.3 pcmk_host_map="haone:1;hatwo:2" pcmk_delay_base=haone:15s\n';

export const BMCS = `primitive bmc-haone stonith:fence-ipmi params ip=203.0.113.1 password=swordfish pcmk_host_list=haone pcmk_delay_base=15s
primitive bmc-hatwo stonith:fence-ipmi params ip=203.0.113.2 password=swordfish pcmk_host_list=hatwo
`;

export const TWO_PDUS = `primitive pdu-a stonith:fence-pdu params ip=203.0.113.3 pcmk_host_map="haone:1;hatwo:2" pcmk_delay_base=haone:15s
primitive pdu-b stonith:fence-pdu params ip=203.0.113.4 pcmk_host_map="haone:1;hatwo:2"
`;

export const SBD =
  'primitive pill stonith:fence-sbd params devices=/dev/disk/by-id/a pcmk_delay_base=haone:15s\n';

/** A replicated disk with a file system on its primary. */
export const REPLICATED_DISK = `primitive mirror ocf:linbit:drbd params drbd_resource=data op monitor interval=9s role=Master op monitor interval=11s role=Slave
ms mirrors mirror meta master-max=1 clone-max=2 notify=true
primitive files ocf:heartbeat:Filesystem params device=/dev/drbd1 directory=/srv fstype=xfs op monitor interval=20s
colocation files-with-primary inf: files mirrors:Master
order files-after-promotion Mandatory: mirrors:promote files:start
`;

export function arbitratorAt(host = '203.0.113.9'): string {
  return `device {\nmodel: net\nvotes: 1\nnet {\nhost: ${host}\nalgorithm: ffsplit\n}\n}`;
}

export function confText({
  nodes = 2,
  links = 1,
  quorum = nodes === 2 ? 'two_node: 1' : '',
}: ConfChoices): string {
  const sections = Array.from({ length: nodes }, (_, index) => {
    const addresses = Array.from(
      { length: links },
      (__, link) => `ring${link}_addr: 10.0.${link}.${index + 1}`,
    );
    return `node {\nnodeid: ${index + 1}\nname: ${NAMES[index] ?? `ha${index + 1}`}\n${addresses.join('\n')}\n}`;
  });
  return `totem {\nversion: 2\ncluster_name: ha\ntransport: knet\n}\nnodelist {\n${sections.join('\n')}\n}\nquorum {\nprovider: corosync_votequorum\n${quorum}\n}\n`;
}

/** Each object must follow the objects to which it refers. */
export function cibOf(crm: string): XmlElement {
  let cib = emptyCib();
  for (const { text } of joinContinuedLines(crm)) {
    if (/^\s*(#|$)/.test(text)) continue;
    const words = splitCommandLine(text);
    const parsed = words.ok ? parseCrmObject(words.value) : words;
    const put = parsed.ok
      ? putCrmObject(cib, parsed.value, { comments: [], isUpdate: true })
      : parsed;
    if (!put.ok) throw new Error(`${text}: ${put.fault}`);
    cib = put.value;
  }
  return cib;
}

export function tryDesign(
  texts: DesignTexts,
  cib = cibOf(texts.crm),
): ReturnType<typeof readDesign> {
  const conf = parseCorosyncConf(confText(texts), 'corosync.conf');
  assert(conf.ok, 'the generated corosync.conf is valid');
  const wiring = texts.wiring === undefined ? undefined : { file: 'wiring', text: texts.wiring };
  return readDesign({ conf: conf.value, cib, wiring, cabling: texts.cabling });
}

export function designOf(texts: DesignTexts, cib?: XmlElement): Design {
  const design = tryDesign(texts, cib);
  if (!design.ok) throw new Error(design.fault.join('\n'));
  return design.value;
}

export function planOf(texts: DesignTexts, cib?: XmlElement): Plan {
  const plan = planAnalysis(designOf(texts, cib));
  if (!plan.ok) throw new Error(plan.fault);
  return plan.value;
}

export function rowOf(plan: Plan, id: string): ReturnType<typeof runRow> {
  const row = findRow(plan, id);
  if (row === undefined) throw new Error(`there is no row ${id}`);
  return runRow(plan.design, row);
}

/** Returns the verdict and the details of a row, with N in place of the recovery time. */
export function resultOf(plan: Plan, id: string): string {
  const { outcome } = rowOf(plan, id);
  return [verdictText(outcome).replace(/\d+/, 'N'), detailText(outcome)]
    .filter((text) => text !== '')
    .join(': ');
}

export function analysisOf(plan: Plan, withPairs = false): Analysis {
  const steps = analyze(plan, { withPairs });
  for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value;
}
