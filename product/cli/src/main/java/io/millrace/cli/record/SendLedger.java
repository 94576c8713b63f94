package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientFailure;
import io.millrace.cli.command.CommandErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Lists each record of {@code produce} or {@code replay} that has failed, and how far the command has come. A user can then continue without a
 * gap or a duplicate. The commands send nothing after a failure, so the list has at most the records that were in flight. Safe for any thread.
 */
final class SendLedger {
    /** Names a record, such as "line 12" or "orders-0@12". Numbers with the same prefix rise. */
    record Place(String prefix, long number) {
        @Override
        public String toString() {
            return prefix + number;
        }
    }

    /** @param position the number of records that the command has begun before this one */
    record Entry(long position, Place place) {}

    private enum Outcome {
        NOT_WRITTEN("Not written: "),
        UNKNOWN("May or may not be in the topic: ");

        private final String heading;

        Outcome(String heading) {
            this.heading = heading;
        }
    }

    private record Failed(Entry entry, Outcome outcome) {
        boolean follows(Failed other) {
            return entry.position() == other.entry.position() + 1
                    && entry.place().prefix().equals(other.entry.place().prefix());
        }
    }

    private final NavigableMap<Long, Failed> failed = new TreeMap<>();
    private final Map<String, Place> lastPlaces = new TreeMap<>();
    private long begun;
    private long causePosition = Long.MAX_VALUE;

    /** Of the failed record that comes first in the input. The producer can report later ones earlier, such as those of another partition. */
    private volatile @Nullable CliException cause;

    /** Is called before a record is checked and sent. The record counts as written unless it is reported as failed. */
    synchronized Entry begin(Place place) {
        lastPlaces.put(place.prefix(), place);
        return new Entry(begun++, place);
    }

    synchronized void notWritten(Entry entry, Supplier<CliException> reason) {
        failed.put(entry.position(), new Failed(entry, Outcome.NOT_WRITTEN));
        noteCause(entry.position(), reason);
    }

    /**
     * Notes the producer's error for a record that it had accepted.
     *
     * @param subject names the record at the start of a sentence
     * @param refusal explains the error if the broker has refused the record
     */
    synchronized void answered(Entry entry, String subject, Exception error, Supplier<CliException> refusal) {
        if (ClientFailure.BESIDE_INVALID_RECORD.matches(error)) {
            // The invalid record of the same batch brings the cause.
            failed.put(entry.position(), new Failed(entry, Outcome.NOT_WRITTEN));
        } else if (error instanceof ApiException && !(error instanceof RetriableException)) {
            notWritten(entry, refusal);
        } else {
            // After a timeout, a lost connection or a forced close, the broker may have the record.
            failed.put(entry.position(), new Failed(entry, Outcome.UNKNOWN));
            noteCause(entry.position(), () -> unacknowledged(subject, error));
        }
    }

    /** Notes that the input has no valid record after those that were begun. */
    synchronized void inputFailed(Supplier<CliException> reason) {
        noteCause(begun, reason);
    }

    private void noteCause(long position, Supplier<CliException> reason) {
        if (position < causePosition) {
            causePosition = position;
            cause = reason.get();
        }
    }

    private static CliException unacknowledged(String subject, Exception error) {
        CliException explained = ClientFailure.CLOSED_BY_FORCE.matches(error)
                ? CliException.failed("the command was stopped before the broker responded.")
                : CommandErrors.explain(error);
        return new CliException(
                explained.exitCode(),
                subject + " was not acknowledged, so it may or may not be in the topic: " + explained.getMessage(),
                error);
    }

    boolean hasFailure() {
        return cause != null;
    }

    Optional<CliException> firstFailure() {
        return Optional.ofNullable(cause);
    }

    /** Returns the first failure, with the list of all. It is final only after the producer has answered all records. */
    synchronized Optional<CliException> failure() {
        CliException first = cause;
        boolean causeSaysAll = failed.headMap(begun - 1).isEmpty() && lastPlaces.size() <= 1;
        if (first == null || causeSaysAll) {
            return Optional.ofNullable(first);
        }
        var message = new StringBuilder(String.valueOf(first.getMessage()));
        for (Outcome outcome : Outcome.values()) {
            List<String> ranges = ranges(outcome);
            if (!ranges.isEmpty()) {
                message.append('\n')
                        .append(outcome.heading)
                        .append(String.join(", ", ranges))
                        .append('.');
            }
        }
        return Optional.of(new CliException(first.exitCode(), message + "\n" + extent(), first));
    }

    /** Returns a sentence that says how far the command has come. */
    synchronized String extent() {
        if (failed.size() == begun) {
            return begun == 0 ? "The command has sent nothing." : "The command has sent no other record.";
        }
        return "The command has written all " + (failed.isEmpty() ? "" : "other ") + "records up to "
                + lastPlaces.values().stream().map(Place::toString).collect(Collectors.joining(", "))
                + ", and has sent no further ones.";
    }

    private List<String> ranges(Outcome outcome) {
        List<Failed> all = failed.values().stream()
                .filter(each -> each.outcome() == outcome)
                .toList();
        List<String> ranges = new ArrayList<>();
        int start = 0;
        for (int end = 0; end < all.size(); end++) {
            if (end == all.size() - 1 || !all.get(end + 1).follows(all.get(end))) {
                Place first = all.get(start).entry().place();
                ranges.add(
                        start == end
                                ? first.toString()
                                : first + " to " + all.get(end).entry().place());
                start = end + 1;
            }
        }
        return ranges;
    }
}
