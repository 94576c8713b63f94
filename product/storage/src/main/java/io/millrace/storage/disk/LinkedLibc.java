package io.millrace.storage.disk;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Links the C library at the first use and on a thread of its own, because no append should wait for that. Safe for any thread. */
final class LinkedLibc {
    private static final Logger LOG = LoggerFactory.getLogger(LinkedLibc.class);

    private static final CompletableFuture<Optional<Libc>> RESULT = new CompletableFuture<>();

    static {
        Thread.ofPlatform().daemon().name("libc-linker").start(LinkedLibc::link);
    }

    private LinkedLibc() {}

    /** Empty while the library is being linked, and on a system that lacks it. Never waits. */
    static Optional<Libc> ifReady() {
        return RESULT.getNow(Optional.empty());
    }

    private static void link() {
        try {
            RESULT.complete("Linux".equals(System.getProperty("os.name")) ? Optional.of(new Libc()) : Optional.empty());
        } catch (LinkageError | RuntimeException e) {
            LOG.warn("Appends of much data can take longer, because the C library cannot be called: {}", e.toString());
        }
    }
}
