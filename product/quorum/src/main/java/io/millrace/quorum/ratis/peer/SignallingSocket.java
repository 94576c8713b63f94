package io.millrace.quorum.ratis.peer;

import java.io.IOException;

/** A socket that can be used without a thread that waits for it. Accepted connections of a broker's client port are such sockets. */
public interface SignallingSocket {
    /** Sets a task that runs after bytes have arrived, and after the socket was closed. The task must not block. */
    void onReceived(Runnable signal);

    /**
     * Returns the next bytes, or none if no further ones have arrived. One thread at a time.
     *
     * @throws IOException if the socket is closed, and all its bytes have been returned
     */
    byte[] poll() throws IOException;

    /** Sends bytes after those of earlier calls, without waiting. Runs the task when they are written, or never will be. */
    void send(byte[] bytes, Runnable done);

    void close();
}
