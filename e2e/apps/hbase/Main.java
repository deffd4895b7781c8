import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Admin;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;
import org.apache.hadoop.hbase.master.HMaster;
import org.apache.hadoop.hbase.regionserver.HRegionServer;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hbase.zookeeper.RecoverableZooKeeper;
import org.apache.hadoop.hbase.zookeeper.ZKDump;
import org.apache.hadoop.hbase.zookeeper.ZKWatcher;

/**
 * An active HBase master, a backup master and a region server on the local file system. Each record is a row.
 * The ZooKeeper settings come from hbase-site.xml.
 */
public final class Main implements Application {
  private static final TableName RECORDS = TableName.valueOf("records");
  private static final byte[] FAMILY = Bytes.toBytes("f");

  private final HMaster holder;
  private final HMaster contender;
  private final HRegionServer regionServer;
  private final Connection client;

  private Main() throws Exception {
    holder = new HMaster(configuration());
    holder.start();
    regionServer = new HRegionServer(configuration());
    regionServer.start();
    Driver.await("the master is initialized", holder::isInitialized);
    contender = new HMaster(configuration());
    contender.start();
    Driver.await("the backup master is registered", () -> !holder.getBackupMasters().isEmpty());
    client = ConnectionFactory.createConnection(configuration());
    try (Admin admin = client.getAdmin()) {
      admin.createTable(TableDescriptorBuilder.newBuilder(RECORDS).setColumnFamily(ColumnFamilyDescriptorBuilder.of(FAMILY)).build());
    }
  }

  public static void main(String[] args) throws Exception {
    Driver.exitOnFailure();
    Main hbase = new Main();
    ZKWatcher watcher = hbase.regionServer.getZooKeeper();
    new Driver(hbase)
        .serve("/resign", hbase::resign)
        .serve("/session-timeout", () -> watcher.getRecoverableZooKeeper().getZooKeeper().getSessionTimeout())
        .serve("/zookeeper-dump", () -> ZKDump.dump(watcher))
        .run();
  }

  /** Adds what three small servers in one JVM need, and no ZooKeeper setting. */
  private static Configuration configuration() {
    Configuration config = HBaseConfiguration.create();
    config.setBoolean("hbase.cluster.distributed", true);
    config.set("hbase.rootdir", Path.of("data").toUri().toString());
    config.set("hbase.tmp.dir", Path.of("tmp").toAbsolutePath().toString());
    // The default local file system does not flush the write-ahead log, which the backup master replays.
    config.set("fs.file.impl", "org.apache.hadoop.fs.RawLocalFileSystem");
    config.set("hbase.wal.provider", "filesystem");
    config.set("hbase.master.hostname", "localhost");
    config.set("hbase.unsafe.regionserver.hostname", "localhost");
    for (String role : List.of("master", "regionserver")) {
      config.set("hbase." + role + ".ipc.address", "127.0.0.1");
      config.setInt("hbase." + role + ".port", 0);
      config.setInt("hbase." + role + ".info.port", -1);
    }
    config.setInt("hbase.regionserver.handler.count", 4);
    config.setBoolean("hbase.hregion.memstore.mslab.enabled", false);
    return config;
  }

  private boolean resign() throws IOException {
    holder.stopMaster();
    return true;
  }

  @Override
  public State state() throws Exception {
    ZKWatcher watcher = regionServer.getZooKeeper();
    String lock = watcher.getZNodePaths().masterAddressZNode;
    List<Long> sessions = new ArrayList<>();
    for (HRegionServer server : List.of(holder, contender, regionServer)) {
      if (!server.isStopped()) {
        RecoverableZooKeeper zk = server.getZooKeeper().getRecoverableZooKeeper();
        zk.exists(lock, false);
        sessions.add(zk.getSessionId());
      }
    }
    // A backup master is initialized only after it has taken over.
    String master = contender.isInitialized() ? "contender" : "holder";
    long zxid = watcher.getRecoverableZooKeeper().exists(lock, false).getCzxid();
    return new State(watcher.getQuorum(), sessions, master + " acquired " + lock + " at zxid " + zxid);
  }

  @Override
  public void write(int record) throws IOException {
    byte[] row = Bytes.toBytes(record);
    try (Table table = client.getTable(RECORDS)) {
      table.put(new Put(row).addColumn(FAMILY, null, row));
    }
  }

  /** Uses a new client, which must find the table through ZooKeeper. */
  @Override
  public Set<Integer> read() throws IOException {
    Set<Integer> stored = new HashSet<>();
    try (Connection reader = ConnectionFactory.createConnection(configuration());
        Table table = reader.getTable(RECORDS);
        ResultScanner rows = table.getScanner(FAMILY)) {
      rows.forEach(row -> stored.add(Bytes.toInt(row.value())));
    }
    return stored;
  }
}
