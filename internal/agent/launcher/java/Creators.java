package dev.zkensemble.launcher;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers which client created each znode, until any client deletes it. A full table drops half of
 * its paths by their hash, and each remaining path then counts twice as much.
 */
final class Creators {
    private static final int MAX_PATHS = 8192;

    private final Map<Long, InetAddress> byPathHash = new HashMap<>();
    /** A power of two. Only hashes that are multiples of it are kept. */
    private long weight = 1;

    /** The client is null if it is not connected to this server. */
    void add(Write write, InetAddress client) {
        if (write.znodes < 0) {
            deleted(write.path);
        } else if (write.znodes > 0 && client != null) {
            created(write.path, client);
        }
    }

    private synchronized void created(String path, InetAddress client) {
        long hash = hash(path);
        if (hash % weight == 0) {
            byPathHash.put(hash, client);
        }
        while (byPathHash.size() > MAX_PATHS) {
            weight *= 2;
            byPathHash.keySet().removeIf(kept -> kept % weight != 0);
        }
    }

    private synchronized void deleted(String path) {
        byPathHash.remove(hash(path));
    }

    void addTo(LoadTable table) {
        InetAddress[] clients;
        long each;
        synchronized (this) {
            clients = byPathHash.values().toArray(new InetAddress[0]);
            each = weight;
        }
        for (InetAddress client : clients) {
            table.row(client.getHostAddress()).znodes += each;
        }
    }

    /** String.hashCode collides for similar names, and its low bits are not uniform. */
    private static long hash(String path) {
        long hash = 0;
        for (int i = 0; i < path.length(); i++) {
            hash = (hash + path.charAt(i)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return hash;
    }
}
