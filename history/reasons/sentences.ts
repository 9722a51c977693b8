/**
 * The reasons why a trial crashes, breaks, proves nothing or stays undecided: each code with its sentence. A new reason
 * is one entry here.
 *
 * Codes are stored, so they never change; sentences may be reworded freely. Two failures are the same if they agree in
 * their code and in the data called `name` (of a fault, a function, a signal) and `cause` (what a node, a driver or the
 * operating system said). A crash is identified by the `error` and `frame` that world/lifecycle/crash-cause.ts adds.
 */

import { ADD_NAMESPACES, OR_SHARE_ADDRESSES } from './peers.ts';

type StringFields<Field extends string> = { readonly [field in Field]: string };
type NumberFields<Field extends string> = { readonly [field in Field]: number };

/** A command that falls back to processes by itself leaves this advice out. */
const TRY_PROCESSES = '; try --world processes';
type Advice = Partial<StringFields<'advice'>>;

/** A sentence that begins with a node. `subject` replaces the node's name, and is empty if the reader knows it. */
const aboutNode =
  <Data>(predicate: (data: Data) => string) =>
  (data: Data & StringFields<'node'> & Partial<StringFields<'subject'>>): string =>
    [data.subject ?? `node ${data.node}`, predicate(data)].filter((part) => part !== '').join(' ');

export const SENTENCES = {
  /** An unforeseen error, or a message of a user-defined model. */
  other: ({ cause }: StringFields<'cause'>) => cause,

  // Nodes
  'node-exited': aboutNode(
    ({ name, cause }: StringFields<'name' | 'cause'>) => `exited unexpectedly (${name}): ${cause}`,
  ),
  'program-exited': aboutNode(
    ({
      program,
      name,
      output,
      role,
      advice,
    }: StringFields<'program' | 'name' | 'cause' | 'output'> & Partial<StringFields<'role' | 'advice'>>) =>
      `exited unexpectedly (${program}: ${name}); ${role ? `if it may exit without ${role}, name that role in its "after"; ` : ''}${advice ? `${advice}; ` : ''}${output}`,
  ),
  'node-halted': aboutNode(({ name, cause }: StringFields<'name' | 'cause'>) => `halted (${name}): ${cause}`),
  'node-ended': ({ node, name, said }: StringFields<'node' | 'name' | 'said'>) =>
    `${node} ended by itself: ${name}: ${said}`,
  'node-threw': ({ node, cause }: StringFields<'node' | 'cause'>) => `${node} threw: ${cause}`,
  'node-looped': ({ node, place }: StringFields<'node' | 'place'>) => `${node} loops forever at ${place}`,
  'node-not-started': aboutNode(({ cause }: StringFields<'cause'>) => `could not be started: ${cause}`),
  'start-denied': aboutNode(
    ({ name, output }: StringFields<'name' | 'output'>) =>
      `was denied access, probably by the AppArmor profile ${name}: allow the results folder (--store) in /etc/apparmor.d/local/${name}, ` +
      `and run apparmor_parser -r /etc/apparmor.d/${name}; ${output}`,
  ),
  'node-not-ready': aboutNode(
    ({ why, output, advice }: StringFields<'why' | 'output'> & Partial<StringFields<'advice'>>) =>
      `${why}; ${advice ? `${advice}; ` : ''}${output}`,
  ),
  'node-escaped': aboutNode(
    ({ how }: StringFields<'how'>) =>
      `${how}: the command must stay in the foreground, so that faults reach the server`,
  ),
  'node-out-of-reach': aboutNode(
    ({ pids }: StringFields<'pids'>) =>
      `started processes as another user, which Ordeal may not kill (${pids}): end them, and run the node as your own user`,
  ),
  'member-stayed-out': aboutNode(
    ({ output }: StringFields<'output'>) =>
      `was removed, added again with its old data, and then exited with code 0: if a member must return empty, ` +
      `give "starts.join" in YAML, or "admin.startsEmpty" in a system file; ${output}`,
  ),
  'node-not-deterministic': ({ place, problem }: StringFields<'place' | 'problem'>) => `${place}: ${problem}`,
  'messages-stalled': ({ share }: StringFields<'share'>) =>
    `this machine could not carry the nodes' messages in time (they stood still for ${share} of the trial): lower the rate or the number of nodes, or send fewer messages`,
  'node-broke-protocol': aboutNode(({ how }: StringFields<'how'>) => how),
  'sanitizer-report': ({
    node,
    tool,
    name,
    message,
  }: StringFields<'node' | 'tool' | 'kind' | 'place' | 'name' | 'message'>) =>
    `${name}, reported by ${tool} on ${node}${message && `: ${message}`}`,
  'also-broken': ({ why }: StringFields<'why'>) => `the trial was also broken: ${why}`,
  'also-vacuous': () => 'the trial was also vacuous',
  'link-bypassed': ({ node, to, how }: StringFields<'node' | 'to' | 'how'>) =>
    `${node} bypassed a network fault: it reached ${to} ${how}, not through their proxy. ` +
    `To fix this, ${ADD_NAMESPACES}. ${OR_SHARE_ADDRESSES}`,
  'key-undeclared': ({ name, key }: StringFields<'name' | 'key'>) =>
    `the answers contradict each other, but the argument of ${name} holds "${key}", which may be a key. In this ` +
    `trial, keys got a prefix: say in the workload's "operations" where the keys of ${name} are`,
  'answer-undeclared': ({ name }: StringFields<'name'>) =>
    `the answers contradict each other, but one of ${name} holds a key or a value that this trial had made longer: ` +
    `say in the workload's "operations" where the answer of ${name} has keys and values`,
  'call-interrupted': aboutNode(
    ({ output }: StringFields<'output'>) =>
      `exited after a signal interrupted a system call that Ordeal's watch on connections and syncs held: ` +
      `${ADD_NAMESPACES}, which needs no watch unless a fault acts on the disk; it wrote: ${output}`,
  ),
  'privileges-denied': aboutNode(
    ({ program }: StringFields<'program'>) =>
      `ran ${program}, whose setuid, setgid or file capability has no effect while Ordeal watches connections or syncs: ` +
      'add `needsSetuid: true` to the system in ordeal.yaml (or `needsSetuid: true,` to the system file)',
  ),
  'syncs-unseen': ({ node }: StringFields<'node'>) =>
    `a power cut dropped data of ${node} that sync or syncfs may have saved. To see these calls, Ordeal needs Linux 5.5, ` +
    'Perl and, with needsSetuid, root. If the store relies on neither call, add `syncsWithFsync: true` to the system',
  'caller-unknown': ({ node, cause }: StringFields<'node' | 'cause'>) =>
    `a network fault on the shared address of ${node} is not possible here: ${cause}; ` +
    'use the addresses in "peers", or only faults such as kill',

  // Programs in the simulator
  'simulator-unavailable': ({ cause }: StringFields<'cause'>) =>
    `programs cannot be simulated on this machine: ${cause}`,
  'program-unfit': aboutNode(
    ({ how, advice = TRY_PROCESSES }: StringFields<'name' | 'how'> & Advice) => `${how}${advice}`,
  ),
  'call-refused': ({ node, how }: StringFields<'node' | 'name' | 'how'>) => `node ${node} ${how}`,
  'call-tolerated': ({ node, how }: StringFields<'node' | 'name' | 'how'>) =>
    `node ${node} ${how}, but its first start succeeded all the same`,
  'call-probed': ({ node, how }: StringFields<'node' | 'name' | 'how'>) =>
    `node ${node} ${how}, but most programs can do without it`,
  'datagram-dropped': ({ node, how }: StringFields<'node' | 'name' | 'how'>) => `node ${node} ${how}`,
  'failed-after-refusal': ({
    flags,
    calls,
    comparison,
    failure,
  }: StringFields<'name' | 'flags' | 'calls' | 'comparison' | 'failure'>) =>
    `the simulator may be at fault, so try ${flags}: ${calls}. ${comparison} The failure: ${failure}`,
  'file-outlasts-trial': ({ node, file }: StringFields<'node' | 'file'>) =>
    `node ${node} wrote to ${file}, which outlasts a trial and may change the next one; keep its data in its "directory"`,
  'program-ran-away': aboutNode(({ how }: StringFields<'name' | 'how'>) => `${how}, and was stopped`),
  'program-unrepeatable': (data: StringFields<'difference'> & Partial<StringFields<'suspect' | 'cause'>>) =>
    `the program ran differently with the same seed (${data.difference}): ${data.suspect ? `${data.suspect}. Or ` : ''}` +
    (data.cause ??
      "it reads something that the simulator does not control, such as /proc, a file's time, or a file outside its directory"),
  'worlds-disagree': ({ failure, advice = TRY_PROCESSES }: StringFields<'name' | 'failure'> & Advice) =>
    'the worlds disagree, so the simulator may be at fault: without faults, every simulated seed that was tried failed, ' +
    `and real processes did not (${failure})${advice}`,
  'raft-unrecognised': ({ name, advice }: StringFields<'name' | 'advice'>) =>
    `no message of a ${name === 'vote' ? 'voter' : name} was recognised, so Raft's rules were not checked; name ${advice}`,
  'variable-lacking': ({ names, advice }: StringFields<'name' | 'names' | 'advice'>) =>
    `the recorded trial may need ${names} in its environment; export the same here; ` +
    `if the failure has nothing to do with it, ${advice}`,
  'raft-state-unusable': ({ node, cause }: StringFields<'node' | 'cause'>) =>
    `the raft_state of ${node} is of no use: ${cause}`,

  // System and workload files
  'function-failed': ({
    name,
    system,
    cause,
    place,
  }: StringFields<'name' | 'system' | 'cause'> & Partial<StringFields<'place'>>) =>
    `${name} of the system "${system}" failed: ${cause}${place === undefined ? '' : ` (see ${place})`}`,
  'heal-failed': ({ name, cause }: StringFields<'name' | 'cause'>) => `heal() of the fault "${name}" failed: ${cause}`,
  'fault-mistaken': ({ name, place, cause }: StringFields<'name' | 'place' | 'cause'>) =>
    `the fault "${name}" has a mistake in ${place}: ${cause}`,
  'error-unhandled': ({ place, what, cause }: StringFields<'place' | 'what' | 'cause'>) =>
    `${place} left ${what} unhandled, so its answers cannot be trusted: ${cause}`,
  'code-looped': ({ place }: StringFields<'place'>) => `code outside the nodes loops forever at ${place}`,
  'code-stuck': ({ place, seconds }: StringFields<'place'> & NumberFields<'seconds'>) =>
    `the code at ${place} loops: it kept the trial's process busy for ${seconds} s without a break (to wait longer, set --recovery-time)`,
  'code-spun': ({ place }: StringFields<'place'>) =>
    `the code of the system file or of its client program ran for seconds without waiting; the last call was to ${place}. If it does not loop, try --world processes`,
  'code-blocked': () =>
    "a synchronous call blocked the trial's process for 5 min; look for one in the system file, or in a native addon of its client",
  'code-exited': ({ code, place }: StringFields<'place'> & NumberFields<'code'>) =>
    `process.exit(${code}) at ${place} ended the trial's process; throw an error instead`,
  'process-crashed': ({ name, words }: StringFields<'name' | 'words'>) =>
    `the process that runs the clients crashed (${name}), most likely in a native addon that the system file loads, or for lack of memory${words === '' ? '' : `: ${words}`}`,
  'client-hung': ({ place, seen }: StringFields<'name' | 'place' | 'node' | 'seen'>) =>
    `client() of ${place} did not return, although ${seen}. If it waits for the store, let it throw after a timeout`,
  'close-hung': ({
    place,
    count,
    seen,
    cause,
  }: StringFields<'name' | 'place' | 'node' | 'seen' | 'cause'> & NumberFields<'count'>) =>
    `close() of ${place} did not close ${count === 1 ? 'a client' : `${count} clients`}, and client() now throws "${cause}", although ${seen}`,
  'ready-mistaken': ({ place, node, seen }: StringFields<'name' | 'place' | 'node' | 'seen'>) =>
    `ready() of ${place} cannot tell whether ${node} came back after its restart: ${seen}`,
  'method-missing': ({ name }: StringFields<'name'>) => `the system's client has no method "${name}"`,
  'cas-not-boolean': ({ answer }: StringFields<'answer'>) =>
    `client.cas answered ${answer}: it must return true, or false if the value did not match`,
  'update-returned-false': ({ name }: StringFields<'name'>) =>
    `client.${name} returned false, but a call that returns counts as done: throw if it failed (NotDone if it surely had no effect), and otherwise return nothing`,
  'redirected-to-get': ({ method, status }: StringFields<'method'> & NumberFields<'status'>) =>
    `a redirect with HTTP ${status} turned a ${method} into a GET, so the write may not have been made: only 307 and ` +
    "308 keep the method. If the redirect itself means success, pass `redirect: 'manual'` to fetch, and return nothing",
  'value-unparsed': ({ call, answer }: StringFields<'call' | 'answer'>) =>
    `${call} returned the text ${answer} for a value that was not written as text: parse it in the client, as with JSON.parse`,
  'answer-not-json': ({ name, answer }: StringFields<'name' | 'answer'>) =>
    `${name} answered ${answer}, which is not a JSON value`,
  'workload-mistaken': ({ name, workload, cause }: StringFields<'name' | 'workload' | 'cause'>) =>
    `${name} of the workload "${workload}" failed: ${cause}`,
  'workload-unsupported': ({ name }: StringFields<'name'>) =>
    `the workload "${name}" uses no operation that the system's client supports`,
  'nothing-listens': ({ addresses }: StringFields<'addresses'>) => `nothing listens at ${addresses}`,

  // Client programs
  'client-not-started': ({ program, cause }: StringFields<'program' | 'cause'>) =>
    `the client program (${program}) did not get as far as its "ready" line: ${cause}`,
  'client-not-ready': ({ program, seconds, output }: StringFields<'program' | 'output'> & NumberFields<'seconds'>) =>
    `the client program (${program}) must first write a line such as {"ready":["read","write"]} and flush it, but did not in ${seconds} s; ${output}`,
  'client-broke-protocol': ({ program, name, line }: StringFields<'program' | 'name' | 'line'>) =>
    `the client program (${program}) wrote ${name}: ${line}`,
  'client-crashed': ({ program, cause }: StringFields<'program' | 'cause'>) =>
    `the client program (${program}) keeps exiting (${cause}); it must catch errors, and answer "unknown"`,
  'client-exited': ({ times }: NumberFields<'times'>) =>
    `the client program exited ${times === 1 ? 'once' : `${times} times`}, and was restarted (\`ordeal logs\` has its output); it must catch errors, and answer "unknown"`,
  'client-silent': ({ program }: StringFields<'program'>) =>
    `the client program (${program}) left requests unanswered after the faults were healed, although the nodes are up. If it waits for the store, let it answer "unknown" after a few seconds`,

  // Ordeal's own parts
  'network-ended': ({ name, cause }: StringFields<'name' | 'cause'>) => `the network process ended (${name}): ${cause}`,
  'disk-failed': ({ node, cause }: StringFields<'node' | 'cause'>) => `Ordeal's disk for ${node} failed: ${cause}`,
  'record-unwritten': ({ cause }: StringFields<'cause'>) => `the record could not be written: ${cause}`,

  // The phases of a trial
  'never-served': () => 'the system never served: not every client could connect within 20 s',
  'start-too-harsh': () => 'simulated faults kept some clients from connecting within 20 s; without them all connected',
  'preflight-failed': ({ call, node, got }: StringFields<'name' | 'call' | 'node' | 'got'>) =>
    `without any fault, ${call} through ${node} ${got}`,
  'contradiction-untrusted': () =>
    'the recorded answers also contradict each other, but the test itself may have caused that: run it again',
  interrupted: () => 'the trial was interrupted before its end',
  'outage-unconfirmed': ({ seconds }: NumberFields<'seconds'>) =>
    `the clients' calls failed for over ${seconds} s while the store had to serve. Calls with a longer timeout and a new key ` +
    'then succeeded. If the store may be that slow, raise --recovery-time',
  'change-never-served': ({ name }: StringFields<'name'>) =>
    `before any fault, no ${name} succeeded within the recovery time`,
  'majority-unproved': ({ failure }: StringFields<'failure'>) =>
    `${failure}. They should have been a healthy majority, but a hook of the running cluster may have hit them too: try it by hand`,
  'commit-suspect': ({ clue }: StringFields<'clue'>) =>
    `a leader broke Raft's rules for commits, unseen by clients: ${clue}. ` +
    'With --set raft=true that is a violation; if the node is no Raft, use --set raft=false',
  'ended-early': () => 'the trial was ended before its time',
  'recovery-refused': ({ failure }: StringFields<'name' | 'failure'>) =>
    `after the faults, ${failure}, so recovery is not proved; if that refusal is correct, let the client return false instead`,
  'client-threw': ({ failure, place }: StringFields<'name' | 'failure' | 'place'>) =>
    `${failure}, which is an error in the client's code (see ${place}). If the store answered with an error, throw that as an Error`,
  'renewal-unanswered': () =>
    'without any fault, a second acquire by the owner of a lease got no answer, although the store refuses others. ' +
    'Let it renew the lease or return false',
  'crashed-while-closing': ({ node, how }: StringFields<'node' | 'how'>) =>
    `${node} ${how}, although no client saw any harm. If that is acceptable, set unsupportedFaults: { "clean-stop": "your reason" }`,
  'hung-while-closing': ({ node, how }: StringFields<'node' | 'how'>) =>
    `${node} stopped serving, but ${how}. It may hang while it closes. ` +
    'If that is acceptable, set unsupportedFaults: { "clean-stop": "your reason" }',
  'change-unfinished': ({ problem, failure }: StringFields<'problem' | 'failure'>) =>
    `after the faults, ${failure}. But ${problem}, so check "admin" and how a member starts when it joins`,
  'nodes-outside': ({ nodes, named }: StringFields<'nodes' | 'named'>) =>
    `${nodes} served nothing and may be outside the cluster, because the system names only ${named}: use {peers} or "lists"`,
  'healing-unproved': ({ name, subject, failure }: StringFields<'name' | 'subject' | 'failure'>) =>
    `after the faults, ${failure}. No ${subject} was seen to come back, so try ${name} by hand: if it works, the store does not recover`,
  'damage-stopped-service': ({ damage, failure }: StringFields<'damage' | 'failure'>) =>
    `"flip" damaged ${damage}, and nothing shows that the other nodes can serve without it: ${failure}`,
  'final-read-failed': ({ failure }: StringFields<'failure'>) =>
    `convergence needs a final read of every node, but ${failure}`,
  'bulk-unchecked': ({ unchecked, written }: { readonly unchecked: number; readonly written: number }) =>
    `${unchecked} of the ${written} bulk keys could not be read in time, so they may be lost`,

  // Too little was tested
  'no-operations': () => 'no operation was recorded',
  'few-succeeded': ({ ok, operations, needed }: NumberFields<'ok' | 'operations'> & StringFields<'needed'>) =>
    ok === operations
      ? `only ${ok} ${ok === 1 ? 'operation' : 'operations'} ran (at least ${needed} must succeed)`
      : `only ${ok} of ${operations} operations succeeded (at least ${needed} are needed)`,
  'few-overlapped': ({ pairs, needed }: NumberFields<'pairs' | 'needed'>) =>
    pairs === 0
      ? `no two operations on one key overlapped (at least ${needed} pairs are needed)`
      : `only ${pairs} ${pairs === 1 ? 'pair' : 'pairs'} of operations on one key overlapped (at least ${needed} are needed)`,
  'nodes-silent': ({ nodes }: StringFields<'nodes'>) => `${nodes} never answered a client`,
  'few-nodes-served': ({ serving, nodes }: NumberFields<'serving' | 'nodes'>) =>
    `only ${serving} of ${nodes} nodes served clients`,
  'kind-never-succeeded': ({ name, count, cause }: StringFields<'name' | 'cause'> & NumberFields<'count'>) =>
    `none of ${count} operations "${name}" succeeded${cause === '' ? '' : `; their error: ${cause}`}`,
  'expected-before-faults': () =>
    'the trials ended in an expected failure before any fault took effect: fix it, or avoid it with other options',
  'night-without-faults': () =>
    'none of the configured faults took effect within the budget: raise it, or give the trials without faults less of it',
  'fault-never-happened': ({ name }: StringFields<'name'>) => `the fault ${name} was asked for, but never happened`,
  'fault-without-effect': ({ name, times, why }: StringFields<'name' | 'why'> & NumberFields<'times'>) =>
    `the fault ${name} happened ${times === 1 ? 'once, but showed no effect' : `${times} times, but none of them showed any effect`}${why}`,
  'operation-skipped': ({ name }: StringFields<'name'>) =>
    `the client has no method for the workload's "${name}", and no other operation returned a value`,
  'history-empty': () => 'the history has no operation',
  'none-succeeded': ({ count }: NumberFields<'count'>) => `none of the ${count} operations succeeded`,
  'none-returned': ({ count }: NumberFields<'count'>) =>
    `none of the ${count} operations that succeeded returned a value: no answer could have been wrong`,
  'model-rejects-nothing': ({ name }: { readonly name: string }) =>
    `step of the model accepts every answer that was tried, also for ${name}: no answer could have been wrong`,
  'nothing-written': () => 'nothing was ever written, and nothing was found: no answer was put to the test',
  'script-unanswered': () => 'no call of the script succeeded; note that its times are in nanoseconds',
  'hold-time-unstated': () =>
    'two holders at once would not have been noticed: state how long a hold lasts, with holdMs in the system or --hold-time',
  'model-untested': ({ why }: StringFields<'name' | 'why'>) => why,

  // The checker
  'answer-malformed': ({ first, count }: StringFields<'name' | 'first'> & NumberFields<'count'>) =>
    count === 1 ? first : `${first} (${count} answers had the wrong form)`,
  'search-undecided': ({ part, why }: StringFields<'part' | 'why'>) => `${part} is undecided: ${why}`,
  'keys-undecided': ({ count }: NumberFields<'count'>) =>
    `${count} other ${count === 1 ? 'key' : 'keys'} stayed undecided, because the search ends soon after the first violation`,
  'levels-undecided': ({ why }: StringFields<'why'>) => why,
  'nodes-unread': ({ nodes }: StringFields<'nodes'>) =>
    `${nodes === '' ? 'no node was read after the last change' : `there is no final read of ${nodes}`}: convergence could not be checked`,
  'queue-undrained': ({ what }: StringFields<'what'>) =>
    `${what}, but the queue was never drained: after the last enqueue, dequeue until it is empty`,
  'jobs-unread': () => 'no read succeeded after the last job was submitted, so it is not known which jobs were done',
  'jobs-still-running': ({ count }: NumberFields<'count'>) =>
    `${count} ${count === 1 ? 'job was' : 'jobs were'} not done yet, but the workers were still catching up: lower --rate, or raise --recovery-time`,
  'not-judged': ({ part, name, count, example }: { part: string; name: string; count: number; example: string }) =>
    `not judged: ${count === 1 ? `one ${part} of ${name},` : `${count} ${part}s of ${name}, such as`} ${example}`,
  'partly-judged': ({ what }: { what: string }) => `not judged: ${what}`,
  'refusal-assumed': (data: { name: string; answer: string; isTakenAsFailed: boolean; remedy: string }) =>
    data.isTakenAsFailed
      ? `${data.name} answered ${data.answer}, which was taken as a refusal; if such a call may have had an effect, ${data.remedy}`
      : `${data.name} answered ${data.answer}, which was not taken as a failure; if such a call failed and had no effect, ${data.remedy}`,
  'answers-assumed': ({ name, meaning }: { name: string; meaning: string }) =>
    `this assumes that ${name} returns ${meaning}; if that is wrong, leave its answers out of the history`,
  'keys-judged-alone': () =>
    'each key was judged alone; to require one order of the operations on all keys, expect sequential-across-keys',
  'totals-unjudged': () =>
    'the numbers that increments return do not look like totals, and were not judged; those of add-and-get always are',
  'holds-unjudged': ({ count, grants }: { count: number; grants: number }) =>
    `exclusion was not judged for ${count} of ${grants} grants: the hold may have expired or been released ` +
    'before its grant arrived, as after a release that timed out',
  'release-assumed': () =>
    "two holds overlap unless an owner's refused release ended the first; that was assumed, because a release may " +
    'work in part, or be retried. If yours does neither, the store lost the lease early',
  'totals-assumed': ({ totals }: { totals: string }) =>
    `what increments return was taken for the ${totals === 'previous' ? 'previous total, and their amount was added' : 'new total'}; ` +
    'if it is something else, leave it out',
  'expiry-unstated': () =>
    'the answers are wrong for a lock that never expires, but a lease could give them. For a lease, state how long a ' +
    'hold lasts, with holdMs in the system or --hold-time. For a lock, state holdMs: 0 or use --workload lock',
  'cut-short': () => 'something is missing, but may only be late: the history ends before its final reads were over',
  'rejection-unconfirmed': ({ part }: StringFields<'part'>) =>
    `${part} was rejected, but no independent method confirmed it in time`,
  'order-invalid': ({ part, why }: StringFields<'part' | 'why'>) =>
    `the order found for ${part} does not replay: ${why}`,
  'searches-disagree': ({ part, replay }: StringFields<'part' | 'replay'>) =>
    `one search rejected ${part}, and another found an order, ${replay}: a defect of the checker`,

  // Series of trials
  'extra-run-failed': ({ failure }: StringFields<'failure'>) =>
    `the store failed in a trial that Ordeal added, such as a first test without faults or a replay: ${failure}`,
  /** `name` is "crash" if a node had ended by itself. */
  'machine-overloaded': ({ why }: StringFields<'why'> & { readonly name?: string }) => why,
  'aid-alone-fails': () => "the bug's aid alone fails in the same way",
  'clients-unchecked': ({ failure }: StringFields<'failure'>) =>
    `the hunt ended before it had checked whether this failure comes only from the crash of the clients; hunt longer. ${failure}`,
  'trial-overdue': () =>
    'the trial was overdue when the budget ended, so the store may be hanging; hunt this seed with a longer --budget',
  'failure-unidentified': () =>
    'the trial failed, but was stopped before its failure had an id; hunt this seed with a longer --budget',
  'clients-crashed': () =>
    'the clients crashed with the nodes, so the system file lost its variables; check that it needs none, such as a counter',
  'never-tested': ({ name }: StringFields<'name'>) => `${name} took effect in no trial that passed`,
  'canary-missed': ({ name, cause }: StringFields<'name' | 'cause'>) => `the canary ${name} was not caught by ${cause}`,
  'corpus-regressed': ({ name, problem }: StringFields<'name' | 'problem'>) =>
    problem.startsWith(`${name} `) ? `the regression ${problem}` : `the regression ${name}: ${problem}`,
  'item-hung': ({ why }: StringFields<'why'>) => `it was killed because it kept running after ${why}`,
  'item-exited': ({ name, cause }: StringFields<'name' | 'cause'>) =>
    `its process ended (${name})${cause === '' ? ', and said nothing' : `: ${cause}`}`,
} satisfies { readonly [code: string]: (data: never) => string };

export type ReasonCode = keyof typeof SENTENCES;
