package io.millrace.network.user;

import io.millrace.broker.api.LocalRequests;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.broker.quota.ClientLimits;
import io.millrace.broker.quota.QuotaLimit;
import io.millrace.network.NetworkServer;
import io.millrace.network.peer.BrokerConnections;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.ForwardedUser;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.acl.ClientAccess;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Sends Kafka requests in the name of one user to any broker, which applies the user's ACLs, quotas and audit. Requests to other brokers need a
 * flexible version. Safe for any thread.
 */
public final class UserRequests implements BrokerRequests {
    private static final long NOT_MEASURED = -1;

    private final Broker broker;
    private final LocalRequests.User user;
    private final Executor blocking;
    private final ScheduledExecutorService eventLoop;

    /**
     * The parts of this broker that serve all users.
     *
     * @param listenerName that of the first listener
     */
    public record Broker(
            int id,
            String listenerName,
            NetworkServer network,
            RequestDispatcher dispatcher,
            OperationDispatcher operations,
            BrokerConnections peers,
            QuotaWaits waits) {}

    /** @param eventLoop one thread, which runs the handlers of this broker */
    public UserRequests(Broker broker, ForwardedUser client, Executor blocking, ScheduledExecutorService eventLoop) {
        NetworkServer network = broker.network();
        var access = new ClientAccess(
                        network.authorizer(),
                        client.principal(),
                        client.address().getHostAddress())
                .withClientId(client.clientId());
        this.broker = broker;
        this.blocking = blocking;
        this.eventLoop = eventLoop;
        this.user = new LocalRequests.User(
                access,
                client.address(),
                network.clientQuotas(),
                network.requestStats().clients());
    }

    public ClientAccess access() {
        return user.access();
    }

    /** Equal for clients with the same permissions and quotas. */
    public ForwardedUser identity() {
        return new ForwardedUser(access().login(), user.address(), access().clientId());
    }

    /** @throws AuthorizationException if the user lacks the permission. The audit log gets the refusal */
    public void require(AclOperation operation, ResourceType type, String name) {
        if (!access().permits(operation, type, name)) {
            throw new AuthorizationException(access().principal() + " needs the operation " + operation + " on "
                    + type.name().toLowerCase(Locale.ROOT) + " " + name + ".");
        }
    }

    public boolean hasByteQuota(ApiKeys key) {
        return byteQuota(key) != null;
    }

    /** Throws while the user has to wait for the byte quota of a broker. {@link #send} does not check this. */
    public void requireByteQuota(ApiKeys key, int brokerId) throws ThrottledException {
        broker.waits().requireNone(byteQuota(key), brokerId);
    }

    /** Throws while the user has to wait for {@code request_percentage} on this broker. */
    public void requireRequestQuota() throws ThrottledException {
        if (user.quotas().measuresTime()) {
            broker.waits().requireNone(user.limits().request(), broker.id());
        }
    }

    /** Starts to count the CPU time of this thread for the user's quota. Returns the argument of {@link #endWork}. */
    public long beginWork() {
        return user.quotas().measuresTime() ? cpuNanos() : NOT_MEASURED;
    }

    public void endWork(long begun) {
        if (begun != NOT_MEASURED) {
            ClientLimits limits = user.limits();
            broker.waits().add(limits.request(), broker.id(), user.quotas().chargeTime(limits, cpuNanos() - begun));
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** Encodes the request before it returns, so the caller can reuse the memory of its records. */
    @Override
    public <T extends ApiMessage> CompletableFuture<T> send(
            int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
        QuotaLimit quota = byteQuota(key);
        return (brokerId == broker.id()
                        ? sendLocally(key, version, request, response)
                        : broker.peers().sendFor(identity(), brokerId, key, version, request, response))
                .thenApply(answer -> {
                    broker.waits().add(quota, brokerId, TimeUnit.MILLISECONDS.toNanos(throttleMs(answer)));
                    return answer;
                });
    }

    /** Records stay off the heap, as on the Kafka port: there the collector would copy them, and each write to a file would too. */
    private <T extends ApiMessage> CompletableFuture<T> sendLocally(
            ApiKeys key, short version, ApiMessage request, T response) {
        var local = new LocalRequests(blocking, eventLoop, broker.listenerName(), user);
        local.serve(broker.dispatcher());
        if (key != ApiKeys.PRODUCE) {
            return local.send(broker.id(), key, version, request, response);
        }
        ByteBuf frame = PooledByteBufAllocator.DEFAULT.directBuffer();
        var memory = new LocalRequests.FrameMemory(
                size -> frame.capacity(size).nioBuffer(0, size), frame::retain, frame::release);
        return local.send(memory, key, version, request, response);
    }

    /** Runs operations, and blocks meanwhile. */
    public OperationContext operations() {
        return new OperationContext(
                broker.operations(),
                access(),
                false,
                count ->
                        user.quotas().changePartitions(access().principal().getName(), access().clientId(), count, true)
                                == 0);
    }

    /** Runs an operation without blocking. A failure is the exception of its Kafka error code. */
    public <Q, R> CompletableFuture<R> call(OperationType<Q, R> type, Q request) {
        OperationDispatcher dispatcher = broker.operations();
        return CompletableFuture.completedFuture(dispatcher.find(type.name()).orElseThrow())
                .thenComposeAsync(
                        operation -> dispatcher.dispatch(operation, operations(), type.call(request, false)), blocking)
                .thenApply(reply -> type.response().decode(reply.bodyOrThrow()));
    }

    private @Nullable QuotaLimit byteQuota(ApiKeys key) {
        if (user.quotas().isEmpty()) {
            return null;
        }
        return switch (key) {
            case PRODUCE -> user.limits().produce();
            case FETCH, SHARE_FETCH -> user.limits().fetch();
            default -> null;
        };
    }

    private static int throttleMs(ApiMessage response) {
        return switch (response) {
            case ProduceResponseData produced -> produced.throttleTimeMs();
            case FetchResponseData fetched -> fetched.throttleTimeMs();
            case ShareFetchResponseData fetched -> fetched.throttleTimeMs();
            default -> 0;
        };
    }
}
