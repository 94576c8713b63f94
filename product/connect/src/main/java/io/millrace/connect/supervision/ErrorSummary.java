package io.millrace.connect.supervision;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shortens a stack trace to the messages that name the cause. Pure. */
final class ErrorSummary {
    private static final int CHARS_MAX = 1_000;
    private static final int CAUSES_MAX = 2;

    private ErrorSummary() {}

    /** The outer exceptions are those of Kafka Connect, which say only that a task has failed. */
    static String of(String trace) {
        String withoutFrames =
                trace.lines().filter(line -> !line.startsWith("\t")).collect(Collectors.joining("\n"));
        List<String> messages = Stream.of(withoutFrames.split("\nCaused by: ", -1))
                .map(cause -> cause.replaceFirst("^([\\w$]+\\.)+[\\w$]+: ", "")
                        .replaceAll("\\s+", " ")
                        .strip())
                .distinct()
                .toList();
        List<String> inner = messages.subList(Math.max(0, messages.size() - CAUSES_MAX), messages.size());
        String text = inner.getFirst().contains(inner.getLast()) ? inner.getFirst() : String.join(" Cause: ", inner);
        return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX) + "...";
    }
}
