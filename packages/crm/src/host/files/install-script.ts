/** The script that replaces the files of services on one node: all of them, or none. */
import { PATH_FUNCTIONS, SWITCH_FUNCTIONS } from './perl-functions.ts';

const TEST_SECONDS_MAX = 60;

const STEPS = String.raw`
sub refuse { die "$_[0], so nothing was copied\n" }

sub verify {
  my ($top, $side, @changes) = @_;
  my $states = states($top, paths(@changes));
  $states->{ $_->{path} } eq $_->{$side} or $_->{$side} eq 'd' && -d "$top$_->{path}"
    or refuse("$_->{path} has changed since the comparison") for @changes;
}

sub rights_of { my @status = stat shift; "$status[4]:$status[5]", sprintf '%o', $status[2] & 07777 }

sub set_owners {
  my %owned;
  push @{ $owned{ $_->{owner} } }, $_ for @_;
  for my $owner (sort keys %owned) {
    my ($user, $group) = split /:/, $owner;
    my @ids = map { $_->[0] =~ /^\d+\z/ ? $_->[0] : $_->[1] } [$user, scalar getpwnam $user], [$group, scalar getgrnam $group];
    refuse("$owned{$owner}[0]{path} belongs to $owner, which does not exist on this node") if grep !defined, @ids;
    $_->{owner} = join ':', @ids for @{ $owned{$owner} };
    batch(['chown', '-h', "+$ids[0]:+$ids[1]"], map { "$stage/files$_" } paths(@{ $owned{$owner} })) or refuse('chown failed');
  }
}

# A new parent gets its owner and mode from the archive, because they may protect its files.
sub missing_parents {
  my %known = map { $_ => 1 } '', paths(@_);
  my @parents;
  for my $path (paths(having('new', 'dfl', @_))) {
    for (my $each = parent($path); !$known{$each}++ && !-e $each; $each = parent($each)) {
      my ($owner, $mode) = rights_of("$stage/files$each");
      push @parents, { path => $each, new => 'd', old => '-', owner => $owner, mode => $mode };
    }
  }
  @parents;
}

# A replaced file keeps its ACL and SELinux label.
sub save_old_files {
  my ($backup, @changes) = @_;
  enter($_->[0]) for by_directory(@changes);
  verify('', 'old', @changes);
  my @saved = having('old', 'fl', @changes);
  copy_tree('', $backup, ['-a', '--remove-destination'], @saved);
  verify($backup, 'old', @saved);
  my @options = ('--attributes-only', '--preserve=all', '--no-preserve=links,ownership,timestamps');
  copy_tree($backup, "$stage/files", \@options, having('new', 'f', having('old', 'f', @saved)));
  @$_{'old_owner', 'old_mode'} = rights_of($_->{path}) for having('old', 'd', @changes);
}

sub write_journal {
  my ($backup, @changes) = @_;
  my $handle;
  open $handle, '>', "$stage/journal" and print $handle join "\0", $backup, map({ @$_{@FIELDS} } @changes), '' and close $handle
    and batch(['sync', '-f'], "$stage/journal") and rename "$stage/journal", $journal or refuse("$journal: $!");
}

sub place_directory {
  my ($path, $old, $owner, $mode) = @{ +shift }{qw(path old owner mode)};
  if ($old eq 'd') { enter($path) and set_rights('.', $owner, $mode) or die "$path: $!\n"; return }
  enter_work(parent($path));
  my $name = name($path);
  mkdir "./$name" and set_rights("./$name", $owner, $mode) and rename "./$name", "../$name" or die "$path: $!\n";
}

# Returns an empty text if the test passes.
sub failure_of {
  chdir '/';
  open my $output, '-|', 'sh', '-c', 'umask 022; PATH=$PATH:/usr/sbin:/sbin; exec timeout -k 5 ${TEST_SECONDS_MAX} ' . shift() . ' 2>&1 </dev/null';
  my $text = join '', <$output>;
  close $output ? '' : substr(join(' ', split ' ', $text), -500) || 'no output';
}

# The database's user writes the PID file, so the process must be a server in that directory.
sub reload_database {
  my $directory = shift;
  enter($directory) and sysopen my $file, 'postmaster.pid', O_RDONLY | O_NOFOLLOW | O_NONBLOCK or return;
  sysread $file, my $text, 20;
  my ($pid) = $text =~ /^([1-9]\d*)\n/ or return;
  join(' ', (stat "/proc/$pid/cwd")[0, 1], (stat "/proc/$pid")[4]) eq join(' ', (stat '.')[0, 1, 4]) or return;
  readlink("/proc/$pid/exe") =~ m{/post(gres|master)( \(deleted\))?\z} or return;
  kill 'HUP', $pid and print "the PostgreSQL server in $directory was reloaded\n";
}`;

/**
 * The input is a list of changes with `$list_bytes` bytes, followed by a tar file unless that was uploaded before. The
 * script prints one line for each test and reload.
 */
const MAIN = String.raw`
my ($backup, $list_bytes, $archive, @extras) = @ARGV;
my @tests = map { /^test=(.*)/s } @extras;
$SIG{$_} = sub { } for qw(HUP INT PIPE TERM);
my $list = '';
sysread STDIN, $list, $list_bytes - length $list, length $list or refuse('the transfer was interrupted')
  while length $list < $list_bytes;
my @changes = records($list =~ /([^\0]*)\0/g);
system 'mkdir', '-p', $backups;
take_lock();
roll_back();
my $is_done = eval {
  system 'rm', '-rf', $stage;
  mkdir $stage and mkdir "$stage/files" or refuse("$stage: $!");
  system 'tar', '-C', "$stage/files", '--acls', '--warning=no-timestamp', '-xpf', $archive and refuse('the files could not be unpacked');
  unlink $archive if $archive ne '-';
  my %failed_before = map { $_ => failure_of($_) } @tests;
  my @parents = missing_parents(@changes);
  save_old_files($backup, @changes);
  verify("$stage/files", 'new', having('new', 'dfl', @changes));
  set_owners(having('new', 'dfl', @changes));
  chmod oct $_->{mode}, "$stage/files$_->{path}" or refuse("$_->{path}: $!") for having('new', 'f', @changes);
  @changes = sort { $a->{path} cmp $b->{path} } @parents, @changes;
  write_journal($backup, @changes);
  place_directory($_) for having('new', 'd', @changes);
  prepare("$stage/files", @changes);
  flush(@changes);
  verify('', 'old', having('new', 'fl-', @changes));
  switch_files(@changes);
  batch(['restorecon'], paths(having('old', '-', @changes))) if -e '/sys/fs/selinux/enforce';
  for my $test (@tests) {
    my $failure = failure_of($test);
    die "$test fails with the new files, so the old ones were restored: $failure\n" if $failure and !$failed_before{$test};
    print $failure ? "the new files are untested, because $test also failed before: $failure\n" : "$test has passed\n";
  }
  unlink $journal;
};
my $error = $@;
roll_back();
system 'rm', '-rf', $stage, $archive eq '-' ? () : $archive;
$is_done or die $error;
flush();
reload_units(@changes);
reload_database($_) for map { /^database=(.*)/s } @extras;`;

export const INSTALL_SCRIPT = PATH_FUNCTIONS + SWITCH_FUNCTIONS + STEPS + MAIN;
