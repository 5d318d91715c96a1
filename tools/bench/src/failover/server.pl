#!/usr/bin/perl
# The benchmark's service: server.pl ADDRESS PORT DIRECTORY
# Responds to each TCP connection with its host name and its start time in clock ticks since the host's boot.
#
# Both machines share DIRECTORY. The server holds a lock there, which the kernel releases when the process dies, but not
# while it is frozen. A server that cannot get the lock therefore runs at the same time as another, and records that.
use strict;
use Socket;

my ($address, $port, $directory) = @ARGV;
sub first_line { open(my $file, '<', $_[0]) or die "$_[0]: $!"; chomp(my $line = <$file>); return $line }
my $host = first_line('/proc/sys/kernel/hostname');
my $started = (split / /, first_line('/proc/self/stat'))[21];

my $EXCLUSIVE_WITHOUT_WAITING = 6;
open(my $lock, '>>', "$directory/overlaps") or die "$directory/overlaps: $!";
flock($lock, $EXCLUSIVE_WITHOUT_WAITING) or syswrite($lock, "$host\n");

$SIG{PIPE} = 'IGNORE';
socket(my $listener, AF_INET, SOCK_STREAM, 0) or die "socket: $!";
setsockopt($listener, SOL_SOCKET, SO_REUSEADDR, 1);
bind($listener, sockaddr_in($port, inet_aton($address))) && listen($listener, SOMAXCONN) or die "port $port: $!";
while (1) {
  accept(my $client, $listener) or next;
  syswrite($client, "$host $started\n");
}
