# The part of reaper.pl that watches a node's system calls, for any of three purposes:
# * It logs where the node connects to, and on which sockets it listens (network/bytes/connection-log.ts).
# * It passes sync and syncfs on to the node's mounted disk, because Linux does not send them to a FUSE server.
# * It gives the node a new boot id after a power cut, because a store may trust unsynced files until the next boot.
#
# A seccomp filter holds a thread in each such system call until this process has read the arguments, and the call then
# goes on unchanged (seccomp_unotify(2)). All descendants inherit the filter, and unlike LD_PRELOAD it also applies to
# Go and to static programs. Reads and writes of connected sockets are not held, except those by sendmsg.
#
# A signal interrupts a held call, even one that Linux itself never interrupts, such as a connect that does not block.
# The kernel then withdraws the notification. It numbers them in order, so a missing number shows that this happened.

my ($NODE, $LOG_PATH) = @ENV{qw(WATCH_NODE WATCH_LOG)};
my ($DISK, $SYNC_IOCTL, $BOOT_ID) = @ENV{qw(WATCH_DISK WATCH_SYNC_IOCTL WATCH_BOOT_ID)};
my %CALL = map { /^\d+$/ ? $_ + 0 : $_ } split / /, $ENV{WATCH_CALLS};
my ($AF_INET, $AF_INET6, $SIGCHLD, $WNOHANG, $EPERM, $EACCES, $AT_FDCWD) = (2, 10, 17, 1, 1, 13, -100);
my ($O_ACCMODE, $O_CLOEXEC) = (3, 0x80000);
my ($NOTIF_RECV, $NOTIF_SEND, $NOTIF_ADDFD, $NOTIF_SET_FLAGS) = (0xc0502100, 0xc0182101, 0x40182103, 0x40082104);
my ($EPOCH_BYTES, $MMSGHDR_BYTES, $MESSAGES_MAX, $PATH_MAX) = (16, 64, 1024, 4096);

my ($log, $notifications, $child_signals, $last_id, $has_interrupted, $is_restricted);
# What has been logged in the current epoch.
my ($epoch, %logged) = ('');
# The children that wait for the disk to sync, by their process ids.
my %is_syncing;

sub write_log { syswrite $log, "$NODE @_\n" if $log }

# Returns a descriptor for the notifications, or -1.
sub install_filter {
  my ($LOAD, $JUMP_IF_EQUAL, $JUMP_IF_ANY_BIT, $RETURN) = (0x20, 0x15, 0x45, 0x06);
  # An instruction is a code, how many to skip if true and if false, and a value. Offsets are those of seccomp_data.
  my ($allow, $hold) = ([$RETURN, 0, 0, 0x7fff0000], [$RETURN, 0, 0, 0x7fc00000]);
  my $for_call = sub { my $name = shift; ([$JUMP_IF_EQUAL, 0, scalar @_, $CALL{$name}], @_) };
  my $if_bits = sub {
    my ($argument, $bits, @then_and_else) = @_;
    ([$LOAD, 0, 0, 16 + 8 * $argument], [$JUMP_IF_ANY_BIT, 0, 1, $bits], @then_and_else);
  };
  my @held = qw(sync syncfs);
  push @held, qw(connect bind listen sendmsg sendmmsg) if $log;
  push @held, qw(execve execveat) if $is_restricted;
  my @program = ([$LOAD, 0, 0, 4], [$JUMP_IF_EQUAL, 1, 0, $CALL{architecture}], $allow, [$LOAD, 0, 0, 0]);
  push @program, map { $for_call->($_, $hold) } @held;
  # sendto is held only if its sixth argument, the length of an address, is not 0.
  push @program, $for_call->('sendto', $if_bits->(5, 0xffffffff, $hold, $allow)) if $log;
  if ($BOOT_ID) {
    my $unheld_flags = $O_ACCMODE | $CALL{O_DIRECTORY} | $UNHELD_OPEN;
    push @program, $for_call->('open', $if_bits->(1, $unheld_flags, $allow, $hold));
    push @program, $for_call->('openat', $if_bits->(2, $unheld_flags, $allow, $hold));
  }
  push @program, $allow;
  my $instructions = join '', map { pack 'SCCL', @$_ } @program;
  my $filter = pack 'S x6 P', scalar @program, $instructions;
  my ($SET_MODE_FILTER, $SPEC_ALLOW, $NEW_LISTENER, $WAIT_KILLABLE_RECV) = (1, 4, 8, 32);
  # Before Linux 5.19 the first flags are refused.
  for my $flags ($WAIT_KILLABLE_RECV, 0) {
    my $descriptor = syscall($CALL{seccomp}, $SET_MODE_FILTER, $SPEC_ALLOW | $NEW_LISTENER | $flags, $filter);
    return $descriptor if $descriptor >= 0;
  }
  return -1;
}

# Call this before the program is forked. Returns whether it will be watched.
sub start_watch {
  return 0 if $LOG_PATH && !open $log, '+>>', $LOG_PATH;
  my $descriptor = install_filter();
  # Without CAP_SYS_ADMIN, a filter needs no_new_privs, under which setuid and file capabilities have no effect.
  my $PR_SET_NO_NEW_PRIVS = 38;
  my $may_restrict = $descriptor < 0 && $! == $EACCES && !$ENV{WATCH_NEEDS_SETUID};
  if ($may_restrict && syscall($ARGV[0] + 0, $PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0) {
    $is_restricted = 1;
    $descriptor = install_filter();
  }
  write_log($descriptor < 0 ? 'hidden' : 'watched');
  return 0 if $descriptor < 0;
  open $notifications, '<&=', $descriptor or die "cannot watch system calls: $!\n";
  # From Linux 6.6 on, this switches between a held thread and this process without a trip through the scheduler.
  ioctl $notifications, $NOTIF_SET_FLAGS, 1;
  draw_notification_id();
  report('watched');
  return 1;
}

sub is_new {
  my $current = read_at($log, 0, $EPOCH_BYTES);
  ($epoch, %logged) = ($current) if $current ne $epoch;
  return !$logged{$_[0]};
}

sub read_at {
  my ($file, $position, $length) = @_;
  my $bytes = '';
  sysread $file, $bytes, $length if sysseek $file, $position, 0;
  return $bytes;
}

# Any other error means that the thread has been killed, or that its call is about to fail.
sub log_if_denied {
  return unless ($! == $EACCES || $! == $EPERM) && is_new('hidden');
  $logged{hidden} = write_log('hidden');
}

# "tcp", "udp", or nothing.
sub protocol_of {
  my ($path, $attribute, $name) = ($_[0], 'system.sockprotoname', "\0" x 32);
  log_if_denied() if syscall($CALL{getxattr}, $path, $attribute, $name, length $name) < 0;
  return $name =~ /^(?:MP)?(TCP|UDP)/ ? lc $1 : '';
}

# An IPv4 address is the same with or without the prefix that maps it to IPv6.
sub unmap { $_[0] =~ s/^\0{10}\xff\xff(?=....\z)//sr }

# The inodes of the sockets that receive what is sent to this address.
sub find_listeners {
  my ($thread, $protocol, $host, $port) = @_;
  my @inodes;
  for my $name (length $host == 4 ? ($protocol, "${protocol}6") : "${protocol}6") {
    sysopen my $table, "/proc/$thread/net/$name", $UNHELD_OPEN or next;
    # Listening TCP sockets come first. Small reads keep the kernel from walking through all the others.
    my $rows = '';
    ROWS: while (sysread $table, $rows, 150, length $rows) {
      while ($rows =~ s/^(.*)\n//) {
        my (undef, $local, undef, $state, @rest) = split ' ', $1;
        my ($words, $local_port) = $local =~ /^(\w+):(\w+)$/ or next;
        last ROWS if $protocol eq 'tcp' && $state ne '0A';
        next if hex $local_port != $port;
        my $bound = unmap(pack 'L*', map { hex } unpack '(A8)*', $words);
        push @inodes, $rest[5] if $bound eq $host || $bound !~ /[^\0]/;
      }
    }
    last if @inodes;
  }
  return @inodes;
}

# Returns the host's bytes and the port, or nothing for an address that is not IP's.
sub parse_address {
  my ($address) = @_;
  my ($family, $port) = unpack 'S n', $address;
  return unless $family == $AF_INET || $family == $AF_INET6;
  return (unmap($family == $AF_INET ? substr $address, 4, 4 : substr $address, 8, 16), $port);
}

sub format_host { length $_[0] == 4 ? join '.', unpack 'C4', $_[0] : join ':', unpack '(H4)8', $_[0] }

sub log_destination {
  my ($thread, $call, $socket, $address) = @_;
  my ($host, $port) = parse_address($address) or return;
  my $protocol = protocol_of($socket) or return;
  # Linux takes the unspecified address for loopback.
  $host = length $host == 4 ? "\x7f\0\0\1" : "\0" x 15 . "\1" if $host !~ /[^\0]/;
  my $connects_udp = $protocol eq 'udp' && $call == $CALL{connect};
  my $line = join ' ', $connects_udp ? 'connects-udp' : $protocol, format_host($host), $port;
  return unless is_new($line);
  my @inodes = find_listeners($thread, $protocol, $host, $port);
  # A connected UDP socket also reaches whoever binds the address later.
  $logged{$line} = write_log($line, @inodes) if @inodes || $connects_udp;
}

sub to_signed { unpack 'l', pack 'L', $_[0] }

# Returns the name that a thread has passed to a call, and a path under which this process finds that file.
sub read_path {
  my ($thread, $directory, $name_pointer) = @_;
  sysopen my $memory, "/proc/$thread/mem", $UNHELD_OPEN or return;
  my $name = unpack 'Z*', read_at($memory, $name_pointer, $PATH_MAX);
  # Without a name, the descriptor is that of the file itself.
  my $base = $name =~ m{^/} ? 'root' : $directory == $AT_FDCWD ? 'cwd' : "fd/$directory";
  return ($name, "/proc/$thread/$base" . ($name eq '' ? '' : "/$name"));
}

# Reports a program that would have gained privileges without the filter.
sub inspect_program {
  my ($name, $path) = read_path(@_) or return;
  my $attribute = 'security.capability';
  my ($user, $group) = (stat $path)[4, 5];
  return unless -f _;
  my $changes_id = -u _ && $user != $> || -g _ && $group != $) + 0;
  return unless $changes_id || syscall($CALL{getxattr}, $path, $attribute, 0, 0) > 0;
  report('denied', ($name eq '' ? readlink $path : $name) =~ tr/\n/ /r);
}

sub inspect_call {
  my ($thread, $call, $descriptor, @arguments) = @_;
  return if $call == $CALL{sync} || $call == $CALL{syncfs};
  return inspect_program($thread, $AT_FDCWD, $descriptor) if $call == $CALL{execve};
  return inspect_program($thread, to_signed($descriptor), $arguments[0]) if $call == $CALL{execveat};
  my $socket = "/proc/$thread/fd/" . ($descriptor & 0xffffffff);
  if ($call == $CALL{listen} || $call == $CALL{bind}) {
    return if protocol_of($socket) ne ($call == $CALL{listen} ? 'tcp' : 'udp');
    write_log('owns', $1) if readlink($socket) =~ /(\d+)/;
    return if $call == $CALL{listen};
  }
  sysopen my $memory, "/proc/$thread/mem", $UNHELD_OPEN or return log_if_denied();
  if ($call == $CALL{bind}) {
    my ($host, $port) = parse_address(read_at($memory, $arguments[0], 24)) or return;
    return write_log('binds-udp', $host =~ /[^\0]/ ? format_host($host) : '*', $port);
  }
  my $count = $call == $CALL{sendmmsg} ? $arguments[1] & 0xffffffff : 1;
  $count = $MESSAGES_MAX if $count > $MESSAGES_MAX;
  # The header of a message begins with a pointer to its address.
  my @pointers =
      $call == $CALL{connect} ? $arguments[0]
    : $call == $CALL{sendto}  ? $arguments[3]
    :   map { unpack 'Q', read_at($memory, $arguments[0] + $_ * $MMSGHDR_BYTES, 8) } 0 .. $count - 1;
  log_destination($thread, $call, $socket, read_at($memory, $_, 24)) for grep { $_ } @pointers;
}

# Lets a held call go on, or makes it fail with an error number.
sub send_response {
  my ($id, $error) = @_;
  my $FLAG_CONTINUE = 1;
  my $response = pack 'Q q l L', $id, 0, -$error, $error ? 0 : $FLAG_CONTINUE;
  return ioctl $notifications, $NOTIF_SEND, $response;
}

# Pages written through mmap stay in the kernel, unseen by the disk, until any descriptor of their file is closed.
sub write_back_mapped_pages {
  opendir my $directory, $_[0] or return;
  for my $path (map { "$_[0]/$_" } grep { !/^\.\.?\z/ } readdir $directory) {
    lstat $path or next;
    if (-d _) { write_back_mapped_pages($path) }
    elsif (-f _ && sysopen my $file, $path, $UNHELD_OPEN) { close $file }
  }
}

# Any syncfs counts, since the node's directory would be on the same file system as its other files without Ordeal.
# A child waits for the disk, because a fault may stall the sync, and the node's other threads must go on meanwhile.
sub sync_disk_and_respond {
  my ($id) = @_;
  my $child = fork // return send_response($id, $! + 0);
  return $is_syncing{$child} = 1 if $child;
  # A node that is asked to end may still wait for its sync.
  $SIG{TERM} = 'IGNORE';
  write_back_mapped_pages($DISK);
  my $root;
  my $is_synced = sysopen($root, $DISK, $UNHELD_OPEN) && ioctl $root, $SYNC_IOCTL, 0;
  send_response($id, $is_synced ? 0 : $! + 0);
  exit;
}

# If the thread opens the boot id, its call returns a file with the node's own. That needs Linux 5.14.
sub respond_with_boot_id {
  my ($id, $thread, $call, @arguments) = @_;
  my ($directory, $name_pointer, $flags) = $call == $CALL{open} ? ($AT_FDCWD, @arguments) : @arguments;
  my ($name, $path) = read_path($thread, to_signed($directory), $name_pointer) or return;
  return unless $name =~ /\bboot_id\z/;
  return if "@{[ (stat $path)[0, 1] ]}" ne "@{[ (stat '/proc/sys/kernel/random/boot_id')[0, 1] ]}";
  open my $file, '+<&=', syscall($CALL{memfd_create}, $name, 0) or return;
  syswrite $file, "$BOOT_ID\n";
  sysseek $file, 0, 0;
  my $ADDFD_FLAG_SEND = 2;
  my $request = pack 'Q L4', $id, $ADDFD_FLAG_SEND, fileno $file, 0, $flags & $O_CLOEXEC;
  return ioctl $notifications, $NOTIF_ADDFD, $request;
}

sub answer_notification {
  my $notification = "\0" x 80;
  ioctl $notifications, $NOTIF_RECV, $notification or return;
  my ($id, @call) = unpack 'Q L x4 l x12 Q6', $notification;
  $has_interrupted = 1 if defined $last_id && $id != $last_id + 1;
  $last_id = $id;
  my (undef, $call, $descriptor) = @call;
  # Whatever happens here, the thread must go on.
  if ($call == $CALL{open} || $call == $CALL{openat}) { return if eval { respond_with_boot_id($id, @call) } }
  else { eval { inspect_call(@call); 1 } or write_log('hidden') }
  my $is_sync = $call == $CALL{sync} || $call == $CALL{syncfs} && to_signed($descriptor) >= 0;
  return sync_disk_and_respond($id) if $DISK && $is_sync;
  send_response($id, 0) or $has_interrupted = 1;
}

# Makes a child run one held call, so that the numbers before the program's first call and after its last are known.
sub draw_notification_id {
  my $child = fork // return;
  if ($child == 0) {
    syscall($CALL{syncfs}, -1);
    kill 'KILL', $$;
  }
  vec(my $wanted, fileno $notifications, 1) = 1;
  until (waitpid $child, $WNOHANG) {
    answer_notification() if select(my $ready = $wanted, undef, undef, 0.001) > 0;
  }
}

# Whether a signal has interrupted any held call so far.
sub has_interrupted_call {
  draw_notification_id();
  return $has_interrupted;
}

# Answers the held calls until this pipe has data or is closed.
sub watch_until_readable {
  my ($pipe, $wanted) = ($_[0], '');
  vec($wanted, fileno $_, 1) = 1 for $notifications, $pipe;
  for (;;) {
    select(my $ready = $wanted, undef, undef, undef) > 0 or next;
    return if vec $ready, fileno $pipe, 1;
    answer_notification();
  }
}

# Like `wait`, but answers the held calls meanwhile.
sub wait_and_watch {
  if (!$child_signals) {
    my ($SIG_BLOCK, $mask) = (0, pack 'Q', 1 << $SIGCHLD - 1);
    syscall($CALL{rt_sigprocmask}, $SIG_BLOCK, $mask, 0, 8);
    open $child_signals, '<&=', syscall($CALL{signalfd4}, -1, $mask, 8, 0) or kill_all();
  }
  my $wanted = '';
  vec($wanted, fileno $_, 1) = 1 for $notifications, $child_signals;
  for (;;) {
    my $pid = waitpid -1, $WNOHANG;
    next if delete $is_syncing{$pid};
    return $pid if $pid != 0;
    select(my $ready = $wanted, undef, undef, undef) > 0 or next;
    sysread $child_signals, my $signal, 128 if vec $ready, fileno $child_signals, 1;
    answer_notification() if vec $ready, fileno $notifications, 1;
  }
}

1;
