import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.*;
import io.microraft.*;
import io.microraft.exception.*;
import io.microraft.model.message.RaftMessage;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import java.io.*;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;

/**
 * An in-memory key-value store on MicroRaft, with a bug that docs/quick-start.md finds.
 *
 * <p>Arguments: NAME CLIENT_ADDRESS PEER_ADDRESS NAME=ADDRESS...
 */
public class Server implements StateMachine, Transport {
  record Member(String name) implements RaftEndpoint, Serializable {
    public Object getId() { return name; }
  }

  final Map<String, String> values = new HashMap<>();
  final Map<RaftEndpoint, BlockingQueue<RaftMessage>> outboxes = new HashMap<>();
  RaftNode raft;

  /** An operation is a key, followed by a value if it writes. */
  public Object runOperation(long index, Object operation) {
    String[] words = (String[]) operation;
    if (words.length > 1) values.put(words[0], words[1]);
    return values.getOrDefault(words[0], "null");
  }

  public Object getNewTermOperation() { return new String[] {""}; }

  public void takeSnapshot(long index, Consumer<Object> chunks) { chunks.accept(new HashMap<>(values)); }

  public void installSnapshot(long index, List<Object> chunks) {
    values.clear();
    ((Map<?, ?>) chunks.get(0)).forEach((key, value) -> values.put((String) key, (String) value));
  }

  public void send(RaftEndpoint to, RaftMessage message) { outboxes.get(to).offer(message); }

  public boolean isReachable(RaftEndpoint member) { return true; }

  static InetSocketAddress address(String text) {
    String[] parts = text.split(":");
    return new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
  }

  static void sendAll(BlockingQueue<RaftMessage> outbox, InetSocketAddress to) {
    while (true) {
      try (Socket socket = new Socket()) {
        RaftMessage message = outbox.take();
        socket.setTcpNoDelay(true);
        socket.connect(to, 1000);
        var out = new ObjectOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        for (; ; message = outbox.take()) {
          out.writeObject(message);
          out.flush();
        }
      } catch (IOException | InterruptedException lost) {
        outbox.clear();
      }
    }
  }

  void receiveAll(Socket socket) {
    try (var in = new ObjectInputStream(new BufferedInputStream(socket.getInputStream()))) {
      while (true) raft.handle((RaftMessage) in.readObject());
    } catch (IOException | ClassNotFoundException lost) {
      // The peer reconnects.
    }
  }

  void get(HttpExchange exchange) {
    String[] operation = {exchange.getRequestURI().getPath()};
    QueryPolicy policy = QueryPolicy.EVENTUAL_CONSISTENCY;
    raft.<String>query(operation, policy, Optional.empty(), Optional.empty()).whenComplete((done, error) -> {
      if (error == null) respond(exchange, 200, done.getResult());
      else respond(exchange, 503, "cannot read here");
    });
  }

  void put(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestURI().getPath();
    String value = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    raft.<String>replicate(new String[] {key, value}).whenComplete((done, error) -> {
      if (error == null) respond(exchange, 200, done.getResult());
      else respond(exchange, error instanceof CannotReplicateException ? 503 : 504, "failed");
    });
  }

  boolean leads() { return raft.getLocalEndpoint().equals(raft.getTerm().getLeaderEndpoint()); }

  static void respond(HttpExchange exchange, int status, String text) {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    } catch (IOException lost) {
      // The client has timed out.
    }
  }

  public static void main(String[] args) throws IOException {
    Server server = new Server();
    List<RaftEndpoint> members = new ArrayList<>(List.of(new Member(args[0])));
    for (String peer : Arrays.copyOfRange(args, 3, args.length)) {
      String[] parts = peer.split("=");
      BlockingQueue<RaftMessage> outbox = new ArrayBlockingQueue<>(100);
      members.add(new Member(parts[0]));
      server.outboxes.put(new Member(parts[0]), outbox);
      new Thread(() -> sendAll(outbox, address(parts[1]))).start();
    }
    RaftConfig config = RaftConfig.newBuilder()
        .setLeaderHeartbeatPeriodSecs(1).setLeaderHeartbeatTimeoutSecs(2).build();
    server.raft = RaftNode.newBuilder().setGroupId("kv").setConfig(config)
        .setLocalEndpoint(members.get(0)).setInitialGroupMembers(members)
        .setTransport(server).setStateMachine(server).build();
    ServerSocket peers = new ServerSocket();
    peers.bind(address(args[2]));
    server.raft.start();
    HttpServer http = HttpServer.create(address(args[1]), 0);
    http.createContext("/status", exchange -> respond(exchange, 200, "leads " + server.leads()));
    http.createContext("/kv/", exchange -> {
      if (exchange.getRequestMethod().equals("GET")) server.get(exchange);
      else if (server.leads()) server.put(exchange);
      else respond(exchange, 503, "not the leader");
    });
    http.start();
    while (true) {
      Socket socket = peers.accept();
      new Thread(() -> server.receiveAll(socket)).start();
    }
  }
}
