package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the heartbeats of brokers (KIP-631), and decides who is fenced or unfenced and who may shut down. The state is not replicated: a new
 * controller starts with a full session for each broker. So does a controller that was suspended itself, because it could not receive heartbeats.
 *
 * <p>Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
public final class BrokerLiveness {
    /** Part of a session for which connections must be refused before the broker counts as stopped. */
    private static final int REFUSED_PART = 40;

    /** Part of a session within which a running broker sends its first heartbeat to a new controller. */
    private static final int FIRST_HEARTBEAT_PART = 9;

    private final long sessionNanos;
    private final Map<Integer, Session> sessions = new HashMap<>();
    /** For each broker in controlled shutdown, the image version that the others must have applied before it stops. */
    private final Map<Integer, Long> shutdownVersions = new HashMap<>();

    private Map<Integer, Long> refusedSince = Map.of();
    private Set<Integer> unreachable = Set.of();
    private long lastCheck;
    private long formerControllerEpoch = -1;

    /** @param sessionNanos a broker without a heartbeat for this long is fenced */
    public BrokerLiveness(long sessionNanos) {
        this.sessionNanos = sessionNanos;
    }

    /** @param version image version of the last heartbeat, 0 if there was none */
    private record Session(long epoch, long lastHeartbeat, long version) {}

    /**
     * A heartbeat of a broker.
     *
     * @param version of the image that the broker has applied
     * @param wantFence the broker is not ready to serve, or temporarily unable to. Others should lead its partitions if possible
     * @param wantShutdown the broker requests a controlled shutdown
     * @param failedDirectories ids of log directories that have failed
     * @param latencyNanos see {@link LeaderRamp#report}
     */
    public record Heartbeat(
            int brokerId,
            long brokerEpoch,
            long version,
            boolean wantFence,
            boolean wantShutdown,
            List<Uuid> failedDirectories,
            long latencyNanos) {
        public Heartbeat {
            failedDirectories = List.copyOf(failedDirectories);
        }
    }

    /**
     * The response to a heartbeat.
     *
     * @param caughtUp whether the broker has applied its own registration
     * @param shouldShutDown whether the broker can stop, because no other broker relies on it
     * @param commands to be applied before the response is sent
     */
    public record HeartbeatResponse(
            Errors error, boolean caughtUp, boolean fenced, boolean shouldShutDown, List<MetadataCommand> commands) {
        static HeartbeatResponse error(Errors error) {
            return new HeartbeatResponse(error, false, true, false, List.of());
        }
    }

    /**
     * Sets the brokers whose address refuses connections. Their sessions end early, as soon as it is certain that they have stopped.
     *
     * @param since by broker id, the time of the first refused connection
     */
    public void setRefusedSince(Map<Integer, Long> since) {
        refusedSince = Map.copyOf(since);
    }

    /**
     * Sets the brokers that send heartbeats, but that the controller cannot connect to. They are fenced until it can, unless they are half of
     * all brokers: then the fault is more likely the controller's.
     */
    public void setUnreachable(Set<Integer> brokers, ClusterImage image) {
        unreachable = 2 * brokers.size() < image.brokers().size() ? Set.copyOf(brokers) : Set.of();
    }

    /** Names the controller before this one. All brokers used its address, so a refused connection does not mean that the address is wrong. */
    public void setFormerController(BrokerRegistration broker) {
        formerControllerEpoch = broker.epoch();
    }

    /** Starts a full session for each broker, when this broker has become the controller. */
    public void reset(ClusterImage image, long now) {
        sessions.clear();
        shutdownVersions.clear();
        lastCheck = now;
        image.brokers().values().forEach(broker -> startSession(broker, now));
    }

    private void startSession(BrokerRegistration broker, long now) {
        sessions.put(broker.id(), new Session(broker.epoch(), now, 0));
    }

    public HeartbeatResponse heartbeat(Heartbeat heartbeat, ClusterImage image, long now) {
        @Nullable BrokerRegistration broker = image.brokers().get(heartbeat.brokerId());
        if (broker == null || broker.epoch() != heartbeat.brokerEpoch()) {
            return HeartbeatResponse.error(Errors.STALE_BROKER_EPOCH);
        }
        sessions.put(broker.id(), new Session(broker.epoch(), now, heartbeat.version()));
        if (broker.state() != BrokerState.CONTROLLED_SHUTDOWN) {
            shutdownVersions.remove(broker.id());
        }
        boolean caughtUp = heartbeat.version() >= broker.epoch();
        Transition next = transition(heartbeat, broker, caughtUp, image, now);
        List<MetadataCommand> commands = new ArrayList<>();
        failedDirectories(heartbeat, broker).ifPresent(commands::add);
        if (next.state() != broker.state()) {
            commands.add(new ChangeBrokerState(broker.id(), broker.epoch(), next.state()));
        }
        return new HeartbeatResponse(
                Errors.NONE, caughtUp, next.state() == BrokerState.FENCED, next.shouldShutDown(), commands);
    }

    private record Transition(BrokerState state, boolean shouldShutDown) {}

    private Transition transition(
            Heartbeat heartbeat, BrokerRegistration broker, boolean caughtUp, ClusterImage image, long now) {
        boolean wantFence = heartbeat.wantFence() || unreachable.contains(broker.id());
        return switch (broker.state()) {
            case FENCED -> {
                boolean canUnfence = caughtUp && !wantFence && !heartbeat.wantShutdown();
                yield new Transition(canUnfence ? BrokerState.UNFENCED : BrokerState.FENCED, heartbeat.wantShutdown());
            }
            case UNFENCED -> {
                if (wantFence && hasOtherActiveBroker(broker.id(), image)) {
                    yield new Transition(BrokerState.FENCED, heartbeat.wantShutdown());
                }
                yield new Transition(
                        heartbeat.wantShutdown() ? BrokerState.CONTROLLED_SHUTDOWN : BrokerState.UNFENCED, false);
            }
            case CONTROLLED_SHUTDOWN -> {
                long version = shutdownVersions.computeIfAbsent(broker.id(), id -> image.version());
                boolean shouldShutDown = othersHaveApplied(version, image, now);
                yield new Transition(
                        shouldShutDown ? BrokerState.FENCED : BrokerState.CONTROLLED_SHUTDOWN, shouldShutDown);
            }
        };
    }

    private static boolean hasOtherActiveBroker(int exceptId, ClusterImage image) {
        return image.brokers().values().stream().anyMatch(broker -> broker.active() && broker.id() != exceptId);
    }

    /** Ignores brokers whose session has expired. A broker in controlled shutdown is not active, so it does not wait for itself. */
    private boolean othersHaveApplied(long version, ClusterImage image, long now) {
        return image.brokers().values().stream()
                .filter(BrokerRegistration::active)
                .allMatch(broker -> {
                    @Nullable Session session = sessions.get(broker.id());
                    return session == null || isExpired(broker.id(), session, now) || session.version() >= version;
                });
    }

    /** If all directories have failed, the broker stops by itself. */
    private static Optional<MetadataCommand> failedDirectories(Heartbeat heartbeat, BrokerRegistration broker) {
        Set<Uuid> failed = new HashSet<>(heartbeat.failedDirectories());
        failed.retainAll(broker.directories());
        boolean haveAllFailed = failed.size() == broker.directories().size();
        return failed.isEmpty() || haveAllFailed
                ? Optional.empty()
                : Optional.of(new MarkDirectoriesOffline(
                        broker.id(), broker.epoch(), failed.stream().sorted().toList()));
    }

    /** Returns commands that fence the brokers whose session has expired, the one with the oldest heartbeat first. Called several times a session. */
    public List<ChangeBrokerState> fenceExpired(ClusterImage image, long now) {
        boolean wasSuspended = now - lastCheck > sessionNanos / 2;
        lastCheck = now;
        List<BrokerRegistration> expired = new ArrayList<>();
        for (BrokerRegistration broker : image.brokers().values()) {
            @Nullable Session session = sessions.get(broker.id());
            if (session == null || session.epoch() != broker.epoch() || wasSuspended) {
                startSession(broker, now);
            } else if (isExpired(broker.id(), session, now) && !broker.fenced()) {
                expired.add(broker);
            }
        }
        sessions.keySet().retainAll(image.brokers().keySet());
        shutdownVersions.keySet().retainAll(image.brokers().keySet());
        expired.sort((one, other) -> Long.compare(lastHeartbeat(one), lastHeartbeat(other)));
        return expired.stream()
                .map(broker -> new ChangeBrokerState(broker.id(), broker.epoch(), BrokerState.FENCED))
                .toList();
    }

    /**
     * Returns the unfenced brokers whose heartbeats are overdue, before their sessions expire. One that has sent none to this controller
     * gets longer, because it may be starting.
     *
     * @param intervalNanos between two heartbeats of a broker
     */
    public Set<Integer> overdue(ClusterImage image, long intervalNanos, long now) {
        long latest = sessionNanos - sessionNanos / FIRST_HEARTBEAT_PART;
        long usual = Math.min(latest, Math.max(sessionNanos / 2, 2 * intervalNanos));
        Set<Integer> overdue = new HashSet<>();
        sessions.forEach((id, session) -> {
            if (now - session.lastHeartbeat() >= (session.version() > 0 ? usual : latest) && image.isActiveBroker(id)) {
                overdue.add(id);
            }
        });
        return overdue;
    }

    /**
     * Returns the time for which no broker can become {@linkplain #overdue overdue}, and no session can expire unless connections are refused. It is so
     * short that the pause until the next check is not taken for a suspension.
     */
    public long nanosUntilOverdue(ClusterImage image, long now) {
        long nanos = sessionNanos / 8;
        for (BrokerRegistration broker : image.brokers().values()) {
            if (broker.fenced()) {
                continue;
            }
            @Nullable Session session = sessions.get(broker.id());
            if (session == null || session.epoch() != broker.epoch() || refusedSince.containsKey(broker.id())) {
                return 0;
            }
            nanos = Math.min(nanos, session.lastHeartbeat() + sessionNanos / 2 - now);
        }
        return Math.max(0, nanos);
    }

    /** Gives these brokers a full session, because the controller may be the one that cannot be reached. */
    public void extendSessions(Set<Integer> brokers, long now) {
        brokers.forEach(id ->
                sessions.computeIfPresent(id, (_, session) -> new Session(session.epoch(), now, session.version())));
    }

    private long lastHeartbeat(BrokerRegistration broker) {
        return Objects.requireNonNull(sessions.get(broker.id())).lastHeartbeat();
    }

    private boolean isExpired(int brokerId, Session session, long now) {
        return now - session.lastHeartbeat() >= sessionNanos || hasStopped(brokerId, session, now);
    }

    /**
     * Whether a broker's address refuses connections, and it sends no heartbeats either. A running broker sends them even if its advertised address
     * is wrong: several times a session, and to a new controller at once.
     */
    private boolean hasStopped(int brokerId, Session session, long now) {
        @Nullable Long since = refusedSince.get(brokerId);
        if (since == null || now - since < sessionNanos / REFUSED_PART) {
            return false;
        }
        boolean hadHeartbeat = session.version() > 0;
        return hadHeartbeat
                ? since - session.lastHeartbeat() > 0
                : session.epoch() == formerControllerEpoch
                        || now - session.lastHeartbeat() >= sessionNanos / FIRST_HEARTBEAT_PART;
    }

    /**
     * Checks whether a broker may register. Returns DUPLICATE_BROKER_REGISTRATION while another process with its id sends heartbeats, and is
     * neither fenced nor shutting down.
     */
    public Errors mayRegister(int brokerId, Uuid incarnation, ClusterImage image, long now) {
        @Nullable BrokerRegistration registered = image.brokers().get(brokerId);
        if (registered == null
                || !registered.active()
                || registered.incarnation().equals(incarnation)) {
            return Errors.NONE;
        }
        @Nullable Session session = sessions.get(brokerId);
        return session != null && session.epoch() == registered.epoch() && !isExpired(brokerId, session, now)
                ? Errors.DUPLICATE_BROKER_REGISTRATION
                : Errors.NONE;
    }
}
