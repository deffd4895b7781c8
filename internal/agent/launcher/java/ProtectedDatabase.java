package dev.zkensemble.launcher;

import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** A database that creates a {@link ProtectedTree} at the start, and for each SNAP and TRUNC. */
class ProtectedDatabase extends ZKDatabase {
    ProtectedDatabase(FileTxnSnapLog files) {
        super(files);
    }

    @Override
    public DataTree createDataTree() {
        return new ProtectedTree();
    }

    ProtectedTree tree() {
        return (ProtectedTree) getDataTree();
    }
}
