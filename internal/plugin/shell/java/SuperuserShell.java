package org.apache.zookeeper; // ZooKeeperMain.run is package-private

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** ZooKeeper's shell, with every session authenticated as the superuser. The shell has no option for digest credentials. */
public final class SuperuserShell extends ZooKeeperMain {
    private static final String PASSWORD = System.getenv("SUPERUSER_PASSWORD");

    private SuperuserShell(String[] args) throws IOException, InterruptedException {
        super(args);
    }

    @Override
    protected void connectToZK(String host) throws IOException, InterruptedException {
        super.connectToZK(host);
        zk.addAuthInfo("digest", ("super:" + PASSWORD).getBytes(StandardCharsets.UTF_8));
    }

    /** This class is named in the JVM flags of zkCli.sh, so the shell's arguments follow the script's own main class. */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (PASSWORD == null) {
            System.err.println("The superuser Secret or its key \"password\" is missing; see kubectl zk why");
            System.exit(2);
        }
        int first = Arrays.asList(args).indexOf(ZooKeeperMain.class.getName()) + 1;
        new SuperuserShell(Arrays.copyOfRange(args, first, args.length)).run();
    }
}
