# Descriptions for docs/reference/output.schema.json (json-schema.ts). A field takes the first of these that it has:
# its entry in a section that names the end of its object's path, its doc comment, or its entry under `anywhere`.

outputs:
  run: A trial of `ordeal run` or `ordeal maelstrom test`.
  check: A history file of `ordeal check` or `ordeal repro`.
  hunt: A hunt of `ordeal hunt`.
  shrink: What `ordeal shrink` prints for a simulated trial or a spec.
  shrink-recorded: What `ordeal shrink` prints for a trial on processes, or for an imported history.
  shrink-file: What `ordeal shrink` prints for a history file.
  repro: A trial that `ordeal repro` has replayed.
  repro-world: What `ordeal repro --world` prints for a failure that was found in the other world.
  repro-bisect: What `ordeal repro --bisect` says about the current commit.
  repro-bisect-from: The result of `ordeal repro --bisect-from`.
  repro-imported: An imported history that `ordeal repro` has judged again.
  corpus: An entry of `ordeal corpus run`.
  compare: The result of `ordeal compare`.
  isolation: A system of `ordeal isolation`.
  nightly: The result of `ordeal nightly` or `ordeal merge`.
  nightly-dry-run: The plan that `ordeal nightly --dry-run` prints.
  result-file: The file result.json of a nightly run.
  show: A trial of `ordeal show`.
  logs: A line of `ordeal logs`. Only an event of a simulated server has more than `at`, `kind`, `node` and `text`.
  import: The trial that `ordeal import` has stored.
  prune: The result of `ordeal prune`.
  bugs: A planted bug of `ordeal bugs`.
  doctor: The result of `ordeal doctor`.

anywhere:
  outcome: The outcome, as outcomes.md defines it.
  valid: Whether the history satisfies its consistency model. It is true for a vacuous history too, so test `outcome`.
  sentence: The result in words.
  text: The same in words.
  title: Its title.
  summary: A short description of its result.
  reasons: Why the outcome is unknown, vacuous or broken.
  code: A stable name for it. Programs should test the code, not the text.
  trial: The trial's name in the results folder, if it was stored.
  trials: The names of its stored trials.
  report: The path of the trial's report, if it has one.
  page: The path of the page that shows the result.
  again: The command that replays it.
  seed: The seed, which determines every random choice.
  system: The system that is tested.
  world: Whether the nodes run as real processes or in the simulator.
  workload: The workload that clients run.
  model: The model that judged the history.
  bugs: The planted bugs that are on.
  spec: The trial's spec (spec.md). For an imported history, how the file was read.
  oracle: The check that the trial failed, such as `linearizability`. Different failures may fail the same check.
  violation: The kind of guarantee that was violated.
  traceHash: In the simulator, a hash of all events. It is equal when a trial is replayed exactly.
  gaps: What the trials that passed have not covered.
  worlds: If a simulated program failed without any fault, or after a refused call, what real processes showed.
  differs: For simulated programs, what differs from the recorded trial.
  purpose: Why the trial ran, such as `seed` or `planning`.
  failure: The failure id.
  fingerprint: The failure id, and what it is made from.
  commit: The hash of the commit.
  date: The date of the nightly run.
  node: The name of the node.
  key: The key that it is about.
  ops: The number of operations.
  operations: The number of operations.
  ok: How many operations succeeded.
  fail: How many operations certainly had no effect.
  info: How many operations have an unknown outcome.
  keys: The number of keys.
  tries: The number of replays that count.
  same: How many replays failed in the same way.
  at: When it happened, in nanoseconds since the start of the trial.
  ms: The wall time that it took.
  wallMs: The wall time that it took.
  cpuMs: The processor time that it took.
  checkMs: The time spent judging the history.
  virtualMs: The length of its trials, which is virtual time in the simulator.
  virtualNs: The length of its trials, which is virtual time in the simulator.

run hunt:
  valid: True for a pass, false for a violation, and otherwise "unknown".
run verdict:
  coverage: What the trial tested, if it reached its faults.
  figures: Availability, messages and latency of Maelstrom nodes.
  misunderstanding: The call that failed before any fault, when Ordeal tried whether client and store work together.
run:
  model: The model that the spec names, or else the workload's.
  powerLoss: Notes on what a power cut dropped.
  trialMs: The length of the trial. In the simulator, this is virtual time.
  recordingMs: The time spent recording the history.
  reportError: Why the report could not be written.
coverage:
  leaderChanges: How often the leader changed. Null if no node ever said that it leads.
  restarts: How often nodes were restarted.
  okDuringFaults: How many operations succeeded while a fault was active.
  unsyncedDropped: Whether a crash dropped data that was not synced.
  sparedRoles: The roles that no fault hit.
  unconnected: In a system with roles, the nodes that exchanged nothing with any other.
  sites: The crash sites that simulated servers came to.
  codedGaps: The codes and remedies of `platformGaps` and `allowedGaps`.
coverage.sites:
  routine: Those that ordinary operations reached before any fault.
  other: Those that were reached only later.
load:
  asked: How many operations the rate asked for.
  ran: How many operations ran.
datagrams:
  betweenNodes: How many went from one node to another.
  toOutside: How many went to other addresses, and were dropped.
  outsideAddresses: The first of those addresses.
codedGaps:
  remedy: What would close the gap.
figures:
  messages: The number of messages with no client at either end.
  messagesPerOperation: The ratio of `messages` to `operations`.
stableLatency:
  stable: How many elements are in every read from some time on.
  stale: How many stable elements a read missed after they were known.
  lost: How many elements were lost.
  neverRead: How many elements are neither stable nor lost.
  quantilesMs: Quantiles of the time that an element took to become stable.
misunderstanding:
  call: The call that failed.
  expected: What it should have done.
  hint: The likely mistake.

check:
  file: The path of the file.
  format: The format that was read.
  notes: Choices that were made while reading and are not obvious.
  error: Why the file could not be judged. It then has no findings.
  starterMap: With `error`, if the file has records, the source of a map to start from.
  reading: With `--explain`, how the file was read.
  anomalies: The contradictions. For transactions, only their names.
  culprits: The operation that each anomaly blames.
  keys: Without transactions, the keys that failed or could not be decided.
  promises: For registers, the results of the weaker consistency models.
  examples: For transactions, an example of each anomaly.
check verdict.isolation:
  expected: For transactions, the isolation levels that were required to pass.
  strongest: The strongest level that was proved to hold, or "none".
  holds: The levels that hold.
  broken: The levels that are broken.
  undecided: The levels that could not be decided.
culprits:
  operation: The operation's index.
  place: Its line in the file.
  client: Its client, as the file names it.
  start: When it began, as the file writes it.
  end: When it ended, as the file writes it.
reading:
  syntax: The syntax of the file.
  records: What the records are. "Own" records are those of `ordeal export`, and are taken literally.
  shape: How values are packed.
  ignoredFields: The fields that Ordeal did not use.
  ignored: The records that became part of no operation.
ignored:
  what: Their kind, in words.
  count: Their number.
  firstLine: The line of the first.

verdict:
  reasons: Why the outcome is unknown, vacuous or broken, one sentence each.
  codedReasons: Those reasons that have a code.
  anomalies: The contradictions, in the order in which the report explains them.
  statistics: Counts of the history and the search.
  isolation: For transactions, which isolation levels hold.
verdict.isolation:
  anomalies: An example of each anomaly.
check.anomalies verdict.anomalies:
  shape: The kind of anomaly, such as "stale-read". anomalies.md lists them.
  facts: Details that depend on `shape`.
argument:
  text: A step of the proof.
  operations: The indexes of the operations that it rests on.
keys:
  reason: Why the key could not be decided.
reason codedReasons:
  data: Details that depend on `code`.
promises:
  expected: The consistency models that were required to pass.
  holds: The weaker consistency models that hold.
  broken: Those that are broken.
stalest:
  read: The index of the read.
  staleByNs: How long before the read began a write that replaced its value had been acknowledged.
check.examples isolation.anomalies:
  name: Elle's name, except for disordered-appends, garbage-read, premature-read and no-order.
  breaks: The weakest level that it breaks.
  count: How often it occurs. Of cycles, only equally short ones count.
  steps: The steps of transactions that prove it.
  value: The value that was read but never written.
  circle: The edges of its dependency cycle. Empty if it is no cycle.
  isShortest: Whether the search ruled out shorter cycles of this kind.
circle:
  kind: Why `from` comes before `to`, in Elle's terms.
  from: The index of the earlier transaction.
  to: The index of the later transaction.
  fromStep: The step of `from` that causes the dependency.
  toStep: The step of `to` that causes the dependency.
  proof: A read that shows the order of the two versions.
steps proof:
  transaction: The index of the transaction.
  step: The position of the step in it, from 0.
judging:
  expect: The consistency models that were checked.
  initial: The initial value of all keys, or an object with one value per key.
  initialOfFormat: The initial value that the file's format implies.
  nilReads: Whether a read of nil means "absent", or carries no information.
  total: For a bank, the sum of all balances.
  negativeBalances: For a bank, whether accounts may be overdrawn.
  holdMs: For a lease, how long a hold lasts; 0 if it never expires.
  clockFaults: For a lease, the periods in which a clock may have gained time.
  cutShort: The history ends before its final reads were over, so what is missing is not called lost.
  timeless: The history has no times.
  waitedMs: How long the trial repeated its final reads while data was missing.
  timeMs: The time limit of the check.
  memoryBytes: The memory limit of the search.
clockFaults:
  from: Its start, in the history's nanoseconds.
  to: Its end.
  gainMs: How much a clock may have gained. Without it, any amount.
shapes shapes.examples:
  keyPrefixBytes: The length of the prefix that all keys shared.
  valueBytes: The least and the greatest length of a value.
  bulk: The number of bulk keys.
shapes.examples:
  culprit: The `culprit` of the anomaly.
  keyBytes: The length of its key.
  values: The lengths of its values.
values:
  value: The value in the history.
  bytes: The length that the store got.
bulk:
  written: How many were written.
  deleted: How many were deleted again.
clues:
  rule: The name of the rule.
  nodes: The nodes that were involved.
  messages: The messages that show it.
messages:
  from: The sender.
  to: The receiver.
  sentAt: When it was sent, in nanoseconds since the start of the trial.
blame:
  runs: The number of replays that it took to find them.
needs:
  index: The index of the trial's own fault that it stands for, if the replays singled one out.

hunt:
  from: The first seed.
  seeds: How many seeds ran, without branches.
  seedsOnProcesses: How many of them ran on real processes.
  continue: Where the next hunt goes on. Null if the seeds are used up.
  unsimulated: Why programs could not be simulated.
  plan: On processes and for simulated servers, what the hunt chose from.
  outcomes: The number of seeds with each outcome.
  purposes: How many trials ran for each purpose.
  vacuous: For each cause of vacuous trials, their number.
  untested: The faults and workloads that took effect in no trial that passed.
  untestedMethods: The client's methods that succeeded in no trial that passed.
  leftOut: The faults and workloads that no seed could choose, each with the reason.
  crashSites: For simulated servers, the crash sites that were seen and tested.
  ageing: What was tested on an aged store.
  scenarios: For each scenario, its seeds and their time.
  pairs: For each pair of faults that took effect, the number of such seeds that passed or showed a violation.
  classics: On processes, which standard scenarios were tested.
  gaps: What the hunt did not test, and what any pass assumed without checking.
  silentNodes: The nodes through which no operation of the main phase succeeded, over all trials.
  peersConnected: Whether any node sent anything to another. Null if Ordeal cannot see that.
  marks: The states of interest that were reached. On processes, the workloads and faults of passes.
  stopped: The seeds that were stopped at the end of the budget, and do not count.
  interrupted: Whether a signal ended the hunt.
  firstFind: What it took to find the first violation.
  finds: The violations.
  groups: The different failures. The sentence, trial and report of each are those of its example, before shrinking.
  shrunk: The `shrunk` of the first shrunk find.
  spoiled: The trials that were broken or undecided.
continue:
  command: The command that goes on.
plan:
  sizes: The sizes of the cluster.
  faults: The kinds of faults.
  startMs: How long a node may take to become ready.
  recoveryMs: How long the system may take to serve after healing.
outcomes:
  pass: How many passed.
  violation: How many showed a violation.
  unknown: How many could not be decided.
  vacuous: How many were vacuous.
  broken: How many were broken.
ageing:
  seen: How many distinct changes of files the trials had.
  crashed: At how many of them the store was crashed.
  branches: How many branches passed or showed a violation.
  outcomes: The number of branches with each outcome.
classics:
  tested: Those that ran in a trial that passed or showed a violation.
  missed: Those that did not run.
crashSites:
  seen: How many sites the trials reached.
  crashed: At how many of them the hunt crashed the store.
  onlyAppends: Whether the store only appended to its files while it served.
  sites: The crashes at each site.
scenarios marks:
  seeds: The number of its seeds that count.
marks:
  times: How often it was reached.
firstFind:
  trials: The number of trials.
finds spoiled:
  scenario: The scenario of its seed. Null for a trial of planning.
  shape: The kind of anomaly.
  reason: Its first reason.
  repeats: False if the failure did not show again when its seed was replayed.
  shrunk: The smaller trial.
  changes: Always empty. It is kept for older programs.
  batchSeeds: Always 1. It is kept for older programs.
  batchVirtualNs: The same as `virtualNs`. It is kept for older programs.
groups:
  count: How many violations it has.
  seeds: Their seeds.
  needs: The faults without which it did not recur. Null if they are unknown.

shrink shrink-recorded shrink-file:
  from: What was shrunk.
shrink shrunk simulated processes:
  before: The size of the original trial. For a script, it counts what the steps list.
  after: The size of the smaller trial.
  tried: How many smaller trials were run.
  minimal: False if the search ended early.
  endedEarly: Why the search ended early.
  steps: The numbered steps of its script, as lines of text. Empty if it has none.
  scenario: On processes, the smaller trial in words, with a line for each step and one for the rate.
before after:
  operations: The number of operations. Those that Ordeal adds, such as final reads, count only if a script lists them.
  nodes: The number of nodes.
  clients: The number of clients.
endedEarly:
  cause: Either `time`, for the budget or Ctrl-C, or `limit`, if a step had more candidates than it may try.
  step: The name of that step.
shrink-recorded:
  history: The operations that contradict each other, stored as a trial.
  search: For a trial on processes, the search for the same failure in the simulator.
  simulated: The trial that this search found, shrunk.
  processes: Its replays on processes with fewer faults. They have a `scenario` only if that is the smallest trial.
shrink-file history:
  before: The number of operations in the whole history.
  after: The number of operations that are left.
  file: The smaller file that was written.
  judging: The settings with which the smaller history is a violation.
  id: The trial's name in the results folder.
  reportPath: The same as `report`.
search:
  tried: How many trials were run.
  how: How the failure was found.
  problem: Set if the simulator could not run the system deterministically.
processes:
  withoutFaults: How often it failed without any fault.

repro:
  trial: The recorded trial.
  outcome: The outcome of the replays, or of any other trial that ended worse.
  failures: Each trial that was a violation, broken or undecided.
  oracle: The check that the recorded trial failed, or "no failure".
  record: The outcome of judging its stored history again. The history of a broken invariant may well pass.
  answer: Whether the failure recurs or is gone. Null if the trial had not failed.
  logs: The command that prints the logs of the replay.
  knownRate: How often it failed in earlier replays.
  confidence: The chance that these clean replays would have shown a bug with that rate.
  warning: Set if different code recorded the trial.
  runs: First the replays of the unchanged trial, then those without the faults of `--without`.
repro.runs:
  without: The faults that were left out.
  other: How many replays failed in another way.
  broken: How many replays were broken, and do not count.
  inconclusive: How many other replays proved nothing, and do not count.
  differences: For each replay whose faults differed from the record, sentences that say how.
  interval: The 95 % interval of the failure rate.
  sameTrace: In the simulator, whether every event was reproduced.
  nearby: Set if the spec no longer fails and a variant ran in its place.
interval:
  low: Its lower end.
  high: Its upper end.
nearby:
  operationsRestored: Whether the variant ran the operations that shrinking had removed.
differs:
  of: What kind of thing differs.
repro-world:
  outcome: Either `violation` or `broken`, or `unknown` if no replay failed.
  found: A stored replay that failed.
  exact: Whether that replay was simulated, and a second one had the same trace.
  problem: Why the replays were broken, or why that one is not exact.
repro-bisect:
  commit: What the commit is, for `git bisect`.
repro-bisect repro-bisect-from.steps:
  why: The reason, as a sentence.
  verdict: What the commit is, for `git bisect`.
repro-bisect-from:
  commit: The first bad commit, or null.
  files: The files that it changed.
  candidates: The commits that are left.
  steps: The commits that were tested.

corpus:
  name: The entry's name.
  outcome: It is `pass` if a fixed bug stays fixed, or a planted bug is still found.
  missed: True if a planted bug is no longer found. The outcome is then `broken`, and the exit code 1.
  trial: The stored replay that went wrong.
compare:
  systems: One entry for each system.
compare.systems:
  system: Its name, with its options.
  confirmed: The number of acknowledged writes.
  lost: How many of them were lost. Null if the workload cannot show that.
  longestSilenceMs: The longest time in which no client got an answer.
  p50Ms: The median latency.
  p99Ms: The 99th percentile of the latency.
  faults: The faults of its trial.
systems.faults:
  kind: The fault's name.
  targets: The nodes that it hit.
  fromMs: Its start, since the first operation.
  toMs: Its end.
levels:
  transactions: The number of transactions in its trials.
  findings: The anomalies that occurred.
levels.findings:
  kind: The kind of anomaly.

nightly result-file:
  outcome: The worst outcome of its items.
  exitCode: The exit code.
  failures: The different failures.
  gone: Earlier failures that are gone.
  untested: Earlier failures that stay open without having shown again. They are also among the `failures`.
nightly:
  night: The nightly run's name in the results folder.
  plan: The hash of its plan.
  systems: The systems that its trials and its hunt tested.
  out: The folder of its files.
result-file:
  night: The whole nightly run, with every item.
failures fingerprint symptoms:
  id: The failure id.
  new: Whether the failure is new.
  memory: How often earlier nightly runs had it.
  expected: Its entry among the expected failures of ordeal.yaml.
  range: The commits between which it began.
  bisect: The `repro --bisect-from` command that finds the commit.
  items: The ids of the items that show it.
titleParts finding:
  name: The name of the anomaly.
  message: The failure's message.
  headline: One short sentence.
  steps: The steps of its script.
memory gone untested:
  nights: How many earlier nightly runs were compared.
  seenOn: How many earlier nightly runs had the failure.
  first: The first date on which it was seen. Null if it is new.
  last: The last date on which it was seen.
expected:
  reason: Why it is expected.
  until: The date until which it is expected.
  hasExpired: Whether that date has passed.
range:
  lastPassed: The last other commit at which the item that found the failure ran without it, or else any run passed.
  firstFailed: The commit of the first nightly run that had the failure.
night:
  id: Its name in the results folder. That is its date, with "-2" for a second run on that date.
  format: The version of this format.
  version: Ordeal's version.
  host: The machine that ran it.
  budgetMs: Its budget.
  system: The value of `--system`, if it was given.
  node: The value of `--node`, if it was given.
  workload: The value of `--workload`, if it was given.
  replays: The results of replaying the open failures.
  expected: The expected failures of ordeal.yaml.
  startedAt: Its start, in milliseconds since 1970.
  interrupted: Whether a signal ended it.
night nightly-dry-run:
  items: The parts of the nightly run.
  combinations: How many different items the matrices have.
  unplanned: The items that the budget has no room for on this date.
shard:
  index: Its number, from 1.
  count: The number of shards.
commitLogs:
  from: The commit before the range.
  to: The last commit of the range.
  count: The number of commits in the range.
  commits: These commits, newest first. Of very many, only the newest are listed.
replays:
  failure: The failure id.
  closed: Set if the failure is gone.
  cleanRuns: How many replays in this nightly run had the failure's faults, and passed.
  isGone: Whether the clean replays, including those of earlier nightly runs, suffice to declare the failure gone.
  failedRuns: In how many replays the failure recurred. A simulation that repeats the recorded one does not count.
  isFailedCode: Whether the replays tested the code that failed.
  rate: If it stays open, how often it showed in replays of code that had the bug.
  missingRuns: On changed code, how many clean replays it still takes to close the failure.
closed:
  lastSeen: The date on which it last showed.
items:
  id: A name that is the same in every nightly run, such as "trial/register/kill+pause/s123".
  kind: What the item does.
  trial: The trial's name in the results folder that recorded it.
  cell: For a trial of a matrix, the id of its settings.
  again: The command that replays the item, or null.
  log: The path of a failure's merged log.
  nodeFiles: The path of the folder with its nodes' files.
  original: The path of its report before it was shrunk.
  bundle: The path of its bundle.
  codedGaps: The codes and remedies of `gaps` and `omissions`.
  measures: What was measured. Null stands for what does not apply.
  estimateMs: The time that is planned for it.
  limitMs: The time after which it is stopped.
  priority: Its place in the order of work.
  directory: The folder of the corpus.
  entry: The name of its entry in the corpus.
  regression: That entry.
  canary: The canary, as in ordeal.yaml.
  tries: Within how many seeds the canary must be caught.
  hunted: The fields of the spec that the hunt does not vary.
  part: Set if only some of its replays run on this date.
  isShortened: Set if it is shorter than the system's default, so that more items fit.
  isSpare: It repeats an item with another seed to fill the budget, so leaving it out is no gap.
part:
  from: The first replay.
  count: The number of replays.
measures:
  p50Ns: The median latency.
  p99Ns: The 99th percentile of the latency.
  faults: How many faults were requested.
  faultsBit: How many of them took effect.
nightly-dry-run:
  hash: Equal on all machines that have the same plan.
  discoveredWorkloads: Set if a matrix of your own system names no workloads.
discoveredWorkloads:
  workloads: The workloads that fit the system's client.

show:
  id: The trial's name in the results folder.
  state: It is `unfinished` if the trial was cut short.
  verdict: Its verdict. Null until it is judged.
  nodes: The names of its nodes.
  durationNs: Its length.
  reportPath: Its report, relative to the results folder.
  traceHash: In the simulator, a hash of all events. It is equal when a trial is replayed exactly.
  operations: For a trial that was asked for by name, the number of its operations.
  changed: For such a trial, whether its record no longer matches its digest.
logs:
  at: Nanoseconds since the start of the trial. An event with a higher `number` may be up to a millisecond earlier.
  kind: As for `--kind`, or the kind of an event.
  node: Null if the line concerns no single node.
  text: The line without its time, node and kind.
  peer: The other end of the connection.
  ofWrite: For the sync that follows a write with O_SYNC or O_DSYNC, the number of that write.
  isPowerCut: Whether the kill was a power cut.
stack wakerStack:
  line: The line in that file.
source:
  firstLine: The number of the first line.
  lines: Their text.
output:
  first: The position of the first of these log lines.
  after: For each line, the number of the last event before it.
end:
  after: The number of the last event before the end.
  error: The error that the call returned.
lost:
  ranges: The positions in the file that were lost.
prune:
  dryRun: True if nothing was really deleted.
  deleted: The trials that were deleted.
  bytesBefore: The size of the results folder before.
  bytesAfter: Its size afterwards.
kept:
  why: Whether it is still running, or is the last example of a failure.
  failure: The title of that failure.
bugs:
  name: Its name for `--bug`.
  group: The part of Raft that it belongs to.
  what: The mistake.
  exposedBy: The events that expose it.
  breaks: The properties that it breaks.
  source: Where the mistake is described.
  aid: What else is changed so that the bug can show, and why.
doctor:
  ok: Whether this machine can run trials.
  findings: One entry for each thing that was checked.
doctor.findings:
  name: What was checked.
  ok: Whether it works.
  limited: True if some faults are not available.
