package dev.zkensemble.launcher;

/** Stops a multiRead whose znodes have grown since its {@link ResponseEstimate}. One thread reads them, and then sends the response. */
final class ReadCounter {
    /** A thread that has never answered a {@link RequestReader} has no limit, because nothing would reset its count. */
    private static final ThreadLocal<long[]> BYTES = ThreadLocal.withInitial(() -> new long[] {Long.MIN_VALUE});

    private ReadCounter() {}

    /** The first read always passes. ZooKeeper answers the exception with MarshallingError. */
    static void add(long bytes) {
        long[] count = BYTES.get();
        if (count[0] > HeapBudget.largestMultiRead()) {
            throw new IllegalStateException("The response of a multiRead is too large for the heap that the data leaves");
        }
        count[0] += bytes;
    }

    static void reset() {
        BYTES.get()[0] = 0;
    }
}
