import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * A group of plain ZooKeeper clients for each connect string in the arguments. Each client adds up the time for which
 * it is disconnected. The first one writes a znode for each record.
 */
public final class Main implements Application {
  private static final int CLIENTS_PER_GROUP = 20;
  /** Kafka's default. */
  private static final int SESSION_TIMEOUT_MILLIS = 18_000;
  private static final String RECORDS = "/records";

  record Reading(long disconnectedMillis, boolean connected, boolean expired) {}

  private static final class Client {
    private final ZooKeeper session;
    private boolean connected;
    private boolean expired;
    private Long disconnectedAt;
    private Duration disconnected = Duration.ZERO;

    Client(String connectString) throws IOException {
      session = new ZooKeeper(connectString, SESSION_TIMEOUT_MILLIS, this::process);
    }

    private synchronized void process(WatchedEvent event) {
      switch (event.getState()) {
        case Disconnected -> {
          if (connected) {
            disconnectedAt = System.nanoTime();
          }
          connected = false;
        }
        case SyncConnected -> {
          connected = true;
          endDisconnection();
        }
        case Expired -> {
          connected = false;
          expired = true;
          endDisconnection();
        }
        default -> {}
      }
    }

    private void endDisconnection() {
      if (disconnectedAt != null) {
        disconnected = disconnected.plusNanos(System.nanoTime() - disconnectedAt);
        disconnectedAt = null;
      }
    }

    synchronized Reading reading() {
      return new Reading(disconnected.toMillis(), connected, expired);
    }
  }

  private final String connectString;
  private final List<List<Client>> groups = new ArrayList<>();
  private final ZooKeeper writer;

  private Main(String[] connectStrings) throws Exception {
    connectString = connectStrings[0];
    for (String servers : connectStrings) {
      List<Client> group = new ArrayList<>();
      while (group.size() < CLIENTS_PER_GROUP) {
        group.add(new Client(servers));
      }
      groups.add(group);
    }
    Driver.await("all clients are connected", () -> readings().stream().flatMap(List::stream).allMatch(Reading::connected));
    writer = groups.get(0).get(0).session;
    create(RECORDS);
  }

  public static void main(String[] args) throws Exception {
    Driver.exitOnFailure();
    Main clients = new Main(args);
    new Driver(clients).serve("/readings", clients::readings).run();
  }

  private List<List<Reading>> readings() {
    return groups.stream().map(group -> group.stream().map(Client::reading).toList()).toList();
  }

  private void create(String path) throws Exception {
    writer.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
  }

  /** Covers the group of the writer. The clients have no leader. */
  @Override
  public State state() throws Exception {
    List<Long> sessions = new ArrayList<>();
    for (Client client : groups.get(0)) {
      client.session.exists(RECORDS, false);
      sessions.add(client.session.getSessionId());
    }
    return new State(connectString, sessions, "");
  }

  @Override
  public void write(int record) throws Exception {
    create(RECORDS + "/" + record);
  }

  @Override
  public Set<Integer> read() throws Exception {
    return writer.getChildren(RECORDS, false).stream().map(Integer::valueOf).collect(Collectors.toSet());
  }
}
