package io.millrace.broker.verification;

import io.millrace.broker.verification.TransactionLookup.TransactionPartition;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.ErrorMapping;
import io.millrace.protocol.RecordImport;
import io.millrace.protocol.TransactionMarker;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.verification.LogProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts hanging transactions (KIP-664): those that are open in partitions of this broker for longer than
 * transaction.max.timeout.ms and unknown to every transaction coordinator. Consumers with read_committed would wait for
 * them forever. Such a transaction dates from before batches were verified, or the log of its coordinator has lost it.
 *
 * <p>A transaction must be unknown in two consecutive checks, because it may move from one coordinator to another
 * during a check. The abort marker is only written if its producer has not become active again.
 *
 * <p>Imported and restored transactions stay open: another cluster has decided them, and their markers are copied later.
 */
public final class HangingTransactionAborter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HangingTransactionAborter.class);
    private static final long INTERVAL_MS_MAX = 300_000;

    private final Replicas replicas;
    private final MetadataLog metadata;
    private final TransactionLookup coordinators;
    private final LocalMarkerWriter markers;
    private final long intervalMs;
    private final long idleMsMax;
    private final AtomicLong abortedCount = new AtomicLong();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("hung-transactions").unstarted(this::run);
    private Set<HangingTransaction> suspects = Set.of();

    /** @param transactionMsMax transaction.max.timeout.ms */
    public HangingTransactionAborter(
            Replicas replicas,
            MetadataLog metadata,
            BrokerRequests brokers,
            LocalMarkerWriter markers,
            long transactionMsMax) {
        this.replicas = replicas;
        this.metadata = metadata;
        this.coordinators = new TransactionLookup(brokers, metadata::image);
        this.markers = markers;
        this.intervalMs = Math.min(transactionMsMax, INTERVAL_MS_MAX);
        this.idleMsMax = transactionMsMax + intervalMs;
    }

    /**
     * An open transaction with the state of its producer. Not equal to an earlier one if the producer has been active
     * since.
     */
    private record HangingTransaction(Partition partition, LogProducer producer) {
        TransactionPartition transactionPartition() {
            return new TransactionPartition(
                    producer.producerId(), partition.id().topicPartition());
        }
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!Thread.interrupted()) {
                Thread.sleep(intervalMs);
                check(metadata.clock().expiryMs());
            }
        } catch (InterruptedException interrupted) {
            LOG.debug("The broker is shutting down", interrupted);
        }
    }

    /** Number of transactions aborted since startup. */
    public long abortedCount() {
        return abortedCount.get();
    }

    /** Checks all partitions once, and aborts the transactions that were already hanging in the previous check. */
    public void check(long nowMs) throws InterruptedException {
        try {
            Set<HangingTransaction> open = idleTransactions(nowMs - idleMsMax);
            Set<Long> producers = open.stream()
                    .map(transaction -> transaction.producer().producerId())
                    .collect(Collectors.toSet());
            Set<TransactionPartition> known = open.isEmpty() ? Set.of() : coordinators.partitionsOf(producers);
            open.removeIf(transaction -> known.contains(transaction.transactionPartition()));
            for (HangingTransaction transaction : open) {
                if (suspects.contains(transaction)) {
                    abort(transaction, nowMs);
                }
            }
            suspects = open;
        } catch (IOException | ExecutionException e) {
            LOG.warn("Cannot check for hanging transactions. The next check is in {} s", intervalMs / 1000, e);
        }
    }

    private Set<HangingTransaction> idleTransactions(long lastActiveMsMax)
            throws ExecutionException, InterruptedException {
        Set<HangingTransaction> open = new HashSet<>();
        for (Partition partition : partitionsWithOpenTransactions()) {
            for (LogProducer producer : producersOf(partition.logIfOpen())) {
                if (producer.transactionStart() >= 0
                        && producer.lastActiveMs() <= lastActiveMsMax
                        && producer.producerId()
                                >= metadata.image().remote().restorePoints().inheritedProducerIds()
                        && !RecordImport.isImported(producer.producerId())) {
                    open.add(new HangingTransaction(partition, producer));
                }
            }
        }
        return open;
    }

    /** Returns no producers for a log that was deleted meanwhile, so that the check goes on with the other logs. */
    private static List<LogProducer> producersOf(@Nullable PartitionLog log)
            throws ExecutionException, InterruptedException {
        try {
            return log == null ? List.of() : log.producers().get();
        } catch (ExecutionException e) {
            if (ErrorMapping.isLogDeleted(e)) {
                return List.of();
            }
            throw e;
        }
    }

    /**
     * Partitions that this broker leads and that have open transactions. Logs that are not open have no readers that
     * could wait.
     */
    private List<Partition> partitionsWithOpenTransactions() {
        List<Partition> partitions = new ArrayList<>();
        for (TopicImage topic : metadata.image().topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                Partition partition = replicas.partition(topic.name(), index);
                PartitionLog log = partition == null ? null : partition.logIfOpen();
                if (partition != null
                        && log != null
                        && !partition.isCopy()
                        && log.firstUnstableOffset().isPresent()
                        && partition.check(-1) == Errors.NONE) {
                    partitions.add(partition);
                }
            }
        }
        return partitions;
    }

    private void abort(HangingTransaction transaction, long nowMs) throws ExecutionException, InterruptedException {
        LogProducer producer = transaction.producer();
        Errors result = markers.write(
                        transaction.partition(),
                        producer.producerId(),
                        producer.epoch(),
                        new TransactionMarker(false, Math.max(0, producer.coordinatorEpoch())),
                        TransactionVerificationState.abandoned(producer.lastActiveMs()))
                .get();
        if (result == Errors.NONE) {
            abortedCount.incrementAndGet();
            LOG.warn(
                    "{}: aborted a hung transaction of producer {} with epoch {}: open since offset {}, no records for"
                            + " {} s, and unknown to every transaction coordinator",
                    transaction.partition().id(),
                    producer.producerId(),
                    producer.epoch(),
                    producer.transactionStart(),
                    (nowMs - producer.lastActiveMs()) / 1000);
        } else if (transaction.partition().check(-1) == Errors.NONE) { // else it was deleted or has a new leader
            LOG.warn(
                    "{}: cannot abort a hung transaction: {}. The next check tries again",
                    transaction.partition().id(),
                    result);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
