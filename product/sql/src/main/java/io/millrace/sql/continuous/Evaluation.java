package io.millrace.sql.continuous;

import io.millrace.formats.RecordDecoding;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.TopicQuery;
import java.nio.file.Path;

/**
 * The engine and the settings with which both kinds of continuous query run.
 *
 * @param hasDeadLetters a record for which the query fails becomes a dead letter, also an undecodable one
 */
public record Evaluation(
        Engine engine,
        RecordDecoding decoding,
        boolean skipsUndecodable,
        boolean hasDeadLetters,
        Path temporaryDirectory,
        Notices notices) {
    TopicQuery prepare(Query query) {
        engine.execute("SET threads = 1"); // the order of rows and the rounding of sums are then the same in every run
        return new TopicQuery(engine, query, decoding, skipsUndecodable && !hasDeadLetters);
    }

    /** Runs the query without records, and reports the mistakes that no record can change. */
    void check(Runnable withoutRecords) {
        try {
            withoutRecords.run();
        } catch (QueryException e) {
            if (e.kind() != QueryException.Kind.MISTYPED) {
                throw e;
            }
        }
    }

    /** A lack of memory, or a missing file, is not the fault of a record. */
    boolean makesDeadLetter(QueryException failure) {
        return hasDeadLetters && failure.dependsOnRecords();
    }

    static QueryException failedAt(String place, QueryException cause) {
        return cause.kind() == QueryException.Kind.UNDECODABLE
                ? cause
                : QueryException.failed(
                        "The query fails at " + place + ". "
                                + String.valueOf(cause.getMessage()).replaceFirst("[.\\s]+$", "")
                                + (cause.dependsOnRecords()
                                        ? ". Correct the query, or add --dead-letters TOPIC. Then start"
                                        : ". Start")
                                + " it again with the same --group.",
                        cause);
    }
}
