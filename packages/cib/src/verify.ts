/** Verifies a configuration and reports all of its problems, not just the first. */
import { everyResource } from './every-resource.ts';
import type { CibFault } from './fault.ts';
import type { Configuration } from './model.ts';
import { readConfiguration } from './read.ts';
import { verifyCibAccessRules } from './verify-access.ts';
import { verifyCibInstanceCounts } from './verify-amounts.ts';
import { verifyCibClones } from './verify-clones.ts';
import { verifyCibConstraints } from './verify-constraints.ts';
import { verifyCibCorosyncClients } from './verify-corosync-clients.ts';
import { verifyDangerousCibSettings } from './verify-dangers.ts';
import { verifyCibElements } from './verify-elements.ts';
import { verifyCibOptionEffects } from './verify-effects.ts';
import { verifyMisplacedCibOptions } from './verify-misplaced-options.ts';
import { verifyCibPlacement } from './verify-placement.ts';
import { verifyCibReferences } from './verify-references.ts';
import { verifyCibStopTimeouts } from './verify-stop-timeouts.ts';
import { verifyXmlText } from './verify-text.ts';
import { verifyCibIsCarriedOut } from './verify-not-carried-out.ts';
import { verifyCibAttributeNames } from './verify-attribute-names.ts';
import { verifyCibOptionNames } from './verify-option-names.ts';
import { verifyCibOptionValues } from './verify-option-values.ts';
import { firstChild } from './xml-walk.ts';
import type { XmlElement } from './xml.ts';

/** Reads the configuration of a `<cib>` and returns all errors and warnings. */
export function verifyConfiguration(cib: XmlElement): readonly CibFault[] {
  const { configuration, faults } = readConfiguration(cib);
  const resources = [...everyResource(configuration.resources)];
  return [
    ...verifyXmlText(cib),
    ...faults,
    ...verifyCibElements(cib),
    ...verifyCibAccessRules(cib),
    ...verifyCibOptionValues(configuration),
    ...verifyCibOptionNames(cib),
    ...verifyMisplacedCibOptions(configuration),
    ...resources.flatMap((resource) => verifyCibInstanceCounts(configuration, resource)),
    ...verifyCibAttributeNames(cib),
    ...checkNodes(configuration),
    ...verifyCibReferences(configuration),
    ...verifyCibConstraints(configuration),
    ...verifyDangerousCibSettings(configuration),
    ...verifyCibStopTimeouts(configuration),
    ...verifyCibOptionEffects(configuration),
    ...verifyCibClones(configuration),
    ...verifyCibPlacement(configuration),
    ...verifyCibIsCarriedOut(configuration),
    ...verifyCibCorosyncClients(configuration),
  ];
}

const unreadable = new WeakMap<XmlElement, readonly CibFault[]>();

/**
 * Returns the parts of the configuration that are ignored or misread. The result is cached, because the status is
 * requested repeatedly while the configuration stays the same.
 */
export function unreadableOptionValues(cib: XmlElement): readonly CibFault[] {
  const section = firstChild(cib, 'configuration') ?? cib;
  let found = unreadable.get(section);
  if (found === undefined) {
    const { configuration, faults } = readConfiguration(cib);
    found = [...faults, ...verifyCibOptionValues(configuration)].filter(
      ({ severity }) => severity === 'error',
    );
    unreadable.set(section, found);
  }
  return found;
}

function checkNodes({ nodes }: Configuration): readonly CibFault[] {
  const seen = new Set<string>();
  return nodes.flatMap(({ id, name }): readonly CibFault[] => {
    const isTwin = seen.has(name.toLowerCase());
    seen.add(name.toLowerCase());
    const what = 'two nodes have this name';
    return isTwin
      ? [{ severity: 'error', element: id, attribute: 'uname', value: name, what }]
      : [];
  });
}
