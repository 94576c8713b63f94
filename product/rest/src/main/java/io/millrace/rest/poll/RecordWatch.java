package io.millrace.rest.poll;

import io.millrace.api.queues.AwaitRecordsCall;
import io.millrace.api.queues.AwaitRecordsCall.Request;
import io.millrace.api.queues.AwaitRecordsCall.Response;
import io.millrace.api.queues.AwaitRecordsCall.Watched;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.rest.RestSources;
import io.millrace.system.BlockingPool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for records for all HTTP requests of this broker, with one long poll at each leader. Its thread owns the state, and ends when it is idle. */
public final class RecordWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RecordWatch.class);

    /** Changes within this time share one poll. */
    private static final long COLLECT_MS = 2;

    /** The interval for following the metadata, and for repeating a failed poll. */
    private static final long CHECK_MS = 500;

    /** A poll, and the one that replaces it. */
    private static final int POLLS_MAX = 2;

    private final RestSources sources;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("http-watch").factory());
    private final Executor localPolls = new BlockingPool("http-watch", 1);
    private final Map<Key, TopicWaiters> topics = new HashMap<>();
    private final Map<Integer, Polls> leaders = new HashMap<>();
    private boolean collecting;

    private record Key(Uuid topicId, String group) {}

    /** The polls at one leader. */
    private static final class Polls {
        List<Watched> latest = List.of();
        int running;
        boolean paused;
    }

    public RecordWatch(RestSources sources) {
        this.sources = sources;
        thread.setKeepAliveTime(5, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
    }

    /** Keeps a waiter until anybody completes its future. Safe for any thread. */
    void add(RecordWaiter waiter) {
        after(0, () -> {
            if (topics.isEmpty()) {
                after(CHECK_MS, this::check);
            }
            TopicWaiters waiters = topics.computeIfAbsent(
                    new Key(waiter.topicId(), waiter.group()),
                    key -> new TopicWaiters(!key.group().isEmpty()));
            waiters.add(waiter);
            var _ = waiter.woken().thenRunAsync(() -> waiters.remove(waiter), thread);
            pollSoon();
        });
    }

    private void after(long delayMs, Runnable task) {
        var _ = thread.schedule(
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException e) {
                        LOG.error("Cannot watch partitions for the HTTP API", e);
                    }
                },
                delayMs,
                TimeUnit.MILLISECONDS);
    }

    private List<PartitionImage> partitions(Key key) {
        return sources.metadata()
                .image()
                .topic(key.topicId())
                .<List<PartitionImage>>map(TopicImage::partitions)
                .orElse(List.of());
    }

    private void check() {
        topics.forEach((key, waiters) -> waiters.resized(partitions(key).size()));
        topics.values().removeIf(TopicWaiters::isEmpty);
        leaders.values().forEach(polls -> polls.paused = false);
        if (!topics.isEmpty()) {
            after(CHECK_MS, this::check);
            pollSoon();
        }
    }

    private void pollSoon() {
        if (!collecting) {
            collecting = true;
            after(COLLECT_MS, this::pollLeaders);
        }
    }

    private void pollLeaders() {
        collecting = false;
        Map<Integer, List<Watched>> wanted = new HashMap<>();
        topics.forEach((key, waiters) -> {
            List<PartitionImage> partitions = partitions(key);
            waiters.offsets().entrySet().stream()
                    .filter(offset -> offset.getKey() < partitions.size())
                    .collect(Collectors.groupingBy(
                            offset -> partitions.get(offset.getKey()).leader(),
                            Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)))
                    .forEach((leader, offsets) -> wanted.computeIfAbsent(leader, _ -> new ArrayList<>())
                            .add(new Watched(key.topicId().toString(), key.group(), offsets)));
        });
        wanted.remove(PartitionImage.NO_LEADER);
        wanted.forEach(this::poll);
    }

    private void poll(int leader, List<Watched> wanted) {
        Polls polls = leaders.computeIfAbsent(leader, _ -> new Polls());
        if (polls.paused || polls.running >= POLLS_MAX || wanted.equals(polls.latest)) {
            return;
        }
        polls.running++;
        polls.latest = wanted;
        var _ = send(leader, new Request(sources.broker().id(), wanted))
                .whenComplete((response, failure) -> after(0, () -> {
                    polls.running--;
                    polls.latest = wanted.equals(polls.latest) ? List.of() : polls.latest;
                    polls.paused = response == null;
                    if (response == null) {
                        LOG.debug("Cannot wait for records at broker {}", leader, failure);
                    } else {
                        response.topics().forEach(topic -> grown(topic, topic.offsets()));
                    }
                    pollSoon();
                }));
    }

    private void grown(Watched topic, Map<Integer, Long> ends) {
        TopicWaiters waiters = topics.get(new Key(Uuid.fromString(topic.topicId()), topic.group()));
        if (waiters != null) {
            waiters.grown(ends);
        }
    }

    private CompletableFuture<Response> send(int leader, Request request) {
        var type = AwaitRecordsCall.TYPE;
        if (leader != sources.broker().id()) {
            return sources.broker()
                    .peers()
                    .operations(leader, null)
                    .find(type, request)
                    .thenApply(Optional::orElseThrow);
        }
        OperationDispatcher local = sources.broker().operations();
        return CompletableFuture.completedFuture(local.find(type.name()).orElseThrow())
                .thenComposeAsync(
                        operation -> local.dispatch(operation, local.asBroker(), type.call(request, true)), localPolls)
                .thenApply(reply -> type.response().decode(reply.bodyOrThrow()));
    }
}
