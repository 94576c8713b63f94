package io.millrace.compat.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.RawConnection;
import io.millrace.compat.conversation.Produce.Ending;
import io.millrace.compat.conversation.ProducerSettings.Delivery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** Sends the requests of one producer, and adds their results to the transcript. */
final class Producer {
    /** From this version of Produce on, the broker adds partitions to the transaction, and each transaction has its own epoch (KIP-890). */
    private static final short FIRST_VERSION_OF_TRANSACTIONS_2 = 12;

    private static final int TRANSACTION_TIMEOUT_MS = 900_000;

    private final Run run;
    private final ProducerSettings settings;
    private final String clientId;
    private final @Nullable String transactionalId;
    private final Map<Integer, Integer> sequences = new HashMap<>();
    private long producerId = RecordBatch.NO_PRODUCER_ID;
    private short epoch = RecordBatch.NO_PRODUCER_EPOCH;

    Producer(Run run, ProducerSettings settings, String clientId) {
        this.run = run;
        this.settings = settings;
        this.clientId = clientId;
        this.transactionalId = settings.delivery() == Delivery.TRANSACTIONAL ? clientId : null;
    }

    /** Closes directly after the last request. A broker sees no difference if only the output is closed, and then shows when it has finished. */
    void sendWithoutAcks(List<Map<Integer, List<SimpleRecord>>> requests) throws IOException {
        var encoded = requests.stream().map(this::request).toList();
        try (var connection = run.connect(clientId)) {
            for (var request : encoded) {
                connection.sendOnly(ApiKeys.PRODUCE, settings.version(), request);
            }
            connection.closeOutputAndAwaitClose();
        }
    }

    void send(List<Map<Integer, List<SimpleRecord>>> requests, boolean repeatsLast, Ending ending) throws IOException {
        begin();
        boolean isAccepted = true;
        var window = new ArrayList<ProduceRequestData>();
        try (var connection = run.connect(clientId)) {
            int next = 0;
            while (next < requests.size() && (isAccepted || transactionalId == null)) {
                if (!isAccepted) {
                    begin(); // the sequences have a gap
                }
                window.clear();
                boolean mayFollow = true;
                while (mayFollow && next < requests.size() && window.size() < settings.maxInFlight()) {
                    // The brokers treat a batch differently that follows a refused first one. The manual lists that.
                    mayFollow = !settings.delivery().hasSequences()
                            || sequences.keySet().containsAll(requests.get(next).keySet());
                    window.add(request(requests.get(next++)));
                }
                isAccepted = exchange(connection, window);
            }
        }
        if (repeatsLast && isAccepted) {
            try (var connection = run.connect(clientId)) {
                exchange(connection, List.of(window.getLast()));
            }
        }
        if (transactionalId != null) {
            end(isAccepted ? ending : Ending.ABORT, requests.getFirst());
        }
    }

    /** Returns whether all batches were accepted. */
    private boolean exchange(RawConnection connection, List<ProduceRequestData> window) throws IOException {
        // A broker stops reading while its responses are not read, and one that names each invalid record can fill the
        // socket.
        var sent = CompletableFuture.runAsync(() -> sendAll(connection, window), Thread.ofPlatform()::start);
        boolean isAccepted = true;
        for (int i = 0; i < window.size(); i++) {
            ApiMessage response = connection.receive(ApiKeys.PRODUCE, settings.version());
            run.transcript().add("produced " + Run.outcome(response));
            isAccepted &= Run.results(response).stream().allMatch(result -> result.errorCode() == 0);
        }
        sent.join();
        return isAccepted;
    }

    private void sendAll(RawConnection connection, List<ProduceRequestData> requests) {
        try {
            for (var request : requests) {
                connection.sendOnly(ApiKeys.PRODUCE, settings.version(), request);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ProduceRequestData request(Map<Integer, List<SimpleRecord>> records) {
        var batches = new TreeMap<Integer, MemoryRecords>();
        records.forEach((partition, batch) -> batches.put(partition, batch(partition, batch)));
        return run.produceRequest(batches).setAcks(settings.delivery().acks).setTransactionalId(transactionalId);
    }

    private MemoryRecords batch(int partition, List<SimpleRecord> records) {
        int sequence = settings.delivery().hasSequences()
                ? sequences.merge(partition, records.size(), Integer::sum) - records.size()
                : RecordBatch.NO_SEQUENCE;
        return MemoryRecords.withRecords(
                RecordBatch.CURRENT_MAGIC_VALUE,
                0,
                Compression.of(settings.compression()).build(),
                TimestampType.CREATE_TIME,
                producerId,
                epoch,
                sequence,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                transactionalId != null,
                records.toArray(SimpleRecord[]::new));
    }

    private void begin() throws IOException {
        if (!settings.delivery().hasSequences()) {
            return;
        }
        InitProducerIdResponseData identity = initProducerId();
        producerId = identity.producerId();
        epoch = identity.producerEpoch();
        sequences.clear();
        if (transactionalId != null && settings.version() < FIRST_VERSION_OF_TRANSACTIONS_2) {
            addPartitions();
        } else if (transactionalId != null) {
            writeToAllPartitions();
        }
    }

    /** Only Apache Kafka adds the partition of an invalid batch to the transaction. The manual lists that. */
    private void writeToAllPartitions() throws IOException {
        var records = new TreeMap<Integer, List<SimpleRecord>>();
        for (int partition = 0; partition < run.partitions(); partition++) {
            records.put(partition, List.of(new SimpleRecord(run.startMs(), new byte[1], new byte[1])));
        }
        try (var connection = run.connect(clientId)) {
            exchange(connection, List.of(request(records)));
        }
    }

    private InitProducerIdResponseData initProducerId() throws IOException {
        if (transactionalId != null) {
            // Creates the topic of the coordinators.
            run.ask(
                    ApiKeys.FIND_COORDINATOR,
                    (short) 3,
                    new FindCoordinatorRequestData().setKeyType((byte) 1).setKey(transactionalId));
        }
        var request = new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(TRANSACTION_TIMEOUT_MS);
        return Run.until(
                () -> (InitProducerIdResponseData) run.ask(ApiKeys.INIT_PRODUCER_ID, (short) 4, request),
                response -> response.errorCode() == 0);
    }

    private void addPartitions() throws IOException {
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(transactionalId)
                .setV3AndBelowProducerId(producerId)
                .setV3AndBelowProducerEpoch(epoch);
        var partitions = IntStream.range(0, run.partitions()).boxed().toList();
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName(run.topic()).setPartitions(partitions));
        var response = (AddPartitionsToTxnResponseData) run.ask(ApiKeys.ADD_PARTITIONS_TO_TXN, (short) 3, request);
        assertThat(response.resultsByTopicV3AndBelow().iterator().next().resultsByPartition())
                .allMatch(result -> result.partitionErrorCode() == 0);
    }

    private void end(Ending ending, Map<Integer, List<SimpleRecord>> lateRecords) throws IOException {
        switch (ending) {
            case COMMIT -> endTransaction(true);
            case ABORT -> endTransaction(false);
            case LEFT_OPEN -> run.transcript().add("left its transaction open");
            case FENCED -> {
                initProducerId();
                try (var connection = run.connect(clientId)) {
                    exchange(connection, List.of(request(lateRecords)));
                }
                endTransaction(true);
            }
        }
    }

    private void endTransaction(boolean commit) throws IOException {
        var request = new EndTxnRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setCommitted(commit);
        short version = (short) (settings.version() < FIRST_VERSION_OF_TRANSACTIONS_2 ? 3 : 5);
        var response = (EndTxnResponseData) run.ask(ApiKeys.END_TXN, version, request);
        String state = Run.until(
                this::transactionState,
                now -> !Set.of("PrepareCommit", "PrepareAbort").contains(now));
        run.transcript()
                .add((commit ? "commit: " : "abort: ")
                        + Errors.forCode(response.errorCode()).name() + ", " + state);
    }

    private String transactionState() throws IOException {
        var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(clientId));
        var response = (DescribeTransactionsResponseData) run.ask(ApiKeys.DESCRIBE_TRANSACTIONS, (short) 0, request);
        return response.transactionStates().getFirst().transactionState();
    }
}
