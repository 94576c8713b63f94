package io.millrace.queues.redrive;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.millrace.api.queues.DeadLetterReport;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.queues.requests.ShareRequests;
import io.millrace.queues.share.DeadLetterSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the dead letters that wait for a redrive, in the partitions that this broker leads. Safe for any thread that may block. */
public final class DeadLetterCounter {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterCounter.class);
    private static final int TALLIES_MAX = 2_000;

    private final ShareRequests requests;
    private final Cache<Key, Entry> tallies = CacheBuilder.newBuilder()
            .expireAfterAccess(Duration.ofHours(1))
            .maximumSize(TALLIES_MAX)
            .build();

    private record Key(String group, Uuid topicId, int partition) {}

    private record Entry(Lock lock, DeadLetterTally tally) {}

    private record Count(long letters, boolean isComplete) {}

    public DeadLetterCounter(ShareRequests requests) {
        this.requests = requests;
    }

    public List<String> groupsWithDeadLetterTopic() {
        return requests.image().get().configs().entrySet().stream()
                .filter(each -> each.getKey().type() == ConfigResource.Type.GROUP)
                .filter(each -> !each.getValue()
                        .getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, "")
                        .isEmpty())
                .map(each -> each.getKey().name())
                .toList();
    }

    /** @param time for all groups together. A later call continues the counts that it has not finished */
    public List<DeadLetterReport.Row> count(List<String> groups, Duration time) {
        long deadlineNanos = System.nanoTime() + time.toNanos();
        Map<String, String> refusals = requests.partitions().deadLetterRefusals();
        return groups.stream()
                .distinct()
                .map(group -> count(group, refusals.getOrDefault(group, ""), deadlineNanos))
                .toList();
    }

    private DeadLetterReport.Row count(String group, String lastRefusal, long deadlineNanos) {
        ClusterImage image = requests.image().get();
        DeadLetterSettings settings = requests.partitions().settings(group).deadLetters();
        String problem = settings.isEnabled() ? Objects.requireNonNullElse(settings.problem(image), "") : "";
        String refusal = problem.isEmpty() ? lastRefusal : "";
        TopicImage topic = image.topics().get(settings.topic());
        if (topic == null || InternalTopics.contains(topic)) {
            return new DeadLetterReport.Row(group, settings.topic(), problem, refusal, 0, 0, 0);
        }
        List<Count> counts = IntStream.range(0, topic.partitions().size())
                .filter(index -> topic.partitions().get(index).leader()
                        == requests.replicas().brokerId())
                .mapToObj(index -> count(new Key(group, topic.id(), index), topic.name(), deadlineNanos))
                .toList();
        return new DeadLetterReport.Row(
                group,
                topic.name(),
                problem,
                refusal,
                counts.stream().mapToLong(Count::letters).sum(),
                topic.partitions().size(),
                (int) counts.stream().filter(Count::isComplete).count());
    }

    private Count count(Key key, String topic, long deadlineNanos) {
        Entry entry = tallies.asMap().computeIfAbsent(key, _ -> new Entry(new ReentrantLock(), new DeadLetterTally()));
        if (!Uninterruptibles.tryLockUninterruptibly(
                entry.lock(), deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            return new Count(0, false);
        }
        try {
            boolean isComplete = entry.tally()
                    .update(
                            LedLog.of(requests.replicas(), topic, key.partition()),
                            new RedrivePositions(
                                    requests.partitions().environment(), key.group(), key.topicId(), key.partition()),
                            requests.image().get(),
                            deadlineNanos);
            return new Count(entry.tally().count(), isComplete);
        } catch (IOException | KafkaException e) {
            LOG.debug("Cannot count all dead letters of {}", key, e);
            return new Count(entry.tally().count(), false);
        } finally {
            entry.lock().unlock();
        }
    }
}
