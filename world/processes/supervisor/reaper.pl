# Runs one program and adopts its orphans, so that all it starts stays in one process tree (see reaper.ts).
# It loads no module, to start quickly, and exits when it has no descendant left.

my ($PRCTL, $SETSID) = map { $_ + 0 } @ARGV;
my ($PR_SET_PDEATHSIG, $PR_SET_CHILD_SUBREAPER, $SIGHUP) = (1, 36, 1);
# The filter of call-watch.pl applies to this process too, which would wait for itself if its own open were held.
# So it opens every file with this flag (O_DSYNC), which means nothing for reading and which the filter lets pass.
our $UNHELD_OPEN = 0x1000;

sub list_in_environment {
  my ($prefix, @items) = @_;
  push @items, $ENV{$prefix . @items} while exists $ENV{$prefix . @items};
  return @items;
}

# The children of each killed child are adopted, and killed in the next round.
sub kill_all {
  do {
    opendir my $processes, '/proc';
    for my $pid (grep { /^\d+$/ } readdir $processes) {
      sysopen my $stat, "/proc/$pid/stat", $UNHELD_OPEN or next;
      kill 'KILL', $pid if join('', <$stat>) =~ /.*\) \S (\d+)/s && $1 == $$;
    }
  } while (wait > 0);
  exit;
}

open my $reports, '>&=', 3 or die "no channel for reports: $!\n";
sub report { syswrite $reports, "@_\n" or kill_all() }

# Either signal means that Ordeal has died.
$SIG{HUP} = $SIG{PIPE} = \&kill_all;
syscall($PRCTL, $PR_SET_PDEATHSIG, $SIGHUP, 0, 0, 0);
syscall($PRCTL, $PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0 or die "cannot adopt orphans: $!\n";

my $is_watched = exists $ENV{WATCH_SCRIPT} && require($ENV{WATCH_SCRIPT}) && start_watch();

# A successful exec closes this pipe.
my $program = pipe(my $error_in, my $error_out) ? fork : undef;
if (!defined $program) {
  report('failed', $! + 0);
  exit;
}
if ($program == 0) {
  my @command = list_in_environment('WORD_');
  %ENV = map { split /=/, $_, 2 } list_in_environment('VARIABLE_');
  syscall($SETSID);
  exec { $command[0] } @command or syswrite $error_out, $! + 0;
  exit;
}

# Holds neither the program's pipes nor its disk.
close $_ for $error_out, STDIN, STDOUT, STDERR;
chdir '/';
watch_until_readable($error_in) if $is_watched;
my $error = <$error_in>;
report($error ? ('failed', $error) : ('started', $program));
while ((my $pid = $is_watched ? wait_and_watch() : wait) > 0) {
  next if $error;
  my $status = $?;
  if ($pid != $program) {
    report('reaped', $status, $pid);
    next;
  }
  report('interrupted') if $is_watched && has_interrupted_call();
  report('ended', $status);
  $program = 0;
}
