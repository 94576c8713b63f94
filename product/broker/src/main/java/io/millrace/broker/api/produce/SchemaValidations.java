package io.millrace.broker.api.produce;

import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.SchemaRules;
import io.millrace.replication.validation.RejectedBatch;
import io.millrace.replication.validation.SchemaCheck;
import io.millrace.replication.validation.SchemaCheck.Verdict;
import io.millrace.replication.validation.SchemaPass;
import io.millrace.replication.validation.SchemaValidator;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.admission.TaskShares;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the schema validation of produced batches. A batch may wait for the registry, or for another thread. Later batches of its connection and
 * partition then wait for it, and no others. Safe for any thread.
 */
final class SchemaValidations {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaValidations.class);

    private final SchemaValidator validator;
    private final TaskShares passes = new TaskShares();

    private final Map<Writer, Waiting> lastWaiting = new ConcurrentHashMap<>();

    private record Writer(String connectionId, Partition partition) {}

    /** @param handedOn completes when the batch and all before it have been appended or rejected */
    private record Waiting(Validation batch, CompletableFuture<Verdict> handedOn) {}

    SchemaValidations(SchemaValidator validator) {
        this.validator = validator;
    }

    /**
     * Starts the validation of a batch. Without rules the batch may still have to wait, because they can be turned off at any time.
     *
     * @return null if the batch can be appended at once
     */
    @Nullable
    Validation begin(Partition partition, SchemaRules rules, ClientAccess producer) {
        if (rules.checksRecords()) {
            return new Validation(
                    partition,
                    producer,
                    validator.begin(
                            partition.id().topic(),
                            rules,
                            subject -> producer.allowsOnSubject(AclOperation.READ, subject)),
                    rules.checksPayloads());
        }
        return lastWaiting.isEmpty() ? null : new Validation(partition, producer, null, false);
    }

    /** A valid batch would otherwise overtake an earlier one that the producer has to send again. */
    private static Verdict after(Verdict earlier, Verdict own) {
        boolean isRetried = earlier instanceof Verdict.Refused refused
                && refused.reason().error().exception() instanceof RetriableException;
        return isRetried && own instanceof Verdict.Valid ? earlier : own;
    }

    /** The validation of one batch. */
    final class Validation {
        private final Partition partition;
        private final ClientAccess producer;
        private final @Nullable SchemaCheck check;
        private final boolean decodesPayloads;

        private Validation(
                Partition partition, ClientAccess producer, @Nullable SchemaCheck check, boolean decodesPayloads) {
            this.partition = partition;
            this.producer = producer;
            this.check = check;
            this.decodesPayloads = decodesPayloads;
        }

        /** Returns the check for {@link RecordBatchValidation}, if it is cheap enough for an event loop. */
        @Nullable
        SchemaCheck firstPass() {
            return decodesPayloads ? null : check;
        }

        /**
         * Continues after the batch has passed {@link RecordBatchValidation}.
         *
         * @param isInspected whether {@link #firstPass} has seen the records
         * @param next gets null if the batch is valid. Called on any thread; for valid batches in the order of their arrival
         */
        void finish(
                String connectionId, ByteBuffer batch, boolean isInspected, Consumer<@Nullable RejectedBatch> next) {
            CompletableFuture<Verdict> verdict = check == null
                    ? CompletableFuture.completedFuture(Verdict.VALID)
                    : verdict(batch, check, isInspected);
            Writer writer = new Writer(connectionId, partition);
            if (verdict.isDone() && (lastWaiting.isEmpty() || !lastWaiting.containsKey(writer))) {
                report(verdict.join(), next);
                return;
            }
            // Nothing may run within compute(), so the batch is released afterwards.
            CompletableFuture<Verdict> released = new CompletableFuture<>();
            lastWaiting.compute(writer, (_, before) -> {
                CompletableFuture<Verdict> inOrder =
                        before == null ? released : before.handedOn().thenCombine(released, SchemaValidations::after);
                return new Waiting(this, inOrder.thenApply(own -> handOn(writer, own, next)));
            });
            var _ = verdict.thenAccept(released::complete);
        }

        /** A rejected batch leaves the queue before the producer can retry it, and a valid one after its append has its place. */
        private Verdict handOn(Writer writer, Verdict verdict, Consumer<@Nullable RejectedBatch> next) {
            if (verdict instanceof Verdict.Refused) {
                leaveQueue(writer);
            }
            try {
                report(verdict, next);
            } catch (RuntimeException bug) {
                LOG.error("{}: cannot append a validated batch; continuing with the next", partition.id(), bug);
            }
            leaveQueue(writer);
            return verdict;
        }

        private void leaveQueue(Writer writer) {
            lastWaiting.computeIfPresent(writer, (_, last) -> last.batch().equals(this) ? null : last);
        }

        private CompletableFuture<Verdict> verdict(ByteBuffer batch, SchemaCheck schemas, boolean isInspected) {
            return isInspected && !decodesPayloads
                    ? settle(schemas.finish(), batch, schemas)
                    : later(
                            CompletableFuture.completedFuture(new SchemaPass(batch, schemas, decodesPayloads)),
                            batch,
                            schemas);
        }

        private CompletableFuture<Verdict> settle(Verdict verdict, ByteBuffer batch, SchemaCheck schemas) {
            return verdict instanceof Verdict.Repeat repeat
                    ? later(
                            repeat.answered().thenApply(_ -> new SchemaPass(batch, schemas, decodesPayloads)),
                            batch,
                            schemas)
                    : CompletableFuture.completedFuture(verdict);
        }

        private CompletableFuture<Verdict> later(
                CompletableFuture<SchemaPass> pass, ByteBuffer batch, SchemaCheck schemas) {
            return pass.thenComposeAsync(
                            ready -> settle(ready.complete(), batch, schemas),
                            passes.of(producer, validator.executor()))
                    .exceptionally(this::failed);
        }

        private Verdict failed(Throwable failure) {
            if (failure.getCause() instanceof RejectedExecutionException) {
                return new Verdict.Refused(
                        new RejectedBatch(Errors.NOT_LEADER_OR_FOLLOWER, "The broker is shutting down.", List.of()), 0);
            }
            LOG.error("{}: the schema validation of a batch has failed unexpectedly", partition.id(), failure);
            return new Verdict.Refused(
                    new RejectedBatch(
                            Errors.UNKNOWN_SERVER_ERROR,
                            "The schema validation has failed. The broker's log has the cause.",
                            List.of()),
                    0);
        }

        private void report(Verdict verdict, Consumer<@Nullable RejectedBatch> next) {
            if (verdict instanceof Verdict.Refused refused) {
                partition.traffic().rejectedBySchema(refused.invalidRecords());
                next.accept(refused.reason());
            } else {
                next.accept(null);
            }
        }
    }
}
