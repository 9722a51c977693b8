import java.io.*;
import java.net.*;
import java.net.http.*;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/** Registers on etcd's JSON gateway. Every field that it needs has a name of its own, so a pattern finds it. */
public class Client {
  static final HttpClient ETCD = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  static String field(String json, String name) {
    var found = Pattern.compile('"' + name + "\":(?:\\[([^\\]]*)|\"?([^\",}]*))").matcher(json);
    return !found.find() ? null : found.group(1) == null ? found.group(2) : found.group(1);
  }

  static String encoded(String json) {
    return Base64.getEncoder().encodeToString(json.getBytes());
  }

  static String ask(String request, String path, String body) throws Exception {
    var outgoing = HttpRequest.newBuilder(URI.create(field(request, "url") + "/v3/" + path))
        .timeout(Duration.ofSeconds(3)).POST(HttpRequest.BodyPublishers.ofString(body));
    var response = ETCD.send(outgoing.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) throw new IOException(field(response.body(), "message"));
    return response.body();
  }

  static String perform(String request) throws Exception {
    String[] args = field(request, "args").split(",");
    switch (field(request, "f")) {
      case "write":
        ask(request, "kv/put", "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(encoded(args[0]), encoded(args[1])));
        return "null";
      case "read":
        String range = "{\"key\":\"%s\",\"serializable\":%s}".formatted(encoded(args[0]), field(request, "reads").equals("serializable"));
        String value = field(ask(request, "kv/range", range), "value");
        return value == null ? "null" : new String(Base64.getDecoder().decode(value));
      default:
        String node = ask(request, "maintenance/status", "{}");
        String role = field(node, "member_id").equals(field(node, "leader")) ? "leader" : "follower";
        return "{\"role\":\"%s\",\"term\":%s}".formatted(role, field(node, "raftTerm"));
    }
  }

  static String outcome(String request) {
    try {
      return "\"ok\":" + perform(request);
    } catch (Exception error) {
      String outcome = error instanceof ConnectException ? "fail" : "unknown";
      return "\"%s\":\"%s\"".formatted(outcome, error.toString().replaceAll("[^\\w .:]", " "));
    }
  }

  public static void main(String[] arguments) {
    var threads = Executors.newCachedThreadPool();
    System.out.println("{\"ready\":[\"read\",\"write\",\"status\"]}");
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(request ->
        threads.execute(() -> System.out.println("{\"id\":" + field(request, "id") + "," + outcome(request) + "}")));
    System.exit(0);
  }
}
