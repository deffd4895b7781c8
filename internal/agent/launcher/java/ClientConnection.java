package dev.zkensemble.launcher;

import java.io.IOException;
import java.nio.ByteBuffer;

/** What {@link RequestReader} and {@link ResponseQueue} need from NIO or Netty. */
interface ClientConnection {
    /** Passes one request, without its length, to ZooKeeper. */
    void deliver(ByteBuffer request) throws IOException;

    /** Calls {@link RequestReader#resume} in an I/O thread. */
    void resumeReading();

    /** Makes an I/O thread write the queue, which was empty. */
    void startWriting();
}
