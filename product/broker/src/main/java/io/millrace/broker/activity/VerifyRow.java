package io.millrace.broker.activity;

import io.millrace.remote.log.RemoteLogCheck;
import io.millrace.remote.verify.ObjectChecks;
import io.millrace.remote.verify.RequestedCheck;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * The progress of one broker in a check of its logs. The component names are JSON fields. See {@link CheckProgress}.
 *
 * @param failure why logs were not checked, empty if all were
 */
public record VerifyRow(
        int broker, int logs, int finishedLogs, long bytes, int damagedRanges, int rebuiltIndexes, String failure) {

    /**
     * The argument of the query. Repeating it asks for the progress of the same check.
     *
     * @param id chosen by the client
     * @param topic empty for all topics
     */
    public record Request(long id, long bytesPerSecond, String topic) {
        public String argument() {
            return id + ":" + bytesPerSecond + ':' + topic;
        }

        static Request parse(String argument) {
            Matcher parts = Pattern.compile("(\\d{1,18}):([1-9]\\d{0,17}):(.*)").matcher(argument);
            if (!parts.matches()) {
                throw new InvalidRequestException(
                        "A check needs an id, a rate in bytes per second and a topic, with colons.");
            }
            return new Request(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), parts.group(3));
        }
    }

    public boolean finished() {
        return finishedLogs == logs;
    }

    /** Starts a check of the object store, or returns its progress. */
    static VerifyRow ofObjects(int broker, ObjectChecks checks, ActivityQuery query) {
        Request request = Request.parse(query.argument());
        RemoteLogCheck.Depth depth = query.subject() == ActivityQuery.Subject.READ_OBJECTS
                ? RemoteLogCheck.Depth.RECORDS
                : RemoteLogCheck.Depth.INDEXES;
        RequestedCheck.Progress progress =
                checks.verify(request.id(), request.topic(), request.bytesPerSecond(), depth);
        return new VerifyRow(
                broker,
                progress.steps(),
                progress.finishedSteps(),
                progress.bytes(),
                progress.faults(),
                progress.repaired(),
                progress.failure());
    }
}
