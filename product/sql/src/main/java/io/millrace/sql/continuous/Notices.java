package io.millrace.sql.continuous;

import io.millrace.sql.TopicQuery;
import io.millrace.sql.WarningKind;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Tells the user about a running query, with at most one message of each kind in ten seconds. The latest message of a kind is never lost. */
public final class Notices {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int WARNINGS_MAX = 20;

    enum Kind {
        RETRY,
        UNREACHABLE,
        UPSTREAM,
        DROPPED,
        DEAD_LETTERS,
        SKIPPED
    }

    private final Consumer<String> user;
    private final Map<Kind, Long> toldNanos = new EnumMap<>(Kind.class);
    private final Map<Kind, Supplier<String>> pending = new EnumMap<>(Kind.class);
    private final Set<String> warnings = new HashSet<>();
    private final Set<String> missingFields = new HashSet<>();
    private String role = "";
    private long skipped;
    private long deadLetters;

    public Notices(Consumer<String> user) {
        this.user = user;
    }

    void add(Kind kind, Supplier<String> message) {
        pending.put(kind, message);
    }

    void role(String message) {
        if (!message.equals(role)) {
            role = message;
            user.accept(message);
        }
    }

    /** Warnings that differ only in the record that they name count as one. */
    void once(String warning) {
        if (warnings.size() < WARNINGS_MAX && warnings.add(warning.replaceFirst("offset \\d+ of partition \\d+", ""))) {
            user.accept(warning);
        }
    }

    /** Ignores the limit of other warnings, because the field may be a misspelled mask. The names in the query bound their number. */
    void missingField(String warning) {
        if (missingFields.add(warning)) {
            user.accept(warning);
        }
    }

    /** Counts the undecodable records of the last run. */
    void skipped(TopicQuery query) {
        if (query.skipped() > 0) {
            skipped += query.skipped();
            String message = query.warnings(WarningKind.SKIPPED_RECORDS).getFirst()
                    + " Skipped by this process so far: " + skipped + '.';
            add(Kind.SKIPPED, () -> message);
        }
    }

    /** Counts the dead letters of a committed transaction. */
    void deadLetters(String topic, long count, DeadLetter last) {
        deadLetters += count;
        String message = "Dead letters of this process so far: " + deadLetters + ". They are in '" + topic
                + "'. The last is offset "
                + last.source().offset() + " of partition " + last.source().partition() + ": "
                + last.cause().message();
        add(Kind.DEAD_LETTERS, () -> message);
    }

    void tellDue() {
        long nowNanos = System.nanoTime();
        for (Kind kind : Kind.values()) {
            Long told = toldNanos.get(kind);
            Supplier<String> message = told == null || nowNanos - told >= INTERVAL_NANOS ? pending.remove(kind) : null;
            if (message != null) {
                toldNanos.put(kind, nowNanos);
                user.accept(message.get());
            }
        }
    }

    void tellAll() {
        toldNanos.clear();
        tellDue();
    }
}
