package dev.zkensemble.launcher;

import java.net.InetAddress;

/** Counts the writes of one interval: all by path, or those of this server's clients by address. */
final class WriteSample {
    private static final int MAX_PATH_LENGTH = 200;

    private final int depth;
    private final LoadTable table = new LoadTable();
    private final Creators creators = new Creators();
    private boolean finished;

    /** Groups by this many path components, or by client if depth is 0. */
    WriteSample(int depth) {
        this.depth = depth;
    }

    synchronized void add(Write write, InetAddress client) {
        if (finished) {
            return;
        }
        if (depth > 0) {
            String key = group(write, depth);
            count(table.fits(key, LoadTable.MAX_ROWS / 2) ? key : group(write, 1), write).znodes += write.znodes;
            return;
        }
        creators.add(write, client);
        if (client != null) {
            count(client.getHostAddress(), write);
        }
    }

    LoadTable finish() {
        synchronized (this) {
            finished = true;
        }
        creators.addTo(table);
        return table;
    }

    private LoadTable.Row count(String key, Write write) {
        LoadTable.Row row = table.row(key);
        row.writes++;
        row.bytes += write.bytes;
        return row;
    }

    /** Creates and deletes are grouped by parent, because their names are often unique. */
    private static String group(Write write, int depth) {
        String path = write.path;
        int end = Math.min(MAX_PATH_LENGTH, write.znodes == 0 ? path.length() : path.lastIndexOf('/') + 1);
        for (int i = 0, slashes = 0; i < end; i++) {
            if (path.charAt(i) == '/' && ++slashes > depth) {
                end = i + 1;
            }
        }
        return end == path.length() ? path : path.substring(0, end) + "*";
    }
}
