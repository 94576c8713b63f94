package io.millrace.admin;

import com.google.common.util.concurrent.Uninterruptibles;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;

/** Answers when a broker has applied all metadata so far. */
public record CatchUpOperation(MetadataLog metadata) implements Operation<CatchUpOperation.Request, Empty> {
    public static final OperationType<Request, Empty> TYPE = OperationType.json("CatchUp", Request.class, Empty.class);

    /** The controller fences a silent broker earlier. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int ATTEMPT_SECONDS = 3;

    public record Request(int broker) {}

    @Override
    public OperationType<Request, Empty> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.BROKERS_ONLY;
    }

    @Override
    public Place<Empty> place(OperationContext context, Request request) {
        return new Place.Broker<>(request.broker());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        return metadata.latest().thenApply(_ -> new Empty());
    }

    /** Blocks until each of these brokers has caught up, or is fenced. */
    void await(OperationContext context, Collection<Integer> brokers) {
        long endNanos = System.nanoTime() + LIMIT.toNanos();
        for (int broker : brokers) {
            while (isUnfenced(broker) && !tryOnce(context, broker)) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new PolicyViolationException(
                            "Broker " + broker
                                    + " does not confirm that it has the latest metadata. Check it with 'millrace cluster status', and try again.");
                }
                Uninterruptibles.sleepUninterruptibly(PAUSE);
            }
        }
    }

    private boolean isUnfenced(int id) {
        BrokerRegistration broker = metadata.image().brokers().get(id);
        return broker != null && !broker.fenced();
    }

    /** A broker of version 1.2 lacks this operation. Its refusal shows at least that it runs. */
    private boolean tryOnce(OperationContext context, int broker) {
        return context.dispatcher()
                .dispatch(this, context.dispatcher().asBroker(), TYPE.call(new Request(broker), false))
                .thenApply(reply -> reply.error() == Errors.NONE || reply.error() == Errors.UNSUPPORTED_VERSION)
                .completeOnTimeout(false, ATTEMPT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
