package io.millrace.queues.share;

import io.millrace.broker.access.DeadLetterUser;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.protocol.LeaderClient;
import io.millrace.queues.delivery.DeadLetters;
import io.millrace.queues.share.DeadLetterBatches.Batch;
import io.millrace.remote.read.DamagedRemoteRecordsException;
import io.millrace.remote.read.RemoteUnavailableException;
import io.millrace.replication.partition.Partition;
import io.millrace.security.acl.ClientAccess;
import io.millrace.system.UntrustedText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the records that a share group has given up to its dead-letter topic (KIP-1191). A record stays unfinished until
 * the topic has its whole letter, and does not hold up the letters of other records. Blocks.
 *
 * @param reasons those that workers have given, by offset
 * @param finished receives the records that need no further attempt
 * @param refused receives the reason if letters wait for an administrator, and an empty text if none do
 */
record DeadLetterWriter(
        ShareEnvironment environment,
        SharePartitionKey key,
        Partition source,
        Map<Long, String> reasons,
        Consumer<DeadLetters> finished,
        Consumer<String> refused) {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);
    private static final int TIMEOUT_MS = 30_000;
    /** An encoded letter is outside the budget of records while it is sent, because the receiver needs that budget, too. */
    private static final int BATCH_BYTES_MAX = Math.clamp(Runtime.getRuntime().maxMemory() / 8, 1, 1 << 30);

    private static final int LARGE_BATCH_BYTES = 2 << 20;
    /** Lets one writer of the process at a time copy into topics that allow large batches. */
    private static final Lock LARGE_BATCHES = new ReentrantLock(true);

    /** Adds the next letters to batches. */
    private interface Contents {
        void add(DeadLetterRecords records, DeadLetterBatches batches) throws IOException;
    }

    /** Returns false if some of the records need another attempt later. */
    boolean write(List<DeadLetters> all) {
        ClusterImage image = environment.image().get();
        DeadLetterSettings settings =
                environment.defaults().of(image, key.groupId()).deadLetters();
        if (!settings.isSet()) {
            return waitFor("of the group", setupAdvice());
        }
        if (!settings.isEnabled()) {
            refused.accept("");
            drop(all);
            return true;
        }
        String problem = settings.problem(image);
        if (problem != null) {
            return waitFor(settings.topic(), problem);
        }
        boolean isMissing = !image.topics().containsKey(settings.topic());
        Optional<DeadLetterUser> user = DeadLetterUser.of(image, key.groupId(), environment.authorizer());
        Optional<String> refusal =
                user.flatMap(each -> each.refusal(key.groupId(), sourceTopic(), settings.topic(), isMissing));
        if (refusal.isPresent()) {
            return waitFor(settings.topic(), refusal.get());
        }
        if (isMissing) {
            refused.accept("");
            environment
                    .createDeadLetterTopic()
                    .accept(settings.topic(), user.map(DeadLetterUser::access).orElse(ClientAccess.UNRESTRICTED));
            return false;
        }
        Contents contents = settings.copiesRecords() ? DeadLetterRecords::addCopies : DeadLetterRecords::addReferences;
        try {
            List<String> refusals = new ArrayList<>();
            for (DeadLetters letters : all) {
                write(settings.topic(), letters, contents, true, refusals);
            }
            if (!refusals.isEmpty()) {
                return waitFor(
                        settings.topic(),
                        refusals.getFirst()
                                + (settings.copiesRecords()
                                        ? " For letters without contents, set " + GroupConfigs.DEAD_LETTER_COPY
                                                + "=false for the group."
                                        : ""));
            }
            refused.accept("");
            return true;
        } catch (PolicyViolationException e) {
            return waitFor(
                    settings.topic(),
                    "The topic takes no records now. It may be read-only, which 'millrace standby status' shows. To see whether it has reached a limit, run: millrace quota list --prefix "
                            + settings.topic());
        } catch (RemoteUnavailableException | DamagedRemoteRecordsException e) {
            LOG.info("{}: records wait for their copy to the dead-letter topic: {}", key, e.getMessage());
        } catch (RetriableException e) {
            LOG.warn(
                    "{}: records wait until the dead-letter topic {} is available: {}",
                    key,
                    settings.topic(),
                    e.getMessage());
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "{}: records wait, because they cannot be written to the dead-letter topic {}",
                    key,
                    settings.topic(),
                    e);
        }
        refused.accept("");
        return false;
    }

    private String setupAdvice() {
        String group = UntrustedText.shellWord(key.groupId());
        return "Set one up with: millrace queue create " + group + " --topic " + sourceTopic()
                + " (to drop such jobs instead: millrace config set --group " + group + ' '
                + GroupConfigs.DEAD_LETTER_TOPIC + "=)";
    }

    private boolean waitFor(String topic, String refusal) {
        refused.accept(refusal);
        environment.deadLetterCounts().refused().increment();
        LOG.warn("{}: records wait for the dead-letter topic {}: {}", key, topic, refusal);
        return false;
    }

    private String sourceTopic() {
        return environment
                .image()
                .get()
                .topicNames()
                .getOrDefault(key.topicId(), key.topicId().toString());
    }

    /**
     * @param shares whether letters may share a batch
     * @param refusals receives the reasons why records got no letter
     */
    private void write(String topic, DeadLetters letters, Contents contents, boolean shares, List<String> refusals)
            throws IOException {
        DeadLetterRecords records =
                new DeadLetterRecords(key.groupId(), sourceTopic(), source, environment.reads(), letters, reasons);
        int bytesMax = Math.min(BATCH_BYTES_MAX, environment.maxMessageBytes().applyAsInt(topic));
        Lock lock = bytesMax > LARGE_BATCH_BYTES ? LARGE_BATCHES : new ReentrantLock();
        for (long offset = letters.firstOffset(); offset <= letters.lastOffset(); ) {
            DeadLetterBatches batches = new DeadLetterBatches(offset, bytesMax, shares);
            lock.lock();
            try {
                contents.add(records, batches);
                for (Batch batch : batches.finish()) {
                    DeadLetters part = new DeadLetters(
                            batch.firstOffset(), batch.lastOffset(), letters.deliveryCount(), letters.isRejected());
                    send(topic, batch, part, contents, refusals);
                }
            } finally {
                lock.unlock();
            }
            if (!batches.skipReason().isEmpty()) {
                refusals.add(batches.skipReason());
            }
            offset = batches.nextOffset();
        }
    }

    private void send(String topic, Batch batch, DeadLetters part, Contents contents, List<String> refusals)
            throws IOException {
        TopicImage found = environment.image().get().topics().get(topic);
        Errors error = found == null
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : produce(found, key.partition() % found.partitions().size(), batch.records());
        if (error == Errors.NONE) {
            written(topic, batch);
            finished.accept(part);
        } else if (error == Errors.POLICY_VIOLATION
                || (error.exception() instanceof RetriableException && error != Errors.CORRUPT_MESSAGE)) {
            throw error.exception();
        } else if (batch.count() > 1) {
            write(topic, part, contents, false, refusals);
        } else {
            refusals.add("The topic has refused the letter of offset " + part.firstOffset() + " with " + error
                    + ". Check its cleanup.policy, max.message.bytes and schema validation.");
        }
    }

    private void written(String topic, Batch batch) {
        environment.deadLetterCounts().written().add(batch.count() - batch.omissions());
        environment.deadLetterCounts().incomplete().add(batch.omissions());
        if (batch.omissions() > 0) {
            LOG.warn(
                    "{}: {} of the records from offset {} to {} are in the dead-letter topic {} without their contents,"
                            + " because they were deleted before.",
                    key,
                    batch.omissions(),
                    batch.firstOffset(),
                    batch.lastOffset(),
                    topic);
        }
    }

    private void drop(List<DeadLetters> all) {
        long count = all.stream()
                .mapToLong(letters -> letters.lastOffset() - letters.firstOffset() + 1)
                .sum();
        LOG.warn(
                "{}: dropped {} records from offset {} to {} that were given up, because the group has set an empty dead-letter topic",
                key,
                count,
                all.getFirst().firstOffset(),
                all.getLast().lastOffset());
        environment.deadLetterCounts().dropped().add(count);
        all.forEach(finished);
    }

    private Errors produce(TopicImage topic, int partition, MemoryRecords records) {
        int leader = topic.partitions().get(partition).leader();
        if (leader < 0) {
            return Errors.LEADER_NOT_AVAILABLE;
        }
        return new LeaderClient(environment.brokers(), leader)
                .produce(topic.id(), partition, records, TIMEOUT_MS)
                .thenApply(result -> Errors.forCode(result.errorCode()))
                .exceptionally(_ -> Errors.NETWORK_EXCEPTION)
                .join();
    }
}
