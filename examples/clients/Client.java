import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.net.*;
import java.util.Map;
import java.util.regex.*;

/** A Dissent client: one JSON operation per line on stdin, one outcome per line on stdout. Adapt execute to your service. */
public class Client {
  /** The value is JSON. */
  static String execute(String address, String f, String key, String value) throws IOException {
    URL url = URI.create("http://" + address + "/kv/" + URLEncoder.encode(key, UTF_8).replace("+", "%20")).toURL();
    HttpURLConnection request = (HttpURLConnection) url.openConnection();
    if (!f.equals("read")) {
      byte[] bytes = (f.equals("write") ? value : "").getBytes(UTF_8);
      request.setRequestMethod(Map.of("write", "PUT", "delete", "DELETE").get(f));
      request.setDoOutput(true);
      request.setFixedLengthStreamingMode(bytes.length); // Turns off retries, which could write twice.
      try (OutputStream body = request.getOutputStream()) { body.write(bytes); }
    }
    int status = request.getResponseCode();
    String error = "\"error\":\"status " + status + "\"";
    if (status == 421 || status == 503) return "{\"type\":\"fail\",\"retry\":true," + error + "}"; // Not executed.
    if (status == 404 && !f.equals("write")) return "{\"type\":\"ok\",\"value\":null}";
    if (status / 100 != 2) return "{\"type\":\"info\"," + error + "}"; // It may have taken effect.
    String body = new String(request.getInputStream().readAllBytes(), UTF_8).trim();
    return "{\"type\":\"ok\",\"value\":" + (f.equals("read") ? body : "null") + "}";
  }

  // An exception ends the process: the operation is indeterminate, and Dissent starts another.
  public static void main(String[] args) throws IOException {
    // The fields come in this order. In a project with a JSON library, use that instead.
    Pattern operation = Pattern.compile("\\{\"f\":\"(.*?)\",\"key\":\"(.*?)\"(?:,\"value\":(.*))?}", Pattern.DOTALL);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    PrintStream out = new PrintStream(System.out, true, UTF_8);
    for (String line; (line = in.readLine()) != null; ) {
      Matcher op = operation.matcher(line);
      if (!op.matches()) throw new IOException("unknown operation: " + line);
      out.println(execute(args[0] + ":" + args[1], op.group(1), op.group(2), op.group(3)));
    }
  }
}
