export {
  changeCibSection,
  cibSectionElements,
  configurationOf,
  everyCrmObject,
  everyResourceElement,
  findCrmObject,
  findNodeElement,
  findResourceElement,
  mapElements,
  nvpairsOf,
  nvpairValue,
  nvpairValues,
  parentResource,
  replaceXmlElement,
} from './draft/cib-objects.ts';
export { moveConstraintsIn, moveConstraintsOut } from './draft/constraint-owners.ts';
export { crmDifferenceText, differingCrmObjects } from './draft/difference.ts';
export { attributeSetId } from './draft/draft-ids.ts';
export {
  modifyGroup,
  renameCrmObject,
  setDraftValue,
  suggestCrmObject,
} from './draft/edit-objects.ts';
export { crmConfigurationGraph } from './draft/graph.ts';
export { restoreMaskedValues } from './draft/masked-values.ts';
export { putCrmObject } from './draft/put.ts';
export { withRecommendedTimeouts } from './draft/recommended-timeouts.ts';
export { eraseDraft, removeCrmObject, removeCrmReferences } from './draft/remove.ts';
export { prepareReplacement } from './draft/replace-objects.ts';
export {
  type CrmObjectsText,
  rankOfCrmElement,
  selectCrmObjects,
  showCrmObjects,
  showSelectedObjects,
  takeObscuredNames,
} from './draft/select.ts';
export { DEFAULT_PROPERTY_SET_IDS } from './syntax/cluster-objects.ts';
export { showComment, stripCrmComments } from './syntax/comments.ts';
export { suggestShellWord } from './syntax/cursor.ts';
export { shellNormalForm } from './syntax/normal-form.ts';
export { OBJECT_COMMANDS, parseCrmObject } from './syntax/parse.ts';
export { type ParsedCrmObject } from './syntax/parsed.ts';
export { unquotePastedWord } from './syntax/pasted-characters.ts';
export { showNode } from './syntax/show-objects.ts';
export { isCommandContinued, joinContinuedLines, splitCommandLine } from './syntax/tokens.ts';
export { OBJECT_USAGE } from './syntax/usage.ts';
