/**
 * The beginning of every Perl script that sends ARP or IPv6 neighbor discovery packets. Node.js has no raw sockets, but
 * Perl has, and is installed on every Debian system.
 *
 * The script's first two arguments are the index and the MAC address of the interface. The numbers are Linux constants
 * for socket families, types and options. Clients wait for some of the scripts, so this code avoids two delays of about
 * 10 ms: loading the Socket module, and binding a packet socket that is already receiving.
 *
 * `receive` passes each packet on the socket `S` to a function, until that returns true or the time has passed.
 */
export const NEIGHBOR_SCRIPT = `
my ($index, $mac) = splice @ARGV, 0, 2;
die "only Ethernet interfaces are supported\\n" if length $mac != 17;
my $own = pack 'H12', $mac =~ tr/://dr;
sub packed { $_[0] =~ /:/ or return pack 'C4', split /[.]/, $_[0]; require Socket; Socket::inet_pton(10, $_[0]) }
sub mac_text { join ':', unpack '(H2)6', $_[0] }
sub arp {
  my ($kind, $sender, $target) = @_;
  "\\xff" x 6 . $own . pack('nnnCCn', 0x806, 1, 0x800, 6, 4, $kind) . $own . $sender . "\\0" x 6 . $target
}
sub link_socket {
  my ($protocol, $filter) = @_;
  socket(S, 17, 3, 0) && (!$filter || setsockopt(S, 1, 26, pack 'S x![P] P', length($filter) / 8, $filter))
    && bind(S, pack 'SnlSCCa8', 17, $protocol // 0x806, $index, 0, 0, 0, '') or die "$!\\n";
}
sub ipv6_place { pack 'SnNa16L', 10, 0, 0, $_[0], $index }
sub ipv6_socket {
  socket(S, 10, 3, 58) && setsockopt(S, 41, 18, pack 'i', 255) && setsockopt(S, 41, 17, pack 'i', $index)
    && bind(S, ipv6_place($_[0])) or die "$!\\n";
}
sub transmit { my ($packet, $place) = @_; defined($place ? send(S, $packet, 0, $place) : send(S, $packet, 0)) or die "$!\\n" }
sub receive {
  my ($left, $accept) = @_;
  while ($left > 0) {
    vec(my $ready = '', fileno(S), 1) = 1;
    (my $found, $left) = select($ready, undef, undef, $left);
    last unless $found > 0 && defined recv(S, my $packet, 1500, 0);
    return 1 if $accept->($packet);
  }
  0
}
`;

/**
 * Returns a script that sends up to three requests to each target. Its further arguments are the interface's name, the
 * source address and the targets. Each target is an address, followed by the MAC addresses that may respond for it;
 * without any, all may. The script prints the address and the MAC address of each target that has responded.
 *
 * Announcements and requests do not count, because they also cross a link that works in only one direction. The
 * requests are not looped back, so the interface does not respond for an address that it has itself.
 */
export function neighborQueryScript(intervalMs: number): string {
  return `${NEIGHBOR_SCRIPT}
my ($nic, $ip, @targets) = @ARGV;
my ($source, $is_ipv6) = (packed($ip), scalar($ip =~ /:/));
my %open = map { my ($target, @macs) = split /,/; packed($target) => [$target, @macs] } @targets;
if ($is_ipv6) { ipv6_socket($source); setsockopt(S, 1, 25, $nic) && setsockopt(S, 41, 19, pack 'i', 0) or die "$!\\n" } else { link_socket() }
sub request {
  return transmit(arp(1, $source, $_[0])) unless $is_ipv6;
  my $group = substr(packed('ff02::1:ff00:0'), 0, 13) . substr $_[0], 13;
  transmit(pack('CCnN', 135, 0, 0, 0) . $_[0] . "\\1\\1" . $own, ipv6_place($group));
}
sub response {
  if (!$is_ipv6) {
    my ($kind, $sender, $target, $to) = unpack 'x20 n a6 a4 x6 a4', pack 'a42', $_[0];
    return $kind == 2 && $to eq $source ? ($target, $sender) : ();
  }
  my ($kind, $flags, $target, $options) = unpack 'C x3 C x3 a16 a*', $_[0] . "\\0" x 24;
  my ($sender) = $options =~ /^(?:.{8})*?\\x02\\x01(.{6})/s;
  $kind == 136 && $flags & 0x40 ? ($target, $sender) : ()
}
for (1 .. 3) {
  request($_) for keys %open;
  last if receive(${intervalMs / 1000}, sub {
    my ($target, $sender) = response($_[0]) or return 0;
    my ($name, @macs) = @{$open{$target} or return 0};
    $sender = mac_text($sender);
    return 0 if @macs && !grep { $_ eq $sender } @macs;
    print "$name $sender\\n";
    delete $open{$target};
    !%open
  });
}`;
}
