package io.millrace.admin.key;

import io.millrace.broker.operation.OperationContext;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.ClusterKeyRotation;
import io.millrace.metadata.state.ClusterKeyRotation.Phase;
import io.millrace.metadata.state.StateScope.Single;
import io.millrace.security.ClusterKey;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the steps of {@link RotationRules}. Each round starts from the metadata and the key files, so any controller continues where
 * another has stopped. Owned by the thread of its timer.
 */
public final class RotationDriver {
    private static final Logger LOG = LoggerFactory.getLogger(RotationDriver.class);
    private static final long ROUND_MS = 500;
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LocalKeys keys;
    private final OperationContext cluster;
    private final boolean requiresTls;
    private long quietUntilNanos = System.nanoTime();

    /**
     * @param cluster calls operations with the rights of this broker
     * @param requiresTls whether all connections to other brokers have TLS. Otherwise this broker sends no key
     */
    public RotationDriver(LocalKeys keys, OperationContext cluster, boolean requiresTls) {
        this.keys = keys;
        this.cluster = cluster;
        this.requiresTls = requiresTls;
    }

    public void runOn(ScheduledExecutorService timer) {
        var _ = timer.scheduleWithFixedDelay(this::attemptRound, 0, ROUND_MS, TimeUnit.MILLISECONDS);
    }

    private void attemptRound() {
        try {
            Optional<ClusterKeyRotation> rotation = keys.rotation();
            if (rotation.isPresent()) {
                var _ = keys.follow();
                if (rotation.get().phase() != Phase.DONE && requiresTls && isController()) {
                    round(rotation.get());
                }
            }
        } catch (IOException | RuntimeException e) {
            report(e.toString());
        }
    }

    private void report(String failure) {
        if (System.nanoTime() - quietUntilNanos >= 0) {
            quietUntilNanos = System.nanoTime() + QUIET_NANOS;
            LOG.warn("A step of the rotation of the cluster key has failed, and is repeated: {}", failure);
        }
    }

    private boolean isController() {
        return cluster.dispatcher().controller().getAsInt()
                == cluster.dispatcher().brokerId();
    }

    private void round(ClusterKeyRotation rotation) throws IOException {
        if (RotationRules.needsKey(rotation, keys.secrets())) {
            ClusterKey key = ClusterKey.random();
            commit(RotationRules.withKey(rotation, key.fingerprint(), brokerIds()));
            keys.offer(key);
            return;
        }
        Map<Integer, List<String>> answers = new HashMap<>();
        for (BrokerRegistration broker : keys.metadata().image().brokers().values()) {
            try {
                if (!broker.fenced()) {
                    answers.put(broker.id(), update(broker.id(), rotation));
                }
            } catch (ApiException e) {
                report("broker " + broker.id() + ": " + e.getMessage());
            }
        }
        ClusterKeyRotation next = RotationRules.after(rotation, brokerIds(), answers);
        if (!next.equals(rotation)) {
            commit(next);
        }
    }

    /** Sends the new key to a broker that lacks it. Returns the fingerprints of that broker's keys. */
    private List<String> update(int broker, ClusterKeyRotation rotation) {
        List<String> held = held(broker);
        Optional<ClusterKey> key = RotationRules.newKey(rotation, keys.secrets());
        if (key.isEmpty() || held.contains(rotation.fingerprint())) {
            return held;
        }
        var _ = cluster.call(
                StoreKeyOperation.TYPE,
                new StoreKeyOperation.Request(broker, key.get().text()));
        return held(broker);
    }

    private List<String> held(int broker) {
        return cluster.call(CheckKeysOperation.TYPE, new CheckKeysOperation.Request(broker))
                .fingerprints();
    }

    private Set<Integer> brokerIds() {
        return keys.metadata().image().brokers().keySet();
    }

    private void commit(ClusterKeyRotation next) {
        cluster.submit(new ChangeState(StateParts.KEY_ROTATION.set(Single.KEY, next)))
                .join();
        if (keys.rotation().equals(Optional.of(next))) {
            LOG.info(
                    "Rotation {} of the cluster key: {}{}",
                    next.number(),
                    next.phase(),
                    next.waitingFor().isEmpty() ? "" : "; waiting for " + next.waitingFor());
        }
    }
}
