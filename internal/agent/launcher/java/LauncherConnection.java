package org.apache.zookeeper.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;

/** Opens package-private members to the launcher, which is why this class is in ZooKeeper's package. */
public class LauncherConnection extends NIOServerCnxn {
    private final NIOServerCnxnFactory.SelectorThread selector;
    private final SelectionKey key;

    protected LauncherConnection(ZooKeeperServer server, SocketChannel socket, SelectionKey key, NIOServerCnxnFactory factory,
            NIOServerCnxnFactory.SelectorThread selector) throws IOException {
        super(server, socket, key, factory, selector);
        this.selector = selector;
        this.key = key;
    }

    public static ZooKeeperServer serverOf(ServerCnxn connection) {
        return connection.zkServer;
    }

    public static boolean isCloseRequest(ByteBuffer buffer) {
        return buffer == ServerCnxnFactory.closeConn;
    }

    /** Renews the connection's session, as each of its requests does. */
    public static void touch(ServerCnxn connection) {
        connection.zkServer.sessionTracker.touchSession(connection.getSessionId(), connection.getSessionTimeout());
    }

    @Override
    protected void doIO(SelectionKey selected) throws InterruptedException {
        super.doIO(selected);
    }

    /** While a thread does I/O for the connection, ZooKeeper updates its interest afterwards. */
    protected static void updateInterest(LauncherConnection connection) {
        if (connection.isSelectable()) {
            connection.selector.addInterestOpsUpdateRequest(connection.key);
        }
    }
}
