package io.millrace.simulation.check;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/** One transaction of a job: it processes some inputs, and writes one record for each. */
public final class JobTransaction {
    private final int number;
    private final String job;
    private final long firstInput;
    private final long endInput;
    private final Set<Long> readInputs = new HashSet<>();
    private Outcome outcome = Outcome.OPEN;

    /** The outcome as far as any client knows. */
    public enum Outcome {
        OPEN,
        /** The job has sent a commit, but does not know its result. */
        UNKNOWN,
        COMMITTED,
        ABORTED
    }

    /** @param endInput the input after the last one */
    JobTransaction(int number, String job, long firstInput, long endInput) {
        this.number = number;
        this.job = job;
        this.firstInput = firstInput;
        this.endInput = endInput;
    }

    /** The number of the transaction that has written this value. */
    static int numberOf(String value) {
        return Integer.parseInt(value.substring(0, value.indexOf('/')));
    }

    static long inputOf(String value) {
        return Long.parseLong(value.substring(value.indexOf(':') + 1));
    }

    /** The value to write for an input. */
    public String output(long input) {
        return number + "/" + job + ":" + input;
    }

    public List<Long> inputs() {
        return LongStream.range(firstInput, endInput).boxed().toList();
    }

    String job() {
        return job;
    }

    long firstInput() {
        return firstInput;
    }

    public long endInput() {
        return endInput;
    }

    public Outcome outcome() {
        return outcome;
    }

    public void setOutcome(Outcome next) {
        outcome = next;
    }

    /** Inputs whose records a {@code read_committed} consumer has read. */
    Set<Long> readInputs() {
        return readInputs;
    }

    @Override
    public String toString() {
        return "transaction " + number + " of " + job + " (inputs " + firstInput + " to " + (endInput - 1) + ", "
                + outcome + ")";
    }
}
