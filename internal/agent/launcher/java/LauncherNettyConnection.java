package org.apache.zookeeper.server;

import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;

/** Takes the place of ZooKeeper's connection, which has no factory method. Its constructor is package-private. */
public class LauncherNettyConnection extends NettyServerCnxn {
    private static final AttributeKey<NettyServerCnxn> CURRENT = AttributeKey.valueOf("NettyServerCnxn");

    protected LauncherNettyConnection(Channel channel, NettyServerCnxn original, NettyServerCnxnFactory factory) {
        super(channel, original.zkServer, factory);
    }

    /** Returns null if ZooKeeper has closed or refused the channel. */
    public static NettyServerCnxn of(Channel channel) {
        return channel.attr(CURRENT).get();
    }

    /** Must run between the TLS handshake and the first request. It fails if the original was closed. */
    public static boolean install(NettyServerCnxn replacement, NettyServerCnxnFactory factory) {
        Attribute<NettyServerCnxn> current = replacement.getChannel().attr(CURRENT);
        NettyServerCnxn original = current.get();
        original.getAuthInfo().forEach(replacement::addAuthInfo);
        replacement.setClientCertificateChain(original.getClientCertificateChain());
        replacement.setHandshakeState(original.getHandshakeState());
        if (!factory.cnxns.remove(original)) {
            return false;
        }
        current.set(replacement);
        return factory.cnxns.add(replacement);
    }
}
