import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A broadcast node on thread pools. It repeats each value to each peer until that peer acknowledges it.
 * Gossip carries the time and a random id, so that the output depends on the clock and on randomness.
 */
public class Gossip {
    private static final Pattern WORD = Pattern.compile("[\\w-]+");

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Random random = new Random();
    private final Set<String> values = new LinkedHashSet<>();
    /** The values that each peer is known to have. */
    private final Map<String, Set<String>> acknowledged = new HashMap<>();
    private String id;

    public static void main(String[] args) {
        Gossip node = new Gossip();
        ExecutorService workers = Executors.newFixedThreadPool(4);
        new BufferedReader(new InputStreamReader(System.in)).lines()
            .forEach(line -> workers.execute(() -> node.handle(line)));
        workers.shutdown();
        node.timer.shutdownNow();
    }

    private synchronized void handle(String line) {
        String src = field(line, "src").get(0);
        String type = field(line, "type").get(0);
        switch (type) {
            case "init" -> {
                id = field(line, "node_id").get(0);
                for (String node : field(line, "node_ids")) {
                    if (!node.equals(id)) acknowledged.put(node, new HashSet<>());
                }
                scheduleGossip();
            }
            case "broadcast" -> values.addAll(field(line, "message"));
            case "gossip", "gossip_ok" -> {
                List<String> messages = field(line, "messages");
                values.addAll(messages);
                acknowledged.get(src).addAll(messages);
                if (type.equals("gossip")) send(src, "gossip_ok", messagesField(messages));
                return;
            }
        }
        String result = type.equals("read") ? "," + messagesField(values) : "";
        send(src, type + "_ok", "\"in_reply_to\":" + field(line, "msg_id").get(0) + result);
    }

    private synchronized void gossip() {
        List<String> peers = new ArrayList<>(acknowledged.keySet());
        Collections.shuffle(peers, random);
        for (String peer : peers) {
            List<String> missing = values.stream().filter(value -> !acknowledged.get(peer).contains(value)).toList();
            if (missing.isEmpty()) continue;
            send(peer, "gossip", messagesField(missing) + ",\"sent_at\":" + System.currentTimeMillis()
                + ",\"id\":\"" + UUID.randomUUID() + "\"");
        }
        scheduleGossip();
    }

    private void scheduleGossip() {
        timer.schedule(this::gossip, 50 + random.nextInt(100), TimeUnit.MILLISECONDS);
    }

    private void send(String dest, String type, String fields) {
        System.out.println(
            "{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s\",%s}}".formatted(id, dest, type, fields));
    }

    private static String messagesField(Collection<String> messages) {
        return "\"messages\":[" + String.join(",", messages) + "]";
    }

    /** The names or integers in a field, whether it is one value or a flat array. Java has no JSON parser. */
    private static List<String> field(String line, String name) {
        var match = Pattern.compile("\"" + name + "\":\\s*(\\[[^\\]]*|[^,}]*)").matcher(line);
        if (!match.find()) throw new IllegalArgumentException("no field " + name + " in " + line);
        return WORD.matcher(match.group(1)).results().map(MatchResult::group).toList();
    }
}
