import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.locks.ReentrantLock;

/** Responds to GET, and blocks each PUT on a lock. */
public class Server {
  static final ReentrantLock lock = new ReentrantLock();

  static void put() {
    lock.lock(); // waits
  }

  static void serve(Socket client) {
    try (client) {
      for (byte[] request = new byte[4096]; client.getInputStream().read(request) > 0; ) {
        if (request[0] == 'P') put(); // calls
        client.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nnull".getBytes());
      }
    } catch (IOException closed) {
    }
  }

  public static void main(String[] args) throws IOException {
    var listener = new ServerSocket(Integer.parseInt(args[0]), 64, InetAddress.getLoopbackAddress());
    lock.lock();
    while (true) {
      Socket client = listener.accept();
      new Thread(() -> serve(client)).start();
    }
  }
}
