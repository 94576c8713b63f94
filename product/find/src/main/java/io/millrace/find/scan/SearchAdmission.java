package io.millrace.find.scan;

import io.millrace.broker.operation.Permission;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.admission.Charge;
import io.millrace.security.admission.OverBudgetException;
import io.millrace.security.admission.Requester;
import io.millrace.security.admission.SharedBudget;
import io.millrace.system.IoFunction;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Admits the calls of searches. */
public final class SearchAdmission {
    /** Each call checks its topics. A user who may read none is refused before the request is decoded. */
    public static final Permission READ_ON_SOME_TOPIC = context -> {
        if (!context.access().allowsOnAny(AclOperation.READ, ResourceType.TOPIC)) {
            context.requireOnTopic(AclOperation.READ, ResourcePattern.WILDCARD_RESOURCE);
        }
    };

    private SearchAdmission() {}

    /** Runs work with a charge on the user's share of the memory for requests, which lasts until the work has ended. */
    public static <T> CompletableFuture<T> charged(ClientAccess user, IoFunction<Charge, CompletableFuture<T>> work)
            throws IOException {
        var memory = new Charge(SharedBudget.REQUESTS, Requester.of(user), 0);
        boolean isStarted = false;
        try {
            CompletableFuture<T> result = work.apply(memory).whenComplete((_, _) -> memory.close());
            isStarted = true;
            return result;
        } catch (OverBudgetException e) {
            throw (e.isPermanent() ? Errors.INVALID_REQUEST : Errors.BROKER_NOT_AVAILABLE).exception(e.getMessage());
        } finally {
            if (!isStarted) {
                memory.close();
            }
        }
    }
}
