/** The cluster properties that control recovery and that Pacemaker does not have. */
import { defineOption } from './option.ts';

export const RECOVERY_PROPERTIES = [
  defineOption(
    'fence-delay-waiver',
    'boolean',
    'false',
    'whether the active node of a pair is fenced without its delay if it does not answer ARP; the idle node is fenced later in return',
  ),
  defineOption(
    'fence-evidence',
    'boolean',
    'true',
    'whether failover skips timeouts and fencing delays if there is evidence that the node has no power, is hung or is disconnected',
  ),
  defineOption(
    'hot-standby-only',
    'boolean',
    'false',
    'if stonith-enabled is false: whether every resource that needs fencing is refused, so that only hot standbys and addresses run',
  ),
  defineOption(
    'resume-policy',
    ['never', 'safe', 'always'],
    'never',
    'when one node of a pair stops waiting for its peer: never, if its data is known to be current, or also after resume-delay; safe is the default if a quorum device implies wait_for_all',
  ),
  defineOption(
    'resume-delay',
    'duration',
    '5min',
    'how long a node waits for its peer with resume-policy=always, or if the peer had stopped cleanly',
  ),
  defineOption(
    'fence-loss-limit',
    'integer',
    '20',
    'number of losses within 24 hours at which fencing leaves a node off, at most 100; 0: no limit',
  ),
] as const;
