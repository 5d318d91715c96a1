/**
 * The functions that the scripts for the files of services share. The scripts are written in Perl, because they must
 * run over SSH whichever release the node has, and a shell would start several programs for each file. They use only
 * the modules of Debian's `perl-base`.
 *
 * A service's user may own a directory, and put links into it at any time. The scripts therefore enter a directory one
 * component at a time, and prepare each new file in a directory that only root can write to.
 */

/** The name of that directory. It is created next to the files that it will replace. */
const WORK_DIRECTORY = '.holdfast-new';

export const PATH_FUNCTIONS = String.raw`
use strict; use Fcntl qw(:DEFAULT :flock);
$/ = "\0"; $| = 1; umask 077;
sub fields { my $handle = shift; my @fields = <$handle>; chomp @fields; @fields }
sub parent { $_[0] =~ s{/[^/]*\z}{}r }
sub name { $_[0] =~ s{.*/}{}sr }

# Returns false if the directory does not exist.
sub enter {
  my $walked = '';
  chdir '/';
  for my $part (grep length, split m{/}, shift) {
    $walked .= "/$part";
    -d "./$part/." or return 0;
    my @entry = lstat "./$part";
    my $is_link = -l _;
    chdir "./$part" or return 0;
    my @target = stat '.';
    ($is_link ? $entry[4] == 0 || $entry[4] == $target[4] : "@entry[0, 1]" eq "@target[0, 1]")
      or die "$walked is a link that belongs to neither root nor the owner of its target\n";
  }
  1;
}

# Runs a command with any number of paths, and returns true if it succeeds.
sub batch {
  my ($command, @paths) = @_;
  @paths or return 1;
  open my $input, '|-', 'xargs', '-0', @$command, '--' or return 0;
  print $input map { "$_\0" } @paths;
  close $input;
}`;

/**
 * A change has the fields in `@FIELDS`. `old` and `new` are states: `f` with a checksum, `l` with a target, `d`, or `-`
 * for a missing file. The journal holds the changes from before the first one is made until the new files have passed
 * their tests. If it is found later, the copy was killed, and is rolled back.
 */
export const SWITCH_FUNCTIONS = String.raw`
my $backups = shift;
my ($stage, $journal, $work) = ("$backups/.stage", "$backups/.unfinished", '${WORK_DIRECTORY}');
my @FIELDS = qw(path new old owner mode old_owner old_mode);
sub records { my @all; while (@_) { my %each; @each{@FIELDS} = splice @_, 0, scalar @FIELDS; push @all, \%each } @all }
sub paths { map { $_->{path} } @_ }
sub having { my ($side, $types, @changes) = @_; grep { index($types, substr $_->{$side}, 0, 1) >= 0 } @changes }
sub by_directory { my %groups; push @{ $groups{ parent $_->{path} } }, $_ for @_; map { [$_, @{ $groups{$_} }] } sort keys %groups }

sub take_lock {
  open our $lock, '<', $backups or die "$backups: $!\n";
  for (1 .. 600) { flock $lock, LOCK_EX | LOCK_NB and return; select undef, undef, undef, 0.1 }
  die "another copy is in progress; try again\n";
}

sub states {
  my ($top, @paths) = @_;
  my %states = map { $_ => !lstat("$top$_") ? '-' : -l _ ? 'l' . readlink "$top$_" : -d _ ? 'd' : -f _ ? 'f' : '?' } @paths;
  my $child = open(my $sums, '-|') // die "fork: $!\n";
  $child or exit !batch(['sha256sum', '--zero'], map { "$top$_" } grep { $states{$_} eq 'f' } @paths);
  $states{ substr $_, 66 + length $top } .= substr $_, 0, 64 for fields($sums);
  \%states;
}

sub copy_tree {
  my ($from, $to, $options, @changes) = @_;
  @changes or return;
  -d $to or mkdir $to;
  chdir "$from/" and batch(['cp', @$options, '--parents', '-t', $to], map { ".$_" } paths(@changes))
    or die "could not copy the files to $to\n";
}

sub flush {
  my %devices = map { my @status = stat "$_/"; @status ? ($status[0], "$_/") : () } $backups, map { $_->[0] } by_directory(@_);
  batch(['sync', '-f'], values %devices) or die "could not write the files to the disk\n";
}

sub enter_work {
  my $directory = shift;
  enter($directory) or die "$directory is not a directory\n";
  mkdir $work or -e $work or die "$directory: $!\n";
  my @entry = lstat $work;
  chdir $work and "@entry[0, 1]" eq join(' ', (stat '.')[0, 1]) and -O _ and !($entry[2] & 077)
    or die "$directory/$work is not root's own directory\n";
}

sub remove_work {
  for (by_directory(@_)) {
    my ($directory, @changes) = @$_;
    enter($directory) and -e $work and eval { enter_work($directory); 1 } or next;
    unlink $_ or rmdir $_ for map { './' . name($_) } paths(@changes);
    chdir '..' and rmdir $work;
  }
}

sub set_rights {
  my ($path, $owner, $mode) = @_;
  my ($user, $group) = split /:/, $owner;
  chown $user, $group, $path and chmod oct $mode, $path;
}

# Moves the files next to their places, so that the switch only has to rename them.
sub prepare {
  my ($top, @changes) = @_;
  for (by_directory(having('new', 'fl', @changes))) {
    my ($directory, @files) = @$_;
    enter_work($directory);
    batch(['mv', '-f', '-t', '.'], grep { !rename $_, './' . name($_) } map { "$top$_" } paths(@files))
      or die "could not write to $directory\n";
  }
}

# A link must never lead to a file that has yet to arrive.
sub switch_files {
  for my $type ('f', 'l', '-') {
    for (by_directory(having('new', $type, @_))) {
      my ($directory, @files) = @$_;
      $type eq '-' ? enter($directory) || next : enter_work($directory);
      for my $path (paths(@files)) {
        my $name = name($path);
        ($type eq '-' ? unlink "./$name" : rename "./$name", "../$name") or die "$path: $!\n";
      }
    }
  }
  remove_work(@_);
  flush(@_);
}

sub reload_units {
  system 'systemctl', 'daemon-reload' and die "systemctl daemon-reload failed\n"
    if -d '/run/systemd/system' and grep m{/systemd/}, paths(@_);
}

# A file that was edited after the switch stays.
sub roll_back {
  open my $handle, '<', $journal or return;
  my ($backup, @fields) = fields($handle);
  my @changes = records(@fields);
  eval {
    remove_work(@changes);
    my $current = states('', paths(@changes));
    my @switched = grep { $current->{ $_->{path} } eq $_->{new} } @changes;
    my @reversed = map { +{ path => $_->{path}, new => $_->{old} } } having('new', 'fl-', @switched);
    system 'rm', '-rf', $stage;
    copy_tree($backup, $stage, ['-a'], having('new', 'fl', @reversed));
    prepare($stage, @reversed);
    flush(@reversed);
    switch_files(@reversed);
    for (reverse having('new', 'd', @switched)) {
      if ($_->{old} eq 'd') { enter($_->{path}) and set_rights('.', $_->{old_owner}, $_->{old_mode}) }
      else { enter(parent $_->{path}) and rmdir './' . name($_->{path}) }
    }
    1;
  } or die "could not restore the files from $backup (" . ($@ =~ s/\n//r) . "); restore them by hand, and remove $journal\n";
  unlink $journal;
  system 'rm', '-rf', $stage;
  reload_units(@changes);
}`;
