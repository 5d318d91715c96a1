/** Resource agent for a libvirt guest on a replicated volume. */
import { defineAgent, success } from '@holdfast/agent';
import { migrateFrom, migrateTo } from './migration.ts';
import { monitorGuest } from './monitor.ts';
import { asAction, PARAMETERS } from './operation.ts';
import { preflightGuest, validateGuest } from './preflight.ts';
import { startGuest } from './start.ts';
import { stopGuest } from './stop.ts';

export const agent = defineAgent({
  name: 'vm',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'Runs a libvirt guest on a replicated volume',
  longdesc:
    'Runs a guest that crm setup vm has prepared, using ocf:heartbeat:VirtualDomain, and keeps its UEFI variables and TPM state on its DRBD volume. The monitor fails if QEMU has exited, does not respond, or has paused the guest after an error, but not if only libvirt is unavailable. A stop works without libvirt. A live migration that cannot finish is canceled, and the guest continues where it was.',
  parameters: PARAMETERS,
  actions: {
    start: { timeout: '120s', run: asAction(startGuest) },
    stop: { timeout: '180s', ignoresInvalidParameters: true, run: asAction(stopGuest) },
    monitor: { timeout: '60s', interval: '10s', run: asAction(monitorGuest) },
    migrate_to: { timeout: '180s', run: asAction(migrateTo) },
    migrate_from: { timeout: '60s', run: asAction(migrateFrom) },
    'reload-agent': { timeout: '10s', run: () => success },
    preflight: { timeout: '10s', run: asAction(preflightGuest) },
    'validate-all': { timeout: '10s', run: asAction(validateGuest) },
  },
});
