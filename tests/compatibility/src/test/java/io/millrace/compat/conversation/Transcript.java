package io.millrace.compat.conversation;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The outcome of a run, as lines that start with the number of their step.
 *
 * <p>A response before the end of its wait proves that the broker has not waited. A later one proves little, because the machine may be busy.
 * So a request may wait only for a moment, unless a broker is known to answer it at once. Then it may wait for a minute.
 */
final class Transcript {
    private static final String WAITS = "waits";
    private static final String AT_ONCE = "answered at once";
    private static final Duration LONG_WAIT = Duration.ofMinutes(1);

    private final List<String> lines = new ArrayList<>();
    private final Set<Integer> answeredAtOnce;
    private final Duration shortWait;
    private int step;
    private boolean hasWaitedLong;

    /** Sends a request, and returns when it is answered or the time is over. */
    interface Request {
        void send(int waitMs) throws IOException;
    }

    /** @param answeredAtOnce the steps whose request one of the brokers has answered at once */
    Transcript(Set<Integer> answeredAtOnce, Duration shortWait) {
        this.answeredAtOnce = answeredAtOnce;
        this.shortWait = shortWait;
    }

    static Set<Integer> stepsAnsweredAtOnce(List<String> lines) {
        var steps = new HashSet<Integer>();
        lines.stream()
                .filter(line -> line.endsWith(AT_ONCE))
                .forEach(line -> steps.add(Integer.parseInt(line.substring(0, line.indexOf(':')))));
        return steps;
    }

    /** Lets an answer of a step count as a wait, if the expected one is a wait. */
    static void acceptEarlyAnswer(int step, List<String> expected, List<String> actual) {
        if (expected.contains(step + ": " + WAITS)) {
            Collections.replaceAll(actual, step + ": " + AT_ONCE, step + ": " + WAITS);
        }
    }

    void begin(int nextStep) {
        step = nextStep;
    }

    void add(String line) {
        lines.add(step + ": " + line);
    }

    /** Adds whether a request waits, and returns it. A step does that at most once. */
    boolean addWhetherItWaits(Request request) throws IOException {
        boolean isLong = answeredAtOnce.contains(step);
        Duration wait = isLong ? LONG_WAIT : shortWait;
        long start = System.nanoTime();
        request.send((int) wait.toMillis());
        // Timers may be a few milliseconds early.
        boolean waits = System.nanoTime() - start > wait.toNanos() * 3 / 4;
        hasWaitedLong |= waits && isLong;
        add(waits ? WAITS : AT_ONCE);
        return waits;
    }

    /** Whether the brokers differ for certain. Further steps could take a minute each. */
    boolean hasWaitedLong() {
        return hasWaitedLong;
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
