import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.ha.HAServiceProtocol.HAServiceState;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.qjournal.server.JournalNode;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.hdfs.server.namenode.NameNode;
import org.apache.hadoop.hdfs.server.namenode.ha.BootstrapStandby;
import org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider;
import org.apache.hadoop.hdfs.server.namenode.ha.proto.HAZKInfoProtos.ActiveNodeInfo;
import org.apache.hadoop.hdfs.tools.DFSZKFailoverController;
import org.apache.hadoop.metrics2.lib.DefaultMetricsSystem;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Two NameNodes, each with its failover controller (ZKFC), a JournalNode and a DataNode. Each record is a file.
 * The settings for ZooKeeper and automatic failover come from hdfs-site.xml.
 */
public final class Main implements Application {
  private static final String SERVICE = "records";
  private static final String LOCK = "/hadoop-ha/" + SERVICE + "/ActiveStandbyElectorLock";
  private static final String HOLDER = "holder";
  private static final String CONTENDER = "contender";
  private static final List<String> NAMES = List.of(HOLDER, CONTENDER);
  private static final String JOURNAL = "localhost:8485";
  private static final Path RECORDS = new Path("/records");

  private record Candidate(NameNode nameNode, DFSZKFailoverController controller) {
    /** Starts a NameNode and its controller, and waits until the election gives them a role. */
    static Candidate start(String name, HAServiceState role) throws Exception {
      Candidate candidate = new Candidate(new NameNode(configuration(name)), DFSZKFailoverController.create(configuration(name)));
      new Thread(candidate::control, "zkfc-" + name).start();
      Driver.await(name + " is " + role, () -> candidate.controller.getServiceState() == role);
      return candidate;
    }

    /** Runs the controller, which ends only after a fatal error. */
    private void control() {
      Driver.exitOnFailure();
      try {
        requireSuccess("zkfc", controller.run(new String[0]));
      } catch (Exception e) {
        throw new IllegalStateException("a failover controller has stopped", e);
      }
    }

    /** Returns null outside the election. A standby owns no znode, so only its private client shows its session. */
    ZooKeeper session() throws IllegalAccessException {
      Object elector = FieldUtils.readField(controller, "elector", true);
      synchronized (elector) {
        return (ZooKeeper) FieldUtils.readField(elector, "zkClient", true);
      }
    }
  }

  private final Candidate holder;
  private final Candidate contender;
  private final FileSystem client;

  private Main() throws Exception {
    JournalNode journal = new JournalNode();
    journal.setConf(configuration());
    journal.start();
    NameNode.format(configuration(HOLDER));
    requireSuccess("zkfc -formatZK", DFSZKFailoverController.create(configuration(HOLDER)).run(new String[] {"-formatZK", "-nonInteractive"}));
    holder = Candidate.start(HOLDER, HAServiceState.ACTIVE);
    requireSuccess("namenode -bootstrapStandby", BootstrapStandby.run(new String[] {"-nonInteractive"}, configuration(CONTENDER)));
    contender = Candidate.start(CONTENDER, HAServiceState.STANDBY);
    DataNode.createDataNode(new String[0], configuration());
    for (Candidate candidate : List.of(holder, contender)) {
      Driver.await("the DataNode has reported its storage", () -> candidate.nameNode.getNamesystem().getCapacityTotal() > 0);
    }
    client = FileSystem.newInstance(configuration());
  }

  public static void main(String[] args) throws Exception {
    Driver.exitOnFailure();
    // Lets several servers register their metrics in one JVM.
    DefaultMetricsSystem.setMiniClusterMode(true);
    // Each server needs a folder for its web pages on the class path, and the jars have none.
    for (String server : List.of("datanode", "hdfs", "journal", "static")) {
      Files.createDirectories(new File("webapps", server).toPath());
    }
    Main hdfs = new Main();
    new Driver(hdfs).serve("/resign", hdfs::resign).serve("/session-timeout", () -> hdfs.holder.session().getSessionTimeout()).run();
  }

  private static void requireSuccess(String command, int status) throws IOException {
    if (status != 0) {
      throw new IOException(command + " ended with status " + status);
    }
  }

  /** Adds a name service on loopback, and no ZooKeeper setting. */
  private static Configuration configuration() {
    Configuration config = new HdfsConfiguration();
    config.set("fs.defaultFS", "hdfs://" + SERVICE);
    config.set("hadoop.tmp.dir", new File("data").getAbsolutePath());
    config.set("dfs.nameservices", SERVICE);
    config.set("dfs.client.failover.proxy.provider." + SERVICE, ConfiguredFailoverProxyProvider.class.getName());
    config.set("dfs.ha.namenodes." + SERVICE, String.join(",", NAMES));
    for (int i = 0; i < NAMES.size(); i++) {
      String suffix = "." + SERVICE + "." + NAMES.get(i);
      config.set("dfs.namenode.rpc-address" + suffix, "localhost:" + (8020 + i));
      config.set("dfs.namenode.http-address" + suffix, "localhost:" + (9870 + i));
      config.setInt("dfs.ha.zkfc.port" + suffix, 8018 + i);
    }
    config.set("dfs.namenode.shared.edits.dir", "qjournal://" + JOURNAL + "/" + SERVICE);
    // A method is required, although the journal already rejects the writes of a former active NameNode.
    config.set("dfs.ha.fencing.methods", "shell(true)");
    config.set("dfs.journalnode.rpc-address", JOURNAL);
    config.set("dfs.journalnode.http-address", "localhost:8480");
    config.set("dfs.journalnode.edits.dir", new File("journal").getAbsolutePath());
    config.setBoolean("dfs.journalnode.enable.sync", false);
    config.set("dfs.datanode.hostname", "localhost");
    for (String address : List.of("address", "http.address", "ipc.address")) {
      config.set("dfs.datanode." + address, "localhost:0");
    }
    config.setInt("dfs.replication", 1);
    return config;
  }

  private static Configuration configuration(String nameNode) {
    Configuration config = configuration();
    config.set("dfs.ha.namenode.id", nameNode);
    config.set("dfs.namenode.name.dir", new File(nameNode).toURI().toString());
    return config;
  }

  /** Stops only the NameNode. The controllers must notice that, and promote the standby. */
  private boolean resign() {
    holder.nameNode.stop();
    return true;
  }

  @Override
  public State state() throws Exception {
    List<Long> sessions = new ArrayList<>();
    for (Candidate candidate : List.of(holder, contender)) {
      ZooKeeper zk = candidate.session();
      if (zk != null) {
        zk.exists(LOCK, false);
        sessions.add(zk.getSessionId());
      }
    }
    Stat lock = new Stat();
    String name = ActiveNodeInfo.parseFrom(contender.session().getData(LOCK, false, lock)).getNamenodeId();
    NameNode active = (name.equals(HOLDER) ? holder : contender).nameNode;
    if (!active.isActiveState()) {
      throw new IOException(name + " has the lock, but is " + active.getState());
    }
    String leader = name + " acquired the lock at zxid " + lock.getCzxid() + ", and became active at " + active.getLastHATransitionTime();
    return new State(client.getConf().get("ha.zookeeper.quorum"), sessions, leader);
  }

  @Override
  public void write(int record) throws IOException {
    try (FSDataOutputStream file = client.create(new Path(RECORDS, Integer.toString(record)))) {
      file.writeInt(record);
    }
  }

  /** Uses a new client, which must find the active NameNode. */
  @Override
  public Set<Integer> read() throws IOException {
    Set<Integer> stored = new HashSet<>();
    try (FileSystem reader = FileSystem.newInstance(configuration())) {
      for (FileStatus status : reader.listStatus(RECORDS)) {
        // The file of an unfinished write is empty.
        if (status.getLen() > 0) {
          try (FSDataInputStream file = reader.open(status.getPath())) {
            stored.add(file.readInt());
          }
        }
      }
    }
    return stored;
  }
}
