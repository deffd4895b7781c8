package org.apache.zookeeper; // ZooKeeperMain.run is package-private

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** ZooKeeper's shell, with every session to its first server authenticated as the superuser. The shell has no option for digest credentials. */
public final class SuperuserShell extends ZooKeeperMain {
    private static final String PASSWORD = System.getenv("SUPERUSER_PASSWORD");

    /** The only address that is known to protect the password. It is static, because the constructor of the superclass connects. */
    private static String protectedHost;

    private SuperuserShell(String[] args) throws IOException, InterruptedException {
        super(args);
    }

    @Override
    protected void connectToZK(String host) throws IOException, InterruptedException {
        super.connectToZK(host);
        if (protectedHost == null) {
            protectedHost = host;
        }
        if (protectedHost.equals(host)) {
            zk.addAuthInfo("digest", ("super:" + PASSWORD).getBytes(StandardCharsets.UTF_8));
        } else {
            System.err.println("This session is not the superuser's. To be the superuser again, run: connect " + protectedHost);
        }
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
