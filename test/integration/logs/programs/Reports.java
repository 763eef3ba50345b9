import java.util.logging.*;

public class Reports {
    static void fail() {
        throw new IllegalStateException("no entry");
    }

    public static void main(String[] args) {
        try {
            if (args[0].equals("thread")) new Thread(Reports::fail, "applier").start();
            if (args[0].equals("memory")) System.out.println(new long[1 << 28].length);
            if (args[0].equals("handled")) fail();
        } catch (Throwable error) {
            Logger.getGlobal().log(Level.SEVERE, "request failed", error);
        }
    }
}
