package dev.zkensemble.launcher;

import java.io.IOException;
import java.io.Writer;

/** Writes JSON strings. Jackson is an optional dependency of ZooKeeper. */
final class Json {
    private Json() {}

    static void field(Writer out, String name, String value) throws IOException {
        string(out, name);
        out.write(':');
        string(out, value);
    }

    static void string(Writer out, String text) throws IOException {
        out.write('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                out.write(String.format("\\u%04x", (int) c));
            } else {
                out.write(c);
            }
        }
        out.write('"');
    }
}
