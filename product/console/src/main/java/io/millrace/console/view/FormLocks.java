package io.millrace.console.view;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Runs this broker's forms for one object one after the other, so that none comes between another's check of its {@link Basis} and its change. */
public final class FormLocks {
    /** The first of these fields that a request has names its object. Objects of the same name share a lock, which only makes them wait. */
    private static final List<String> NAMES = List.of("group", "subject", "name", "topic", "key");

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A lock lasts while a request refers to it. */
    private final LoadingCache<String, Lock> locks =
            CacheBuilder.newBuilder().weakValues().build(CacheLoader.from(() -> new ReentrantLock(true)));

    /** Checks the basis of a form, and makes its change. */
    public interface Submission {
        JsonObject run() throws ConsoleException, IOException;
    }

    public JsonObject inTurn(ConsoleRequest request, Submission submission) throws ConsoleException, IOException {
        if (request.isPreview() || request.find(Basis.FIELD).isEmpty()) {
            return submission.run();
        }
        Lock lock = locks.getUnchecked(objectOf(request));
        if (!Uninterruptibles.tryLockUninterruptibly(lock, PATIENCE)) {
            throw new ConsoleException(
                    "Another change of the same object is still running. Nothing was changed. Try again");
        }
        try {
            return submission.run();
        } finally {
            lock.unlock();
        }
    }

    private static String objectOf(ConsoleRequest request) {
        return NAMES.stream()
                .flatMap(field -> request.find(field).stream())
                .findFirst()
                .orElse("");
    }
}
