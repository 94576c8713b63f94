package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.transaction.ModelPartitions.Attempt;
import io.millrace.coordinator.transaction.TransactionCoordinator.TransactionalProducer;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A transactional producer of {@link TransactionModelTest}, with one request at a time. It loses some replies and repeats the requests, and
 * it restarts without any memory of its previous run.
 */
final class ModelClient {
    private static final Set<Errors> RETRIABLE = Set.of(
            Errors.CONCURRENT_TRANSACTIONS,
            Errors.NOT_COORDINATOR,
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.COORDINATOR_NOT_AVAILABLE);

    private final String id;
    private final TransactionCoordinator coordinator;
    private final ModelPartitions partitions;

    /** The run of a client that was given a producer, shared by all clients. */
    private final Map<Producer, Integer> owners;

    private final Random random;
    private int run;
    private short version;
    private boolean isWaiting;
    private @Nullable Producer producer;
    private @Nullable Attempt attempt;

    /** Whether to commit or to abort; null until the client has decided. */
    private @Nullable Boolean outcome;

    private int finishedTransactions;

    ModelClient(
            String id,
            TransactionCoordinator coordinator,
            ModelPartitions partitions,
            Map<Producer, Integer> owners,
            Random random) {
        this.id = id;
        this.coordinator = coordinator;
        this.partitions = partitions;
        this.owners = owners;
        this.random = random;
        restart();
    }

    int finishedTransactions() {
        return finishedTransactions;
    }

    /** Forgets everything, and ignores replies to earlier requests. */
    void restart() {
        run = owners.size() * 1_000 + random.nextInt(1_000);
        version = random.nextBoolean() ? Transaction.EPOCH_PER_TRANSACTION : 0;
        isWaiting = false;
        producer = null;
        attempt = null;
        outcome = null;
    }

    void step() {
        if (isWaiting) {
            return;
        }
        Producer current = producer;
        if (current == null) {
            init();
        } else if (outcome != null) {
            end(current, outcome);
        } else if (attempt == null || random.nextInt(3) > 0) {
            write(current);
        } else {
            outcome = random.nextInt(3) > 0;
        }
    }

    /** Passes the reply to the handler, unless the reply is lost or the client has restarted. */
    private <T> void await(CompletableFuture<T> future, Consumer<T> handler) {
        int requestRun = run;
        isWaiting = true;
        var _ = future.thenAccept(reply -> {
            if (run == requestRun) {
                isWaiting = false;
                if (random.nextInt(10) > 0) {
                    handler.accept(reply);
                }
            }
        });
    }

    private void init() {
        InitProducerIdRequestData request =
                new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(2_000);
        await(coordinator.initProducerId(request), response -> {
            if (response.errorCode() == Errors.NONE.code()) {
                setProducer(new Producer(response.producerId(), response.producerEpoch()));
            } else {
                assertThat(RETRIABLE).contains(Errors.forCode(response.errorCode()));
            }
        });
    }

    /** Checks that no other client was given the same producer. */
    private void setProducer(Producer assigned) {
        producer = assigned;
        assertThat(owners.merge(assigned, run, (first, second) -> first))
                .as("owner of %s", assigned)
                .isEqualTo(run);
    }

    private void write(Producer current) {
        int partition = random.nextInt(ModelPartitions.COUNT);
        Attempt written = attempt == null ? new Attempt(current) : attempt;
        attempt = written;
        var added = coordinator.add(
                new TransactionalProducer(id, current.id(), current.epoch()),
                new TreeMap<>(Map.of(ModelPartitions.TOPIC, List.of(partition))),
                version);
        // The partition's leader gets the reply, even if the client does not.
        var _ = added.thenAccept(error -> {
            if (error == Errors.NONE) {
                partitions.write(partition, written);
            }
        });
        await(added, this::restartIfFatal);
    }

    private void end(Producer current, boolean commit) {
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(current.id())
                .setProducerEpoch(current.epoch())
                .setCommitted(commit);
        Attempt ended = attempt;
        await(coordinator.end(request, version), response -> {
            Errors error = Errors.forCode(response.errorCode());
            if (error == Errors.NONE) {
                if (ended != null) {
                    ended.confirmedOutcome = commit;
                    ended.check();
                }
                finishedTransactions++;
                attempt = null;
                outcome = null;
                if (version >= Transaction.EPOCH_PER_TRANSACTION) {
                    setProducer(new Producer(response.producerId(), response.producerEpoch()));
                }
            }
            restartIfFatal(error);
        });
    }

    private void restartIfFatal(Errors error) {
        if (error != Errors.NONE && !RETRIABLE.contains(error)) {
            restart();
        }
    }
}
