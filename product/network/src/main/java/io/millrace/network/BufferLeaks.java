package io.millrace.network;

import io.netty.util.LeakPresenceDetector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports network buffers that were never released. Netty counts them only with {@code
 * -Dio.netty.customResourceLeakDetector=io.netty.util.LeakPresenceDetector}. With {@code
 * -Dio.netty.util.LeakPresenceDetector.trackCreationStack=true} it also tells where they were allocated.
 */
public final class BufferLeaks {
    private static final Logger LOG = LoggerFactory.getLogger(BufferLeaks.class);
    private static final String DETECTOR_PROPERTY = "io.netty.customResourceLeakDetector";

    private BufferLeaks() {}

    /** Logs an error if a buffer is still in use. Call it after the last broker of the process has stopped. */
    public static void report() {
        if (LeakPresenceDetector.class.getName().equals(System.getProperty(DETECTOR_PROPERTY))) {
            try {
                LeakPresenceDetector.check();
            } catch (IllegalStateException leak) {
                LOG.error("The broker has not released all network buffers", leak);
            }
        }
    }
}
