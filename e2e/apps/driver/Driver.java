import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes records to an application, and answers the requests of the specs (e2e/application.go) in JSON. */
final class Driver {
  private static final int PORT = 8000;
  private static final long WRITE_INTERVAL_MILLIS = 500;
  private static final long POLL_INTERVAL_MILLIS = 100;

  record Progress(int acknowledged, int failed, int last) {}

  record Audit(int checked, List<Integer> missing) {}

  private final Application application;
  private final HttpServer server;
  private final ObjectMapper json = new ObjectMapper();
  private final List<Integer> acknowledged = new CopyOnWriteArrayList<>();
  private final AtomicInteger failed = new AtomicInteger();

  Driver(Application application) throws IOException {
    this.application = application;
    server = HttpServer.create(new InetSocketAddress(System.getenv().getOrDefault("POD_IP", "127.0.0.1"), PORT), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    serve("/state", application::state);
    serve("/progress", this::progress);
    serve("/audit", this::audit);
  }

  /** Makes an exception in the calling thread end the process, which the threads of a server would keep alive. */
  static void exitOnFailure() {
    Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
  }

  /** Waits for a step of the application's startup. The spec has the timeout. */
  static void await(String step, Callable<Boolean> done) throws Exception {
    System.err.println("waiting until " + step);
    while (!done.call()) {
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
  }

  /** Answers a path with the result of an action, or with status 500 and its exception. */
  <T> Driver serve(String path, Callable<T> action) {
    server.createContext(path, exchange -> {
      int status = 200;
      byte[] body;
      try {
        body = json.writeValueAsBytes(action.call());
      } catch (Exception e) {
        e.printStackTrace();
        status = 500;
        body = e.toString().getBytes(StandardCharsets.UTF_8);
      }
      try (exchange) {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
      }
    });
    return this;
  }

  /** Serves and writes until the process ends. */
  void run() throws InterruptedException {
    server.start();
    for (int record = 1; ; record++) {
      try {
        application.write(record);
        acknowledged.add(record);
      } catch (Exception e) {
        failed.incrementAndGet();
        System.err.println("record " + record + " was not acknowledged: " + e);
      }
      Thread.sleep(WRITE_INTERVAL_MILLIS);
    }
  }

  private Progress progress() {
    int count = acknowledged.size();
    return new Progress(count, failed.get(), count == 0 ? 0 : acknowledged.get(count - 1));
  }

  private Audit audit() throws Exception {
    List<Integer> expected = List.copyOf(acknowledged);
    Set<Integer> stored = application.read();
    return new Audit(expected.size(), expected.stream().filter(record -> !stored.contains(record)).toList());
  }
}
