package io.millrace.sql.continuous;

import com.google.common.base.Throwables;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.sql.QueryException;
import io.millrace.system.UntrustedText;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApplicationRecoverableException;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;

/** Separates the failures after which a continuous query starts again from those that end it. */
final class ClientFailures {
    private static final List<Class<? extends KafkaException>> TEMPORARY = List.of(
            RetriableException.class,
            ApplicationRecoverableException.class,
            CommitFailedException.class,
            RebalanceInProgressException.class,
            TransactionAbortableException.class,
            InvalidTxnStateException.class,
            OutOfOrderSequenceException.class);

    private ClientFailures() {}

    /** Returns the reason of a temporary failure, and throws any other. */
    static String requireTemporary(RuntimeException failure, Pipeline pipeline) {
        Throwable cause = Throwables.getRootCause(failure);
        String advice = switch (cause) {
            case OffsetOutOfRangeException lost ->
                "The group's offsets " + lost.offsetOutOfRangePartitions() + " are not in the topic any more,"
                        + " so results would be missing. To continue without these records, move only those partitions with: millrace group reset "
                        + UntrustedText.shellWord(pipeline.group()) + " --out-of-range --from beginning";
            case TransactionalIdAuthorizationException _ -> QueryPermissions.withoutTransactionalIds(pipeline);
            case InvalidRecordException _, RecordTooLargeException _, InvalidTimestampException _ ->
                "The topic '" + pipeline.output()
                        + (pipeline.letterTopic() == null ? "" : "' or '" + pipeline.letterTopic())
                        + "' rejects a row (" + cause.getMessage()
                        + "). Change the query or the topic's configuration, and start it again with the same --group.";
            default -> null;
        };
        if (advice != null) {
            throw QueryException.failed(advice, failure);
        }
        // The producer reports an unexpected error code as a plain KafkaException.
        boolean isTemporary = cause.getClass() == KafkaException.class
                || TEMPORARY.stream().anyMatch(type -> type.isInstance(cause))
                || (failure instanceof UncheckedIOException
                        && !(cause instanceof RegistryErrorException error
                                && (error.status() < 500 || error.status() == RegistryErrorException.NO_REGISTRY)));
        if (!isTemporary || cause instanceof FencedInstanceIdException) {
            throw failure;
        }
        // The producer repeats a write to a full disk, and then reports only the timeout.
        return cause.getMessage()
                + (cause instanceof TimeoutException
                        ? " (a disk may be full, or a broker down: 'millrace doctor' names the cause)"
                        : "");
    }
}
