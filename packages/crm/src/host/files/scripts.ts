/** The commands that list, read and replace files. Each reads its paths from standard input, separated by null bytes. */
import { COMPARED_TEXT_BYTES_MAX } from '@holdfast/base';
import { INSTALL_SCRIPT } from './install-script.ts';
import { PATH_FUNCTIONS, SWITCH_FUNCTIONS } from './perl-functions.ts';

const FILES_MAX = 100_000;

/** Ends a detailed list. 0.6.0 neither asks for the details nor sends them. */
export const LIST_END = 'end\0';

/**
 * Follows no links, because they may lead to the cluster's volumes. It stops at the paths in its arguments and at other
 * filesystems, which have the type `m`. It first waits for a running copy, and rolls back one that was killed.
 */
const LIST = String.raw`${PATH_FUNCTIONS}${SWITCH_FUNCTIONS}
my ($is_detailed, @mounts) = @ARGV;
if (-e $journal) { take_lock(); roll_back() }
my %is_mount = map { $_ => 1 } @mounts;
my (%seen, %owners, @files, $output);
sub visit {
  my ($path, $device) = @_;
  my @status = $seen{$path} ? () : lstat $path or return;
  my $type = $is_mount{$path} || -d _ && $status[0] != ($device // $status[0]) ? 'm' : -l _ ? 'l' : -d _ ? 'd' : -f _ ? 'f' : return;
  $seen{$path} = 1;
  keys %seen <= ${FILES_MAX} or die "there are more than ${FILES_MAX} files at $path; keep data on a volume\n";
  my $ids = "$status[4]:$status[5]";
  $owners{$ids} //= join ':', getpwuid($status[4]) // $status[4], getgrgid($status[5]) // $status[5], $is_detailed ? $ids : ();
  $output .= sprintf "%s/%d/%d/%o/%s/%d/%s\0%s\0", $type, @status[9, 10], $status[2] & 07777, $owners{$ids}, $status[7],
    $type eq 'l' ? readlink $path : '', $path;
  push @files, $path if $type eq 'f';
  $type eq 'd' or return;
  opendir my $handle, $path or die "$path: $!\n";
  visit("$path/$_", $status[0]) for grep { !/^\.\.?\z/ && $_ ne $work } readdir $handle;
}
enter(parent($_)) and visit($_) for fields(\*STDIN);
print $output;
batch(['sha256sum', '--zero'], @files) or exit 1;
print "end\0" if $is_detailed;`;

/** Prints one line of Base64 for each path. It is derived from uuencoding, which needs no module. */
const READ = String.raw`${PATH_FUNCTIONS}
$| = 0;
my ($entered, $exists);
for my $path (fields(\*STDIN)) {
  ($entered, $exists) = (parent($path), enter(parent($path))) unless defined $entered and $entered eq parent($path);
  my ($file, $bytes) = (undef, '');
  $exists and sysopen $file, './' . name($path), O_RDONLY | O_NOFOLLOW | O_NONBLOCK and sysread $file, $bytes, ${COMPARED_TEXT_BYTES_MAX};
  my $text = pack('u', $bytes) =~ s/^.//mgr =~ tr/\n//dr =~ tr{\140\041-\137}{A-Za-z0-9+/}r;
  print substr($text, 0, int((4 * length($bytes) + 2) / 3)), "\n";
}`;

const PACK =
  'tar -C / -cf - --format=posix --acls --hard-dereference --no-recursion --null --files-from=-';

/** Appends a compressed piece to the archive `$1`, and removes the archives of abandoned copies. */
const UPLOAD = `set -e; umask 077; mkdir -p "\${1%/*}"
find "\${1%/*}" -maxdepth 1 -name '.upload-*' -mmin +60 -delete
gzip -dc >>"$1" || { rm -f "$1"; exit 1; }`;

/** Replaces the file `$1` with `$3` bytes, unless it no longer has the checksum `$2` because of another writer. */
const REMEMBER = `set -e; umask 077; [ -d "\${1%/*}" ] || mkdir "\${1%/*}"
exec 9<"\${1%/*}"; flock -w 60 9; cat >"$1.new"; [ "$(wc -c <"$1.new")" = "$3" ]
if [ "$(cat "$1" 2>/dev/null | sha256sum)" = "$2  -" ]; then sync "$1.new"; mv "$1.new" "$1"; else rm "$1.new"; fi`;

const perl = (script: string): readonly string[] => ['perl', '-e', script, '--'];
const sh = (script: string): readonly string[] => ['sh', '-c', script, 'sh'];

export const FILE_COMMANDS = {
  list: perl(LIST),
  read: perl(READ),
  pack: sh(PACK),
  upload: sh(UPLOAD),
  install: perl(INSTALL_SCRIPT),
  recall: sh('[ ! -e "$1" ] || cat "$1"'),
  remember: sh(REMEMBER),
} as const;
