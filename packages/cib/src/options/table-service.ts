/** The meta-attributes that tell whether clients are served. Pacemaker ignores them. */
import { defineOption } from './option.ts';

export const SERVICE_ATTRIBUTES = [
  defineOption(
    'follow-link',
    'boolean',
    'false',
    'for a floating address or a guest: whether it moves if its link is down here and up on another node',
  ),
  defineOption(
    'hot-standby',
    'boolean',
    'false',
    'for a clone: whether its floating addresses move at once to a node where it works, even before fencing',
  ),
  defineOption(
    'hot-standby-limit',
    'duration',
    '500ms',
    'how long the check of a hot standby may take before the addresses move',
  ),
  defineOption(
    'service-check',
    'check',
    '',
    'port, URL or command that shows whether the service works; the monitor fails if it does not',
  ),
  defineOption(
    'service-check-timeout',
    'duration',
    '20s',
    'how long the service check may fail or take to respond',
  ),
] as const;
