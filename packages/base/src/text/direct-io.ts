/**
 * Reads and writes a disk without the page cache, which sees neither DRBD's writes nor those of another host.
 *
 * Direct I/O needs an aligned buffer. The dd of uutils has none, so its reads fail and its writes silently use the
 * cache. Perl is installed on every supported host, and reveals the address of a buffer.
 */
const SCRIPT = String.raw`use Fcntl;
my ($action, $path, $offset, $left) = @ARGV;
sub stop { die "cannot $action $path: ", $_[0] // $!, "\n" }
sysopen(DISK, $path, Fcntl::O_DIRECT() | ($action eq q(write) ? O_WRONLY | O_SYNC : O_RDONLY)) && sysseek(DISK, $offset, 0) or stop;
my $piece = $left < 2**20 ? $left : 2**20;
vec(my $buffer, $piece + 4096, 8) = 0;
my $at = -unpack(q(L!), pack q(p), $buffer) % 4096;
while ($left > 0) {
  my $size = $left < $piece ? $left : $piece;
  if ($action eq q(write)) {
    read(STDIN, $buffer, $size, $at) == $size or stop q(the input is too short);
    (syswrite(DISK, $buffer, $size, $at) // stop) == $size or stop q(it is too small);
  } else {
    (sysread(DISK, $buffer, $size, $at) // stop) == $size or stop q(it is too small);
    $action eq q(test) or print substr $buffer, $at or stop;
  }
  $left -= $size;
}
close STDOUT or stop`;

/**
 * A command that takes `ACTION PATH OFFSET BYTES`. Both numbers must be multiples of the sector size.
 *
 * `read` prints the bytes, `test` discards them, and `write` stores standard input durably. Each fails unless it has
 * transferred all bytes. Perl would warn about a locale that is not installed.
 */
export const DIRECT_IO_COMMAND: readonly string[] = [
  ...['env', 'LC_ALL=C', 'perl', '-C0', '-e'],
  SCRIPT.replaceAll(/\n */g, ' '),
];
