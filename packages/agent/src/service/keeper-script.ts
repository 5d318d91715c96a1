/**
 * The keeper: a small process that is the parent of a service and outlives the daemon. As a child subreaper
 * it remains an ancestor of everything that the service starts. It copies the output to a rotated log and
 * records how the main process ended.
 *
 * It is written in Perl because Node.js cannot call prctl(2) and needs ten times the memory. It uses only
 * Debian's perl-base. The text is embedded so that `@holdfast/agent` can be bundled into a single file.
 *
 * Its settings are hex-encoded `name=value` entries in HOLDFAST_KEEPER_SETTINGS. Its state file has one
 * `name value` line for each fact; record.ts reads it.
 */

/**
 * The keeper's log writer, a separate process so that a hanging disk blocks neither the keeper nor the service. It
 * acknowledges each length-prefixed chunk, drops what cannot be written, and exits with the keeper.
 */
const LOG_WRITER_SCRIPT = String.raw`
my $LOG_BYTES_MAX = 1024 * 1024;
my $log = $ENV{LOG};
mkdir($log =~ s{/[^/]*$}{}r);
while (read(STDIN, my $length, 4)) {
  read(STDIN, my $text, unpack('N', $length));
  unlink $log if -l $log;
  rename($log, "$log.1") if (-s $log) + length $text > $LOG_BYTES_MAX;
  if (open(my $file, '>>:raw', $log)) { syswrite($file, $text) }
  syswrite(STDOUT, '.');
}
`;

export const SERVICE_KEEPER_SCRIPT = String.raw`
my $LOG_WRITER_SCRIPT = <<'END';${LOG_WRITER_SCRIPT}END
my $LOG_WAIT_SECONDS = 1;
my $UNWRITTEN_BYTES_MAX = 256 * 1024;
my $TAIL_BYTES_MAX = 2048;
my $HANDOVER_TICKS_MAX = 60 * 100;
my ($WNOHANG, $F_SETPIPE_SZ, $PR_SET_CHILD_SUBREAPER) = (1, 1031, 36);
# The numbers of prctl(2) and setsid(2) for each ELF machine type. Loading POSIX would delay every start.
my %SYSCALLS = (
  62 => [157, 112],
  (map { $_ => [172, 66] } 3, 22, 40),
  (map { $_ => [171, 66] } 20, 21),
  (map { $_ => [167, 157] } 183, 243, 258),
);

my (%setting, @command, @environment, %state, $output);
my ($toWriter, $fromWriter, $isWriterBusy);
my ($tail, $unwritten) = ('', '');
for (split /,/, delete $ENV{HOLDFAST_KEEPER_SETTINGS}) {
  my ($name, $value) = split /=/, pack('H*', $_), 2;
  if ($name eq 'argument') { push @command, $value }
  elsif ($name eq 'variable') { push @environment, $value }
  else { $setting{$name} = $value }
}
delete @ENV{qw(HOLDFAST_KEEPER_SCRIPT HOLDFAST_SERVICE_KEEPER)};
# Handlers, unlike ignored signals, are reset by exec. SIGCHLD interrupts select.
$SIG{$_} = sub { } for qw(CHLD HUP INT QUIT TERM PIPE USR1 USR2 XFSZ);
my $umask = umask 077;

sub read_start {
  open(my $file, '<:raw', $_[0]) or return '';
  sysread($file, my $text, 4096);
  return $text // '';
}

# Returns the parent and the start time.
sub process_facts { (split ' ', read_start("/proc/$_[0]/stat") =~ s/.*\) //sr)[1, 19] }

sub process_id { "$_[0] " . (process_facts($_[0]))[1] }

sub save_state {
  open(my $file, '>:raw', "$setting{state}.new") or return;
  print $file map { "$_ $state{$_}\n" } sort keys %state;
  return close($file) && rename("$setting{state}.new", $setting{state});
}

sub is_readable {
  vec(my $ready = '', fileno($_[0]), 1) = 1;
  return scalar select($ready, undef, undef, $_[1]);
}

# The writer is an orphan without the service's marks, so that a stop does not wait for it.
sub start_log_writer {
  pipe(my $requests, $toWriter) && pipe($fromWriter, my $responses) or return;
  binmode $_ for $toWriter, $fromWriter;
  my $pid = fork() // return;
  return waitpid($pid, 0) if $pid;
  exit 0 if fork() // 1;
  open(STDIN, '<&', $requests) && open(STDOUT, '>&', $responses) && chdir('/') or exit 1;
  $SIG{$_} = 'IGNORE' for qw(HUP INT QUIT TERM PIPE XFSZ);
  %ENV = (LOG => $setting{log}, SCRIPT => $LOG_WRITER_SCRIPT);
  exec($^X, '-e', 'eval $ENV{SCRIPT}', 'holdfast-service-log') or exit 1;
}

sub await_log_writer {
  my $count;
  1 while ($count = is_readable($fromWriter, $_[0])) < 0;
  $isWriterBusy = !($count && sysread($fromWriter, my $response, 1));
}

# While the writer is late, output is buffered and then dropped.
sub write_log {
  $unwritten .= $_[0] if length $unwritten < $UNWRITTEN_BYTES_MAX;
  await_log_writer(0) if $isWriterBusy;
  while ($fromWriter && !$isWriterBusy && length $unwritten) {
    # A chunk fits into the empty pipe, so this write does not block.
    syswrite($toWriter, pack('N/a*', substr($unwritten, 0, 60000, '')));
    await_log_writer($LOG_WAIT_SECONDS);
  }
}

sub log_event {
  my @time = gmtime;
  my $stamp = sprintf('%d-%02d-%02dT%02d:%02d:%02dZ', $time[5] + 1900, $time[4] + 1, @time[3, 2, 1, 0]);
  write_log(($tail =~ /[^\n]\z/ ? "\n" : '') . "$stamp holdfast: $_[0]\n");
}

# Returns the number of bytes copied: 0 at the end of the output, and undef if none were ready.
sub copy_output {
  write_log('');
  return undef if is_readable($output, $_[0]) <= 0;
  my $count = sysread($output, my $text, 65536);
  return $count unless $count;
  write_log($text);
  $tail .= $text;
  $tail = substr($tail, -$TAIL_BYTES_MAX) if length $tail > $TAIL_BYTES_MAX;
  return $count;
}

sub drain_output { for (1 .. 32) { copy_output(0) or last } }

my $header = read_start('/proc/self/exe');
my ($PRCTL, $SETSID) = @{ $SYSCALLS{unpack(ord(substr($header, 5)) == 2 ? 'x18 n' : 'x18 v', $header)} // [] };

sub explain_exec_failure {
  my $error = "$!";
  my ($interpreter) = read_start($command[0]) =~ /^#![ \t]*([^ \t\n]+)/;
  return $error if !defined $interpreter || -e $interpreter;
  return 'its first line ends with a carriage return; convert it to Unix line endings' if $interpreter =~ /\r/;
  return "its interpreter $interpreter does not exist";
}

# Runs in the child. It returns only on failure, with the reason.
sub exec_service {
  my ($pipe) = @_;
  # In a session of its own, "kill 0" in a start script does not reach the daemon.
  $SETSID ? syscall($SETSID) : setpgrp(0, 0);
  if ($state{cgroup} && open(my $members, '>:raw', "$state{cgroup}/cgroup.procs")) { syswrite($members, '0') }
  # The service is also a reader of its pipe, so it gets no SIGPIPE if the keeper is killed.
  open(my $both, '+<', '/proc/self/fd/' . fileno($pipe)) or return "cannot open its output: $!";
  open(STDOUT, '>&', $both) && open(STDERR, '>&', $both) or return "cannot redirect its output: $!";
  my ($uid, $gid) = @setting{qw(uid gid)};
  if (defined $uid && ($uid != $> || $> == 0)) {
    # The owner of the pipe can open /dev/stdout and /dev/stderr.
    chown($uid, $gid, $both);
    $) = "$gid $setting{groups}";
    $( = $gid;
    ($<, $>) = ($uid, $uid);
    return "cannot switch to user ID $uid: $!" if $< != $uid || $> != $uid || $) != $gid;
  }
  my $directory = $setting{directory};
  return "cannot change to the directory $directory: $!" if defined $directory && !chdir($directory);
  for (@environment) { my ($name, $value) = split /=/, $_, 2; $ENV{$name} = $value }
  umask $umask;
  exec { $command[0] } @command;
  return explain_exec_failure();
}

# Returns the process that takes over when the main process has daemonized: the oldest survivor. Processes
# that a long-running main process leaves behind are not successors.
sub find_successor {
  my $now = 100 * (split ' ', read_start('/proc/uptime'))[0];
  my $isEarly = $now - (split ' ', $state{main})[1] < $HANDOVER_TICKS_MAX;
  opendir(my $all, '/proc') or return;
  my @children = grep { $_->[1] == $$ } map { [$_, process_facts($_)] } grep { /^\d+$/ } readdir $all;
  my @candidates = grep { $isEarly || $now - $_->[2] < $HANDOVER_TICKS_MAX } @children;
  return (map { $_->[0] } sort { $a->[2] <=> $b->[2] || $a->[0] <=> $b->[0] } @candidates)[0];
}

sub on_main_exit {
  my ($pid, $status) = @_;
  my $successor = $status == 0 ? find_successor() : undef;
  drain_output();
  if ($successor) {
    $state{main} = process_id($successor);
    log_event("process $pid exited with code 0; process $successor continues");
  } else {
    @state{qw(status output)} = ($status, unpack('H*', $tail));
    log_event("process $pid " . ($status & 127 ? 'was killed by signal ' . ($status & 127) : 'exited with code ' . ($status >> 8)));
  }
  save_state();
}

sub start_service {
  $state{keeper} = process_id($$);
  $state{origin} = $setting{origin} if $setting{origin};
  save_state() or return;
  start_log_writer();
  syscall($PRCTL, $PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) if $PRCTL;
  $state{cgroup} = $setting{cgroup} if $setting{cgroup} && (mkdir($setting{cgroup}) || -d $setting{cgroup});
  chmod(0755, $state{cgroup}) if $state{cgroup};
  my ($input, $errors, $errorsInput);
  my $pid = pipe($output, $input) && pipe($errors, $errorsInput) ? fork() : undef;
  if (!defined $pid) { $state{error} = unpack('H*', "cannot create a process: $!"); return save_state() }
  if ($pid == 0) { binmode $errorsInput; syswrite($errorsInput, exec_service($input)); exit 127 }
  chdir '/';
  close $errorsInput;
  binmode $_ for $output, $errors;
  fcntl($output, $F_SETPIPE_SZ, 256 * 1024);
  my $error = join '', <$errors>;
  @state{qw(main session pipe)} = (process_id($pid), $pid, (stat $output)[1]);
  $state{error} = unpack('H*', $error) if length $error;
  log_event(length $error ? "$command[0] could not be started: $error" : "started $command[0] as process $pid");
  save_state();
  # A SIGCHLD just before select is missed, so the wait after any activity is short.
  my $seconds = 0.02;
  while ((my $child = waitpid(-1, $WNOHANG)) >= 0) {
    on_main_exit($child, $?) if $child == (split ' ', $state{main})[0] && !defined $state{status};
    $seconds = $child || copy_output($seconds) ? 0.02 : $seconds < 2 ? $seconds * 2 : $seconds;
  }
  drain_output();
}

if ($setting{resume}) {
  # The first keeper was killed. This one only copies the output.
  chdir '/';
  open($output, '<:raw', $setting{resume}) or exit 1;
  start_log_writer();
  1 while copy_output(undef) // 1;
} else {
  start_service();
  rmdir $state{cgroup} if $state{cgroup};
}
`;
