/**
 * Suspends libvirt's autostart of the guests that the cluster manages. The setting is a symbolic link, which is moved
 * to a directory named after the resource, so that it can be restored. That directory also names the guest,
 * for the scripts guard-guests and remove-guards in packaging/common.
 */
import { type GuestRunner, scriptCommand } from './commands.ts';
import type { GuestDomain } from './domain.ts';

/**
 * libvirt reads the links only when it starts, so a running one is also told. Otherwise it is left alone, because a
 * connection would start it, and with it the guests.
 */
const PRELUDE = String.raw`links=$1/qemu/autostart saved=$1/holdfast-autostart; shift
tell() { ! systemctl --quiet is-active libvirtd virtqemud || virsh --quiet --connect qemu:///system autostart "$@"; }
`;

const SUSPEND = String.raw`${PRELUDE}uuid=$3
[ -n "$uuid" ] || uuid=$(sed -n 's|.*<uuid>\(.*\)</uuid>.*|\1|p' "$links/../$2.xml" | head -n 1)
record="${'$'}{uuid:--} $2"
if [ "$(cat "$saved/$1/guest")" != "$record" ]; then
  mkdir -p "$saved/$1" && printf '%s\n' "$record" >"$saved/$1/guest" && sync "$saved/$1/guest" || exit
fi
[ -L "$links/$2.xml" ] || exit 0
mv -f "$links/$2.xml" "$saved/$1/" || exit
tell --disable --domain "$2" || true`;

const RESTORE = String.raw`${PRELUDE}for directory in "$saved"/*; do
  [ -d "$directory" ] || continue
  for kept; do [ "$directory" != "$saved/$kept" ] || continue 2; done
  for link in "$directory"/*.xml; do
    [ -e "$link" ] || continue
    name=$(basename "$link" .xml)
    tell --domain "$name"
    [ -L "$links/$name.xml" ] || mv "$link" "$links/" || continue 2
  done
  rm -rf "$directory"
done`;

const LIBVIRT_DIRECTORY = '/etc/libvirt';

export async function suspendGuestAutostart(
  run: GuestRunner,
  resource: string,
  { name, uuid = '' }: Pick<GuestDomain, 'name' | 'uuid'>,
  directory = LIBVIRT_DIRECTORY,
): Promise<void> {
  await run(scriptCommand(SUSPEND, directory, resource, name, uuid.toLowerCase()));
}

/** Restores the autostart of all resources except `kept`, unless the guest is no longer defined. */
export async function restoreGuestAutostart(
  run: GuestRunner,
  kept: readonly string[],
  directory = LIBVIRT_DIRECTORY,
): Promise<void> {
  await run(scriptCommand(RESTORE, directory, ...kept));
}
