package dev.zkensemble.launcher;

import java.io.IOException;
import java.io.Writer;
import java.util.HashMap;
import java.util.Map;

/** Counters by client address or path, with a limited number of rows. It is not thread-safe. */
final class LoadTable {
    static final int MAX_ROWS = 4096;
    private static final String OTHER = "(other)";

    /** The fields are those of agentapi.Load. */
    static final class Row {
        long writes, bytes, znodes, connections, requests, ephemerals, dataWatches, childWatches, persistentWatches;
    }

    private final Map<String, Row> rows = new HashMap<>();

    Row row(String key) {
        return rows.computeIfAbsent(fits(key, MAX_ROWS) ? key : OTHER, unused -> new Row());
    }

    boolean fits(String key, int limit) {
        return rows.size() < limit || rows.containsKey(key);
    }

    /** Writes one field of a JSON object. */
    void write(Writer out) throws IOException {
        out.write("\"rows\":{");
        String separator = "";
        for (Map.Entry<String, Row> entry : rows.entrySet()) {
            Row r = entry.getValue();
            out.write(separator);
            Json.string(out, entry.getKey());
            out.write(":{\"writes\":" + r.writes + ",\"bytes\":" + r.bytes + ",\"znodes\":" + r.znodes
                    + ",\"connections\":" + r.connections + ",\"requests\":" + r.requests + ",\"ephemerals\":" + r.ephemerals
                    + ",\"dataWatches\":" + r.dataWatches + ",\"childWatches\":" + r.childWatches
                    + ",\"persistentWatches\":" + r.persistentWatches + "}");
            separator = ",";
        }
        out.write('}');
    }
}
