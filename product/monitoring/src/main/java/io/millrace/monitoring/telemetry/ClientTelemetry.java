package io.millrace.monitoring.telemetry;

import io.millrace.metadata.ClusterImage;
import io.millrace.monitoring.telemetry.PushSchedule.Push;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TelemetryTooLargeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells clients which metrics to push, and stores the metrics that they push (KIP-714). Thread-safe. */
public final class ClientTelemetry {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTelemetry.class);

    /** Further clients replace those that have sent no request for the longest time. */
    private static final int CLIENTS_MAX = 16_384;
    /** Metrics compress well: most of their bytes are names. */
    private static final int COMPRESSION_RATIO_MAX = 8;
    /** A client is late if it has not pushed for this many intervals. */
    private static final int INTERVALS_MAX = 3;
    /** Scrapes must see the last values of clients that run for a short time. */
    private static final long KEPT_MS_MIN = 60_000;

    private final MetricsSubscriptions subscriptions;
    private final int pushBytesMax;
    private final PushedMetrics pushed;
    /** Guarded by itself. */
    private final Map<Uuid, PushSchedule> schedules = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Uuid, PushSchedule> eldest) {
            return size() > CLIENTS_MAX;
        }
    };
    /** Held while a push is decoded, so that the memory for decoded pushes is bounded. */
    private final ReentrantLock decoding = new ReentrantLock();

    /** @param pushBytesMax {@code telemetry.max.bytes} */
    public ClientTelemetry(Supplier<ClusterImage> image, int pushBytesMax, PushedMetrics pushed) {
        this.subscriptions = new MetricsSubscriptions(image);
        this.pushBytesMax = pushBytesMax;
        this.pushed = pushed;
    }

    /** @param requested valid if there is no error */
    public record Subscribed(Errors error, RequestedMetrics requested) {}

    public int pushBytesMax() {
        return pushBytesMax;
    }

    /** Answers a client that asks which metrics to push. */
    public Subscribed subscribe(TelemetryClient client, long nowMs) {
        RequestedMetrics requested = subscriptions.of(client);
        synchronized (schedules) {
            return new Subscribed(schedule(client, requested).subscribe(nowMs), requested);
        }
    }

    /** Decides whether a push is accepted. If so, {@link #store} has to follow. */
    public Errors accept(
            TelemetryClient client, int subscriptionId, int compression, int bytes, boolean terminating, long nowMs) {
        RequestedMetrics requested = subscriptions.of(client);
        synchronized (schedules) {
            return schedule(client, requested)
                    .push(new Push(subscriptionId, compression, bytes, terminating), pushBytesMax, nowMs);
        }
    }

    /** A client whose subscription has changed may send its next requests at once. */
    private PushSchedule schedule(TelemetryClient client, RequestedMetrics requested) {
        PushSchedule known = schedules.get(client.instanceId());
        if (known != null && known.requested().equals(requested)) {
            return known;
        }
        PushSchedule created = new PushSchedule(requested);
        schedules.put(client.instanceId(), created);
        return created;
    }

    /** Decodes and stores the metrics of an accepted push. Takes some milliseconds for large ones. */
    public Errors store(
            TelemetryClient client, ByteBuffer metrics, CompressionType compression, boolean terminating, long nowMs) {
        decoding.lock();
        try {
            long keptMs = terminating
                    ? 0
                    : (long) INTERVALS_MAX * subscriptions.of(client).intervalMs();
            pushed.put(
                    client.instanceId(),
                    OtlpDecoder.decode(client, metrics, compression, decodedBytesMax()),
                    nowMs + Math.max(KEPT_MS_MIN, keptMs),
                    nowMs);
            return Errors.NONE;
        } catch (TelemetryTooLargeException | InvalidRecordException e) {
            LOG.debug("Rejected the metrics of client {}", client.clientId(), e);
            return Errors.forException(e);
        } finally {
            decoding.unlock();
        }
    }

    private int decodedBytesMax() {
        return (int) Math.min(Integer.MAX_VALUE - 8, (long) COMPRESSION_RATIO_MAX * pushBytesMax);
    }
}
