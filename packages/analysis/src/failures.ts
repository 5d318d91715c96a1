/** Lists the single failures of a design. */
import type { NodeName } from '@holdfast/base';
import type { Design } from './design/design.ts';
import { onFailOf, type DesignPrimitive } from './design/services.ts';
import { type Layout, type Part, partsOf, supplyName } from './layout/model.ts';
import { cablesOf, directCablesOf } from './layout/routes.ts';

export type Fault =
  /** The elements of the wiring stop working and are not repaired. */
  | { readonly kind: 'hardware'; readonly elements: readonly string[] }
  /** The elements stop working together, and some of them return. */
  | {
      readonly kind: 'outage';
      readonly elements: readonly string[];
      readonly returning: readonly string[];
      readonly lengthMs: number;
    }
  /** A PDU keeps its outlets on, but does not respond. */
  | { readonly kind: 'silent'; readonly controller: string }
  | { readonly kind: 'hang' | 'reset' | 'daemon-crash'; readonly node: NodeName }
  | { readonly kind: 'service-crash' | 'stop-failure'; readonly service: string };

export type Failure = {
  /** A name for `--show` and for programs, which does not depend on the other rows. */
  readonly id: string;
  readonly title: string;
  readonly fault: Fault;
  /** An earlier failure that is part of the same row. */
  readonly after?: Step;
};

type Step = { readonly title: string; readonly fault: Fault };

export function stepsOf(failures: readonly Failure[]): readonly Step[] {
  return failures.flatMap((each) => (each.after === undefined ? [each] : [each.after, each]));
}

/** The most services whose crash and failed stop are simulated. */
const SERVICES_MAX = 6;

export function failuresOf(design: Design): readonly Failure[] {
  const { layout, nodes } = design;
  return [
    ...nodes.flatMap((node) => nodeFailures(layout, node)),
    ...powerFailures(layout),
    ...networkFailures(layout),
    ...deviceFailures(layout),
    ...representativeServices(design).slice(0, SERVICES_MAX).flatMap(serviceFailures),
  ];
}

function hardware(kind: string, name: string, title: string): Failure {
  return { id: `${kind}:${name}`, title, fault: { kind: 'hardware', elements: [name] } };
}

function nodeFailures(layout: Layout, node: NodeName): readonly Failure[] {
  const bmcs = partsOf(layout, 'bmc')
    .filter((bmc) => bmc.node === node)
    .map(({ name }) => name);
  return [
    {
      id: `power:${node}`,
      title: `${node} loses power`,
      fault: { kind: 'hardware', elements: [...bmcs, node] },
    },
    ...(bmcs.length === 0 ? [] : [hardware('node', node, `${node} fails, its BMC works`)]),
    { id: `hang:${node}`, title: `${node} hangs`, fault: { kind: 'hang', node } },
    { id: `reset:${node}`, title: `${node} crashes and reboots`, fault: { kind: 'reset', node } },
    {
      id: `daemon:${node}`,
      title: `holdfastd crashes on ${node}`,
      fault: { kind: 'daemon-crash', node },
    },
  ];
}

function powerFailures(layout: Layout): readonly Failure[] {
  const outlets = layout.parts
    .flatMap(({ power }) => power.filter(({ outlet }) => outlet !== undefined))
    .map(supplyName);
  return [
    ...partsOf(layout, 'feed').map(({ name }) => hardware('feed', name, `feed ${name} fails`)),
    ...partsOf(layout, 'ups').map(({ name }) => hardware('ups', name, `UPS ${name} fails`)),
    ...partsOf(layout, 'pdu').map(({ name }) => hardware('pdu', name, `PDU ${name} loses power`)),
    ...outlets.map((name) => hardware('outlet', name, `outlet ${name} fails`)),
  ];
}

function networkFailures(layout: Layout): readonly Failure[] {
  const direct = layout.links.flatMap((link) =>
    directCablesOf(layout, link).map(({ name, ends }) =>
      ends.length === 2
        ? { ...hardware('link', name, `link ${link.number} is cut`), id: `link:${link.number}` }
        : hardware('cable', name, `${ends.join('')} loses link ${link.number}`),
    ),
  );
  return [
    ...direct,
    ...partsOf(layout, 'switch').map(({ name }) =>
      hardware('switch', name, `switch ${name} fails`),
    ),
    ...cablesOf(layout).map(({ name }) => hardware('cable', name, `cable ${name} is cut`)),
  ];
}

function deviceFailures(layout: Layout): readonly Failure[] {
  const silence = ({ name }: Part, label: string): Failure => ({
    id: `silent:${name}`,
    title: `${label} ${name} stops answering`,
    fault: { kind: 'silent', controller: name },
  });
  const used = (kind: Part['kind']): readonly Part[] =>
    partsOf(layout, kind).filter(({ devices }) => devices.length > 0);
  return [
    ...used('bmc').map((part) => silence(part, 'BMC')),
    ...used('pdu').map((part) => silence(part, 'PDU')),
    ...used('controller').map((part) => silence(part, 'controller')),
    ...partsOf(layout, 'arbitrator').map(({ name }) => ({
      ...hardware('arbitrator', name, 'the arbitrator fails'),
      id: name,
    })),
    ...partsOf(layout, 'disk').map(({ name }) => hardware('disk', name, `disk ${name} fails`)),
  ];
}

function serviceFailures({ id }: DesignPrimitive): readonly Failure[] {
  return [
    { id: `crash:${id}`, title: `${id} crashes`, fault: { kind: 'service-crash', service: id } },
    {
      id: `stop:${id}`,
      title: `${id} fails to stop`,
      fault: { kind: 'stop-failure', service: id },
    },
  ];
}

/** Returns the first service of each set of services for which the cluster has the same recovery settings. */
function representativeServices({ services }: Design): readonly DesignPrimitive[] {
  const bySettings = new Map<string, DesignPrimitive>();
  for (const service of services) {
    const { isCloned, isPromotable, monitorMs, meta } = service;
    const settings = ['migration-threshold', 'requires', 'target-role'].map((name) =>
      meta.get(name),
    );
    const key = JSON.stringify([
      isCloned,
      isPromotable,
      monitorMs > 0,
      settings,
      onFailOf(service, 'monitor'),
      onFailOf(service, 'stop'),
    ]);
    if (!bySettings.has(key) && meta.get('target-role')?.toLowerCase() !== 'stopped')
      bySettings.set(key, service);
  }
  return [...bySettings.values()];
}

/** Returns the statement for the report if some services have no rows of their own. */
export function serviceRowStatements(design: Design): Pick<Design, 'assumptions' | 'limitations'> {
  const { length } = representativeServices(design);
  const skipped = `Crashes and failed stops are simulated for only ${SERVICES_MAX} of the ${length} combinations of recovery settings.`;
  const shared =
    'Resources with the same recovery settings fail alike, so one of them represents the others.';
  return {
    assumptions: length < design.services.length ? [shared] : [],
    limitations: length > SERVICES_MAX ? [skipped] : [],
  };
}
