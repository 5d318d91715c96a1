export { findComposeError } from './configuration.ts';
export { COMPOSE_DIGEST_BASIS } from './digest.ts';
export { inspectImages } from './images.ts';
export { inspectComposeProject } from './inspect.ts';
export { composeOverride, type RelocatedStorage, relocatedStorage } from './override.ts';
export type {
  ComposeProject,
  ComposeService,
  ComposeStorage,
  RunEngine,
  ServiceDependency,
} from './project.ts';
export {
  composeCommand,
  type ComposeEngine,
  composeParameters,
  type ComposeSettings,
  engineCommand,
  MANAGED_PROJECT_LABEL,
  readComposeSettings,
} from './settings.ts';
export { CONTAINER_WARNINGS } from './warnings.ts';
export {
  addedFiles,
  briefList,
  isDataFile,
  linkCommand,
  outsideContainers,
  unlinkCommand,
} from './local-state.ts';
export { unmetRequirements } from './requirements.ts';
export { STOP_HOOK_SECONDS } from './services.ts';
export {
  SAVED_FILES_LIMIT,
  savedFilesDirectory,
  savedMarkPath,
  saveFilesCommand,
} from './saved-files.ts';
