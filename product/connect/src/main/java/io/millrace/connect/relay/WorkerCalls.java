package io.millrace.connect.relay;

import io.millrace.api.connector.WorkerCall;
import io.millrace.api.connector.WorkerCall.Reply;
import io.millrace.protocol.ConnectTopics;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.BlockingPool;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends calls and notices to other workers, and answers the calls for this one. Safe for any thread. */
public final class WorkerCalls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerCalls.class);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    /** The sender of an older call has given up, or is about to. */
    private static final long AGE_MS_MAX = 20_000;

    /** Kafka Connect repeats a request to a leader that has gone only after this time. */
    private static final long REPLY_SECONDS_MAX = 30;

    private final WorkerTopics topics;
    private final Map<String, CompletableFuture<Reply>> awaited = new ConcurrentHashMap<>();
    private final Map<String, Consumer<String>> listeners = new ConcurrentHashMap<>();
    private final BlockingPool handlers = new BlockingPool("worker-call", BlockingPool.MANY_TASKS);
    private @Nullable Thread reader;

    public WorkerCalls(WorkerTopics topics) {
        this.topics = topics;
    }

    /** The id of the worker that advertises a URL. */
    public static String workerId(URI url) {
        return url.getHost() + ':' + url.getPort();
    }

    /** Starts to answer the calls that are written from now on. */
    public synchronized void serve(String workerId, Function<WorkerCall, Reply> api) {
        long start = topics.send(ConnectTopics.CALLS, "", new byte[0]); // also finds the time of the brokers
        KafkaConsumer<String, String> consumer = topics.openConsumer();
        consumer.assign(List.of(ConnectTopics.CALLS));
        consumer.seek(ConnectTopics.CALLS, start);
        reader = Thread.ofPlatform().daemon().name("worker-calls").start(() -> read(consumer, workerId, api));
    }

    private void read(KafkaConsumer<String, String> consumer, String workerId, Function<WorkerCall, Reply> api) {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    consumer.poll(POLL_TIMEOUT).forEach(record -> take(record, workerId, api));
                } catch (InterruptException closed) {
                    break;
                } catch (KafkaException e) {
                    LOG.warn("Cannot read {}, and will try again: {}", ConnectTopics.CALLS.topic(), e.toString());
                    Utils.sleep(POLL_TIMEOUT.toMillis());
                }
            }
        } finally {
            Thread.interrupted(); // the consumer does not close on an interrupted thread
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private void take(ConsumerRecord<String, String> record, String workerId, Function<WorkerCall, Reply> api) {
        if (record.key() == null || record.value() == null) {
            return;
        }
        try {
            CompletableFuture<Reply> caller = awaited.get(record.key());
            Consumer<String> listener = listeners.get(record.key());
            if (listener != null) {
                listener.accept(record.value());
            } else if (caller != null) {
                caller.complete(RecordJson.read(Reply.class, record.value()));
            } else if (record.key().equals(workerId)) {
                WorkerCall call = RecordJson.read(WorkerCall.class, record.value());
                handlers.execute(() -> answer(call, record.timestamp(), api));
            }
        } catch (IllegalArgumentException | RejectedExecutionException e) {
            LOG.warn(
                    "Skipping offset {} of {}: {}",
                    record.offset(),
                    record.topic(),
                    e.getClass().getSimpleName());
        }
    }

    private void answer(WorkerCall call, long writtenMs, Function<WorkerCall, Reply> api) {
        Reply reply = topics.brokerTimeMs() - writtenMs > AGE_MS_MAX
                ? Reply.failed(503, "The request has reached the worker too late, and has changed nothing. Try again")
                : api.apply(call);
        try {
            topics.send(ConnectTopics.CALLS, call.id(), Utils.utf8(RecordJson.write(reply)));
        } catch (KafkaException e) {
            LOG.warn("Cannot send the reply to {}: {}", call, e.toString());
        }
    }

    /** Passes on the notices of all workers with this key, on the thread that reads the topic. */
    public void listen(String key, Consumer<String> listener) {
        listeners.put(key, listener);
    }

    /** @throws KafkaException if the notice may not have been written */
    public void announce(String key, String notice) {
        topics.send(ConnectTopics.CALLS, key, Utils.utf8(notice));
    }

    Reply call(String workerId, WorkerCall call) {
        var reply = new CompletableFuture<Reply>();
        awaited.put(call.id(), reply);
        try {
            topics.send(ConnectTopics.CALLS, workerId, Utils.utf8(RecordJson.write(call)));
            return reply.get(REPLY_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (KafkaException | ExecutionException | TimeoutException e) {
            return Reply.failed(500, "The worker " + workerId + " has not answered " + call + ": " + e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            awaited.remove(call.id());
        }
    }

    @Override
    public synchronized void close() {
        if (reader != null) {
            reader.interrupt();
        }
        handlers.shutdown();
    }
}
