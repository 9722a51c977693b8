import java.io.*;
import java.net.*;
import java.net.http.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/** A client for Ordeal. Each line of input is a request; each gets one line in reply, in any order. */
public class Client {
  static final HttpClient STORE = HttpClient.newBuilder()
      .version(HttpClient.Version.HTTP_1_1).followRedirects(HttpClient.Redirect.NORMAL).build();

  /** Arguments and the result are JSON. A key that was never written must be read as null. */
  static HttpResponse<String> perform(String url, String f, List<String> args) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url + "/" + Json.text(args.get(0)))).timeout(Duration.ofSeconds(2));
    String change = switch (f) {
      case "write" -> "{\"value\":%s}".formatted(args.get(1));
      case "cas" -> "{\"expected\":%s,\"value\":%s}".formatted(args.get(1), args.get(2));
      default -> null;
    };
    if (change != null) request.PUT(HttpRequest.BodyPublishers.ofString(change));
    var response = STORE.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) throw new IOException("HTTP " + response.statusCode() + ": " + response.body());
    if (change != null && response.request().method().equals("GET")) throw new IOException("redirected to a GET");
    return response;
  }

  static String outcome(String request) {
    try {
      String url = Json.text(Json.field(request, "url")), f = Json.text(Json.field(request, "f"));
      var response = perform(url, f, Json.parts(Json.field(request, "args")));
      // The URL says who answered, after any redirects.
      return "\"node\":" + Json.quoted(response.uri()) + ",\"ok\":" + response.body().strip();
    } catch (ConnectException error) {
      return "\"fail\":" + Json.quoted(error); // It surely did not happen.
    } catch (Exception error) {
      return "\"unknown\":" + Json.quoted(error); // It may have happened.
    }
  }

  public static void main(String[] arguments) {
    var threads = Executors.newCachedThreadPool();
    System.out.println("{\"ready\":[\"read\",\"write\",\"cas\"]}");
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(request ->
        threads.execute(() -> System.out.println("{\"id\":" + Json.field(request, "id") + "," + outcome(request) + "}")));
    System.exit(0);
  }
}

/** Just enough JSON to run without a library. Use Jackson or Gson in its place, and let it write nulls. */
class Json {
  static final Pattern TOKEN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[^\\s\"\\[\\]{}:,]+|[\\[\\]{}]");

  /** Finds the parts of an object or a list. Each stays JSON text; an object gives names and values in turn. */
  static List<String> parts(String json) {
    var parts = new ArrayList<String>();
    int depth = 0, start = 0;
    for (var token = TOKEN.matcher(json); token.find(); ) {
      if (depth == 1) start = token.start();
      char first = json.charAt(token.start());
      depth += first == '{' || first == '[' ? 1 : first == '}' || first == ']' ? -1 : 0;
      if (depth == 1 && token.start() > 0) parts.add(json.substring(start, token.end()));
    }
    return parts;
  }

  /** The field of an object as JSON text, or null. */
  static String field(String object, String name) {
    var parts = parts(object);
    for (int at = 0; at < parts.size(); at += 2) if (text(parts.get(at)).equals(name)) return parts.get(at + 1);
    return null;
  }

  /** The content of a string that has no escapes. */
  static String text(String json) {
    return json.substring(1, json.length() - 1);
  }

  static String quoted(Object text) {
    return '"' + text.toString().replaceAll("[\"\\\\\\p{Cntrl}]", " ") + '"';
  }
}
