import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookKeeper.DigestType;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.meta.zk.ZKMetadataDriverBase;
import org.apache.bookkeeper.replication.AutoRecoveryMain;
import org.apache.bookkeeper.server.EmbeddedServer;
import org.apache.bookkeeper.server.conf.BookieConfiguration;
import org.apache.zookeeper.ZooKeeper;

/**
 * Two bookies, whose recovery daemons elect an auditor. Each record is a ledger on both bookies, so every write
 * changes metadata. The ZooKeeper settings come from bk_server.conf and jvm.options.
 */
public final class Main implements Application {
  private static final int BOOKIES = 2;
  private static final byte[] PASSWORD = {};

  private final ServerConfiguration recipe = new ServerConfiguration();
  private final ExecutorService readers = Executors.newFixedThreadPool(16);
  private final String root;
  private final String election;
  private final BookKeeper client;
  private final BookKeeperAdmin admin;
  private final ZooKeeper zk;
  private final AutoRecoveryMain holder;
  private final AutoRecoveryMain contender;

  private Main(URL settings) throws Exception {
    recipe.loadConf(settings);
    root = ZKMetadataDriverBase.resolveZkLedgersRootPath(recipe);
    election = root + "/underreplication/auditorelection";
    if (!BookKeeperAdmin.initNewCluster(recipe)) {
      throw new IllegalStateException("initnewcluster failed for " + root);
    }
    client = new BookKeeper(new ClientConfiguration(recipe));
    admin = new BookKeeperAdmin(client);
    zk = ((ZKMetadataDriverBase) client.getMetadataClientDriver()).getZk();
    holder = startBookie("holder", 3181);
    Driver.await("an auditor is elected", () -> holder.getAuditor() != null);
    contender = startBookie("contender", 3182);
    Driver.await("both bookies are candidates", () -> owners(election).size() == BOOKIES);
  }

  public static void main(String[] args) throws Exception {
    Driver.exitOnFailure();
    Main bookKeeper = new Main(Path.of("bk_server.conf").toUri().toURL());
    new Driver(bookKeeper).serve("/resign", bookKeeper::resign).run();
  }

  /** Starts a small bookie, and returns its recovery daemon. */
  private AutoRecoveryMain startBookie(String name, int port) throws Exception {
    ServerConfiguration config = new ServerConfiguration(recipe);
    config.setBookieId(name).setAdvertisedAddress("127.0.0.1").setAllowLoopback(true).setBookiePort(port);
    config.setJournalDirName(name + "/journal").setLedgerDirNames(new String[] {name + "/ledgers"});
    EmbeddedServer.builder(new BookieConfiguration(config)).build().getLifecycleComponentStack().start();
    AutoRecoveryMain recovery = new AutoRecoveryMain(config);
    recovery.start();
    return recovery;
  }

  private boolean resign() {
    holder.shutdown();
    return true;
  }

  /** Returns the sessions that own the ephemeral children of a znode. */
  private List<Long> owners(String parent) throws Exception {
    List<Long> sessions = new ArrayList<>();
    for (String child : zk.getChildren(parent, false)) {
      sessions.add(zk.exists(parent + "/" + child, false).getEphemeralOwner());
    }
    return sessions.stream().filter(session -> session != 0).sorted().toList();
  }

  @Override
  public State state() throws Exception {
    List<Long> sessions = new ArrayList<>(owners(root + "/available"));
    sessions.addAll(owners(election));
    sessions.add(zk.getSessionId());
    String auditor = contender.getAuditor() != null ? "contender" : "holder";
    // The winner of each election writes to this znode.
    long zxid = zk.exists(election, false).getMzxid();
    return new State(recipe.getMetadataServiceUri(), sessions, auditor + " acquired the auditor role at zxid " + zxid);
  }

  @Override
  public void write(int record) throws Exception {
    LedgerHandle ledger = client.createLedger(BOOKIES, BOOKIES, DigestType.CRC32, PASSWORD);
    ledger.addEntry(ByteBuffer.allocate(Integer.BYTES).putInt(record).array());
    ledger.close();
  }

  @Override
  public Set<Integer> read() throws Exception {
    List<Future<Optional<Integer>>> reads = new ArrayList<>();
    for (long id : admin.listLedgers()) {
      reads.add(readers.submit(() -> readLedger(id)));
    }
    Set<Integer> stored = new HashSet<>();
    for (Future<Optional<Integer>> read : reads) {
      read.get().ifPresent(stored::add);
    }
    return stored;
  }

  /** Returns the record of a ledger, unless its write is incomplete. */
  private Optional<Integer> readLedger(long id) throws Exception {
    LedgerHandle ledger = client.openLedgerNoRecovery(id, DigestType.CRC32, PASSWORD);
    try {
      if (!ledger.isClosed() || ledger.getLength() == 0) {
        return Optional.empty();
      }
      return Optional.of(ByteBuffer.wrap(ledger.readLastEntry().getEntry()).getInt());
    } finally {
      ledger.close();
    }
  }
}
