package io.millrace.sql.continuous;

import io.millrace.formats.RecordDecoding;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.TopicQuery;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The engine and the settings with which both kinds of continuous query run. */
public record Evaluation(
        Engine engine, RecordDecoding decoding, boolean skipsUndecodable, Path temporaryDirectory, Notices notices) {
    private static final Pattern MISTAKE_OF_TYPES =
            Pattern.compile("Binder Error: (?!Referenced|.*GROUP BY)|.* must be a STRUCT");

    TopicQuery prepare(Query query) {
        engine.execute("SET threads = 1"); // the order of rows and the rounding of sums are then the same in every run
        return new TopicQuery(engine, query, decoding, skipsUndecodable);
    }

    /** Runs the query without records, and reports the mistakes that no record can change. */
    void check(Runnable withoutRecords) {
        try {
            withoutRecords.run();
        } catch (QueryException e) {
            if (!MISTAKE_OF_TYPES.matcher(String.valueOf(e.getMessage())).lookingAt()) {
                throw e;
            }
        }
    }

    static QueryException failedAt(String place, QueryException cause) {
        return cause.kind() == QueryException.Kind.UNDECODABLE
                ? cause
                : QueryException.failed(
                        "The query fails at " + place + ". "
                                + String.valueOf(cause.getMessage()).replaceFirst("[.\\s]+$", "")
                                + ". Correct it, for example with TRY_CAST, and start it again with the same --group.",
                        cause);
    }
}
