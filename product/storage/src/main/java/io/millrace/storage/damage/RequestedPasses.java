package io.millrace.storage.damage;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.PolicyViolationException;

/** The passes that operators have asked for. Any thread asks, one thread at a time takes steps. */
final class RequestedPasses {
    private static final int RUNNING_MAX = 4;
    private static final int KEPT_MAX = 64;
    private static final long ABANDONED_MS = 60_000;

    private final CheckContext context;

    /** In the order of their starts. Guarded by this. */
    private final Map<Long, Requested> passes = new LinkedHashMap<>();

    private static final class Requested {
        private final CheckPass pass;
        private final long bytesPerSecond;
        private final ByteAllowance allowance;
        private volatile long askedMs;

        Requested(CheckPass pass, long bytesPerSecond) {
            this.pass = pass;
            this.bytesPerSecond = bytesPerSecond;
            this.allowance = new ByteAllowance(bytesPerSecond);
        }

        boolean isFinished() {
            return pass.progress().isFinished();
        }
    }

    RequestedPasses(CheckContext context) {
        this.context = context;
    }

    /** Returns the pass with an id, and starts it if there is none. */
    synchronized CheckPass ask(long id, Optional<String> topic, long bytesPerSecond) {
        Requested requested = passes.get(id);
        if (requested == null) {
            makeRoom();
            requested = new Requested(
                    new CheckPass(
                            context, log -> topic.map(log.topic()::equals).orElse(true), null, new UnreadableBatches()),
                    bytesPerSecond);
            passes.put(id, requested);
        }
        requested.askedMs = context.steadyMs();
        return requested.pass;
    }

    private void makeRoom() {
        if (passes.values().stream().filter(each -> !each.isFinished()).count() >= RUNNING_MAX) {
            throw new PolicyViolationException(
                    RUNNING_MAX
                            + " checks are in progress on this broker. Wait for one of them. An interrupted one ends after a minute");
        }
        if (passes.size() >= KEPT_MAX) {
            passes.values().stream().filter(Requested::isFinished).findFirst().ifPresent(passes.values()::remove);
        }
    }

    private synchronized List<Requested> all() {
        return List.copyOf(passes.values());
    }

    /** Starts the next second. Returns whether there are passes. */
    boolean tick() {
        List<Requested> all = all();
        all.forEach(each -> each.allowance.renew(each.bytesPerSecond));
        return !all.isEmpty();
    }

    /** Lets each pass take a step if it may. Returns whether one did. */
    boolean step() {
        boolean stepped = false;
        for (Requested each : all()) {
            if (context.steadyMs() - each.askedMs >= ABANDONED_MS) {
                remove(each);
            } else if (each.pass.canStep() && each.allowance.isLeft()) {
                each.allowance.spend(each.pass.step());
                stepped = true;
            }
        }
        return stepped;
    }

    private void remove(Requested ended) {
        synchronized (this) {
            passes.values().remove(ended);
        }
        ended.pass.close();
    }

    void close() {
        all().forEach(this::remove);
    }
}
