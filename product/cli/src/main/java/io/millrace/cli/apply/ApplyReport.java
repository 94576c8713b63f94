package io.millrace.cli.apply;

import io.millrace.cli.apply.plan.Change;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.insight.change.AclText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints each change when its status is known, and one summary. Safe for any thread, so that a signal can end the report. */
final class ApplyReport {
    enum Status {
        PLANNED,
        DONE,
        FAILED,
        /** Sent without an answer. */
        UNKNOWN,
        SKIPPED
    }

    enum Outcome {
        UNCHANGED,
        PLANNED,
        APPLIED,
        REFUSED,
        FAILED
    }

    private final BiConsumer<String, Map<String, @Nullable Object>> output;
    private final Consumer<String> messages;
    private final Map<Status, Integer> counts = new EnumMap<>(Status.class);

    /** The changes that have no line yet, with the status that they get if the run ends now. */
    private final Map<Change, Status> open = new LinkedHashMap<>();

    private final List<String> warnings = new ArrayList<>();
    private boolean isFinished;

    /** @param output takes a result as text and as JSON */
    ApplyReport(BiConsumer<String, Map<String, @Nullable Object>> output, Consumer<String> messages) {
        this.output = output;
        this.messages = messages;
    }

    synchronized void warn(String message) {
        warnings.add(message);
        messages.accept(message);
    }

    synchronized void expect(List<Change> changes) {
        changes.forEach(change -> open.put(change, Status.SKIPPED));
    }

    /** Returns false if the report has ended, so that the batch must not be sent. */
    synchronized boolean sending(List<Change> batch) {
        batch.forEach(change -> open.put(change, Status.UNKNOWN));
        return !isFinished;
    }

    synchronized void change(Change change, Status status, String error) {
        if (isFinished) {
            return;
        }
        open.remove(change);
        counts.merge(status, 1, Integer::sum);
        String line = String.format(
                Locale.ROOT,
                "%-8s%s%s",
                AclText.word(status),
                change.text(),
                change.removes() ? "  REMOVES " + change.removal() : "");
        output.accept(
                Table.printable(line) + '\n',
                JsonText.object(
                        "status", AclText.word(status),
                        "action", AclText.word(change.action()),
                        "section", change.id().section().field(),
                        "name", change.id().name(),
                        "details", change.details(),
                        "removes", change.removes() ? change.removal() : null,
                        "error", error.isEmpty() ? null : error));
        if (!error.isEmpty()) {
            messages.accept(error);
        }
    }

    /** Returns the exit code. */
    synchronized int finish(Outcome outcome, List<String> problems) {
        if (isFinished) {
            return ExitCode.FAILED;
        }
        new LinkedHashMap<>(open).forEach((change, status) -> change(change, status, ""));
        isFinished = true;
        problems.forEach(messages);
        Map<String, @Nullable Object> summary = JsonText.object("result", AclText.word(outcome));
        Stream.of(Status.values()).forEach(status -> summary.put(AclText.word(status), counts.getOrDefault(status, 0)));
        summary.put("problems", problems);
        summary.put("warnings", List.copyOf(warnings));
        String tally = counts.entrySet().stream()
                .map(count -> count.getValue() + " " + AclText.word(count.getKey()))
                .collect(Collectors.joining(", "));
        String text = switch (outcome) {
            case UNCHANGED ->
                warnings.isEmpty()
                        ? "The cluster matches the files. Nothing to change."
                        : "Nothing to change, but the cluster may differ from the files. See the warnings.";
            case PLANNED -> "Changes: " + tally + ". This was a dry run.";
            case APPLIED -> "Changes: " + tally + '.';
            case REFUSED -> "Nothing was changed.";
            case FAILED -> "Changes: " + (tally.isEmpty() ? "none" : tally) + ". Run the command again for the rest.";
        };
        output.accept(text + '\n', summary);
        return switch (outcome) {
            case UNCHANGED, APPLIED -> ExitCode.DONE;
            case PLANNED -> ExitCode.CHANGES_PENDING;
            case REFUSED, FAILED -> ExitCode.FAILED;
        };
    }
}
