package io.millrace.broker.operation;

import io.millrace.broker.api.CommandResults;
import io.millrace.broker.audit.AuditLog;
import io.millrace.broker.audit.ChangeSink;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.protocol.ErrorMapping;
import io.millrace.protocol.ForwardedUser;
import io.millrace.protocol.OperationTransport;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.acl.ClientAccess;
import io.millrace.system.BlockingPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs every {@link Operation}, for the Kafka port and for the console. It checks permissions and feature level, passes the call to the
 * brokers that it is for, and writes the audit log. Safe for any thread.
 *
 * @param controller finds the id of the active controller; it may wait
 */
public record OperationDispatcher(
        int brokerId,
        MetadataLog metadata,
        IntSupplier controller,
        Peers peers,
        ChangeSink history,
        Map<String, Operation<?, ?>> table) {
    private static final Logger LOG = LoggerFactory.getLogger(OperationDispatcher.class);
    private static final long PART_SECONDS_MAX = 5;

    /** Responses can be large, and operations can complete on an event loop. */
    private static final Executor ENCODERS = new BlockingPool("operation-response", 2);

    /** Reaches another broker, in the name of a user unless that is null. */
    public interface Peers {
        OperationTransport to(int brokerId, @Nullable ForwardedUser user);
    }

    /** @throws IllegalStateException if two operations have the same name */
    public static Map<String, Operation<?, ?>> byName(List<Operation<?, ?>> operations) {
        return operations.stream()
                .collect(Collectors.toUnmodifiableMap(each -> each.type().name(), each -> each));
    }

    public Optional<Operation<?, ?>> find(String name) {
        return Optional.ofNullable(table.get(name));
    }

    /** A client with the rights of the broker itself. */
    public OperationContext asBroker() {
        return new OperationContext(this, ClientAccess.UNRESTRICTED, true, _ -> true);
    }

    /** May block. The future does not fail. */
    public CompletableFuture<OperationReply> dispatch(
            Operation<?, ?> operation, OperationContext context, OperationCall call) {
        return attempt(() -> route(operation, context, call)).exceptionally(failure -> {
            LOG.debug("{} of {} has failed", call.name(), context.access().principal(), failure);
            Throwable cause = ErrorMapping.cause(failure);
            return OperationReply.failed(error(cause), Objects.toString(cause.getMessage(), cause.toString()));
        });
    }

    private <Q, R> CompletableFuture<OperationReply> route(
            Operation<Q, R> operation, OperationContext context, OperationCall call) {
        operation.permission().require(context);
        Q request = decode(operation.type(), call);
        operation.authorize(context, request);
        if (metadata.image().featureLevel() < operation.featureLevel()) {
            FeatureLevel.require(CommandResults.latestImage(metadata).join(), operation.featureLevel());
        }
        Place<R> place = operation.place(context, request);
        int target = switch (place) {
            case Place.Controller<R> _ -> controller.getAsInt();
            case Place.Broker<R> broker -> broker.id();
            case Place.Here<R> _, Place.AllBrokers<R> _ -> brokerId;
        };
        if (target != brokerId) {
            return forward(
                    context.access(),
                    call,
                    target,
                    place instanceof Place.Controller ? Errors.NOT_CONTROLLER : Errors.BROKER_NOT_AVAILABLE);
        }
        CompletableFuture<R> response = place instanceof Place.AllBrokers<R> all && !call.local()
                ? CompletableFuture.completedFuture(gather(operation, context, request, all))
                : runHere(operation, context, request);
        return response.thenApplyAsync(
                        operation.type().response()::encode, response.isDone() ? Runnable::run : ENCODERS)
                .thenApply(OperationReply::of);
    }

    private static <Q> Q decode(OperationType<Q, ?> type, OperationCall call) {
        try {
            return type.request().decode(call.body());
        } catch (RuntimeException e) {
            throw new InvalidRequestException("The request " + call.name() + " is invalid: " + e.getMessage(), e);
        }
    }

    private <Q, R> CompletableFuture<R> runHere(Operation<Q, R> operation, OperationContext context, Q request) {
        List<String> resources = operation.audited(request);
        return attempt(() -> operation.run(context, request)).whenComplete((_, failure) -> {
            Errors result = failure == null ? Errors.NONE : error(ErrorMapping.cause(failure));
            resources.forEach(resource ->
                    AuditLog.changed(context.access(), operation.type().name(), resource, result));
        });
    }

    /** The target checks the user's permissions again, and writes the audit log. */
    private CompletableFuture<OperationReply> forward(
            ClientAccess user, OperationCall call, int target, Errors unreachable) {
        if (call.local() || !metadata.image().brokers().containsKey(target)) {
            throw unreachable.exception("Broker " + brokerId + " cannot pass " + call.name() + " to "
                    + (unreachable == Errors.NOT_CONTROLLER ? "the controller" : "broker " + target)
                    + ". See 'millrace cluster status'.");
        }
        return peers.to(target, user.forwarded())
                .exchange(new OperationCall(call.name(), true, call.body()))
                .thenApply(reply -> reply.orElseGet(() -> OperationReply.failed(
                        Errors.UNSUPPORTED_VERSION,
                        "Broker " + target + " does not know " + call.name() + ". Upgrade it.")))
                .exceptionally(failure -> OperationReply.failed(
                        unreachable,
                        "Broker " + target + " does not answer: "
                                + ErrorMapping.cause(failure).getMessage()));
    }

    private <Q, R> R gather(Operation<Q, R> operation, OperationContext context, Q request, Place.AllBrokers<R> place) {
        OperationCall call = operation.type().call(request, true);
        Map<Integer, Supplier<Optional<R>>> asked = new TreeMap<>();
        for (BrokerRegistration broker : metadata.image().brokers().values()) {
            asked.put(
                    broker.id(),
                    broker.fenced() || broker.id() == brokerId
                            ? Optional::empty
                            : ask(broker.id(), operation.type(), call));
        }
        CompletableFuture<R> own = runHere(operation, context, request);
        if (own.isCompletedExceptionally() && own.exceptionNow() instanceof RuntimeException refusal) {
            throw refusal;
        }
        asked.put(brokerId, own.thenApply(Optional::of).orTimeout(PART_SECONDS_MAX, TimeUnit.SECONDS)::join);
        List<R> parts = new ArrayList<>();
        List<Integer> missing = new ArrayList<>();
        asked.forEach((broker, part) -> {
            try {
                part.get().ifPresentOrElse(parts::add, () -> missing.add(broker));
            } catch (CompletionException | ApiException | IllegalArgumentException e) {
                LOG.debug("Broker {} does not answer {}", broker, call.name(), e);
                missing.add(broker);
            }
        });
        return place.merge().apply(parts, missing);
    }

    /** Sends the call now. The result waits for the response, and decodes it. */
    private <R> Supplier<Optional<R>> ask(int broker, OperationType<?, R> type, OperationCall call) {
        var reply = peers.to(broker, null).exchange(call).orTimeout(PART_SECONDS_MAX, TimeUnit.SECONDS);
        return () -> reply.join().map(OperationReply::bodyOrThrow).map(type.response()::decode);
    }

    private static <T> CompletableFuture<T> attempt(Callable<CompletableFuture<T>> work) {
        try {
            return work.call();
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Errors error(Throwable cause) {
        return cause instanceof RefusedCommandException refused ? refused.error() : Errors.forException(cause);
    }
}
