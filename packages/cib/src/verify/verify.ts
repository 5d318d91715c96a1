/** Verifies a configuration and reports all of its problems, not just the first. */
import { CONFIGURATION_ID_RULE, isConfigurationId } from '@holdfast/base';
import { everyResource } from '../model/every-resource.ts';
import type { CibFault } from '../fault.ts';
import type { Configuration, Resource } from '../model/model.ts';
import { readConfiguration } from '../read/read.ts';
import { verifyAccessRules } from './access.ts';
import { verifyInstanceCounts } from './amounts.ts';
import { verifyClones } from './clones.ts';
import { verifyConstraints } from './constraints.ts';
import { verifyCibCorosyncClients } from './corosync-clients.ts';
import { verifyDangerousSettings } from './dangers.ts';
import { verifyElements } from './elements.ts';
import { verifyOptionEffects } from './effects.ts';
import { verifyMigration } from './migration.ts';
import { verifyMisplacedOptions } from './misplaced-options.ts';
import { verifyPlacement } from './placement.ts';
import { verifyReferences } from './references.ts';
import { verifyStopTimeouts } from './stop-timeouts.ts';
import { verifyVolumeUsers } from './volumes.ts';
import { verifyXmlText } from './text.ts';
import { verifyCibIsCarriedOut } from './not-carried-out.ts';
import { verifyAttributeNames } from './attribute-names.ts';
import { verifyOptionNames } from './option-names.ts';
import { verifyOptionValues } from './option-values.ts';
import { firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { verifyRules } from './rules.ts';
import { verifyRuleTimeZone } from '../rules/zone-dependent-dates.ts';

/** Reads the configuration of a `<cib>` and returns all errors and warnings. */
export function verifyConfiguration(cib: XmlElement): readonly CibFault[] {
  const { configuration, faults } = readConfiguration(cib);
  const resources = [...everyResource(configuration.resources)];
  return [
    ...verifyXmlText(cib),
    ...faults,
    ...resources.flatMap(checkResourceId),
    ...verifyElements(cib),
    ...verifyAccessRules(cib),
    ...verifyOptionValues(configuration),
    ...verifyOptionNames(cib),
    ...verifyMisplacedOptions(configuration),
    ...resources.flatMap((resource) => verifyInstanceCounts(configuration, resource)),
    ...verifyAttributeNames(cib),
    ...checkNodes(configuration),
    ...verifyReferences(configuration),
    ...verifyConstraints(configuration),
    ...verifyRules(cib, configuration.timeZone),
    ...verifyRuleTimeZone(cib),
    ...verifyDangerousSettings(configuration),
    ...verifyStopTimeouts(configuration),
    ...verifyOptionEffects(configuration),
    ...verifyClones(configuration),
    ...verifyPlacement(configuration),
    ...verifyVolumeUsers(configuration),
    ...verifyMigration(configuration),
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
    found = [...faults, ...verifyOptionValues(configuration)].filter(
      ({ severity }) => severity === 'error',
    );
    unreadable.set(section, found);
  }
  return found;
}

function checkResourceId({ id }: Resource): readonly CibFault[] {
  if (isConfigurationId(id)) return [];
  const what = `is not a valid resource ID; ${CONFIGURATION_ID_RULE}`;
  return [{ severity: 'error', element: id, attribute: 'id', value: id, what }];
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
