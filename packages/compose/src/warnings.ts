/** The codes of the agent's warnings about single containers. A deployment and the daemon act on them. */
export const CONTAINER_WARNINGS = {
  failed: 'container-failed',
  starting: 'container-starting',
  suspended: 'container-suspended',
} as const;
