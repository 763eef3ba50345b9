// The timed waits of the JVM; see timers.test.ts for the protocol.

import java.nio.channels.Selector;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;

public class Timers {
  static void repeat(String kind, long span) {
    try (var selector = Selector.open()) {
      while (true) {
        long from = System.nanoTime();
        if (kind.equals("sleep")) Thread.sleep(span);
        else if (kind.equals("queue")) new SynchronousQueue<>().poll(span, TimeUnit.MILLISECONDS);
        else selector.select(span);
        System.out.println(kind + " " + (System.nanoTime() - from) / 1000000);
      }
    } catch (Exception error) {
      throw new RuntimeException(error);
    }
  }

  public static void main(String[] args) {
    for (int i = 1; i < args.length; i++) {
      String kind = args[i];
      new Thread(() -> repeat(kind, Long.parseLong(args[0]))).start();
    }
    System.out.println("ready");
  }
}
