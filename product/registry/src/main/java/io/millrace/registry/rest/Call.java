package io.millrace.registry.rest;

import io.millrace.registry.state.Changes;
import io.millrace.registry.state.Companions;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.Mirroring;
import io.millrace.registry.state.RegistryException;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.RegistryStore;
import io.millrace.registry.state.RegistryStore.Written;
import io.millrace.registry.state.Settings;
import io.millrace.registry.state.SubjectVersion;
import io.millrace.security.admission.JsonCost;
import io.millrace.security.admission.OverBudgetException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** One request while it is answered: its parameters, its snapshot of the registry, and its caller. Owned by one thread. */
final class Call {
    private final Target target;
    private final List<String> parameters;
    private final String body;
    private final RegistryCaller caller;
    private final RegistryStore store;
    private final RegistryState state;
    private long waitedNanos;
    private long submittedBytes;
    private long storedBytes;

    /** @param parameters the variable segments of the path */
    Call(
            Target target,
            List<String> parameters,
            String body,
            RegistryCaller caller,
            RegistryStore store,
            RegistryState state) {
        this.target = target;
        this.parameters = parameters;
        this.body = body;
        this.caller = caller;
        this.store = store;
        this.state = state;
    }

    Target target() {
        return target;
    }

    RegistryCaller caller() {
        return caller;
    }

    RegistryState state() {
        return state;
    }

    JsonFields body(ErrorCode error) {
        use(JsonCost.ofTree(body));
        return JsonFields.parse(body, error);
    }

    /** Charges a parsed schema of the request. It holds one at a time. */
    void useForSubmitted(long bytes) {
        use(Math.max(0, bytes - submittedBytes));
        submittedBytes = Math.max(submittedBytes, bytes);
    }

    /** The same for the registered schema with which it is compared. */
    void useForStored(long bytes) {
        use(Math.max(0, bytes - storedBytes));
        storedBytes = Math.max(storedBytes, bytes);
    }

    /** Charges heap to the caller. */
    void use(long bytes) {
        try {
            caller.use(bytes);
        } catch (OverBudgetException e) {
            throw new RegistryException(
                    e.isPermanent() ? ErrorCode.TOO_LARGE : ErrorCode.OVERLOADED, e.getMessage() + '.', e);
        }
    }

    /** The first variable segment of the path; empty if there is none. */
    String parameter() {
        return parameters.isEmpty() ? "" : parameters.getFirst();
    }

    /** The subject in the path, for which the caller needs the permission. */
    String subject(AclOperation operation) {
        String subject = SubjectNames.subject(parameter());
        require(operation, subject);
        return subject;
    }

    /** The version in the path. */
    int version() {
        String text = parameters.get(1);
        if (isLatest(text)) {
            return SubjectVersion.LATEST;
        }
        long version = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : 0;
        if (version < 1 || version > Integer.MAX_VALUE) {
            throw new RegistryException(
                    ErrorCode.INVALID_VERSION,
                    "The version '" + text + "' is not valid. Use a number from 1 to " + Integer.MAX_VALUE
                            + ", or 'latest'.");
        }
        return (int) version;
    }

    static boolean isLatest(String version) {
        return version.equals("latest") || version.equals("-1");
    }

    boolean mayRead(String subject) {
        return mayAccess(AclOperation.READ, subject);
    }

    /** The readers of a subject also need its versions that were put aside, because records still have their ids. */
    private boolean mayAccess(AclOperation operation, String subject) {
        return caller.mayAccess(operation, Companions.owner(subject))
                || (operation == AclOperation.READ
                        && Mirroring.isAside(state.subject(subject))
                        && caller.mayAccess(operation, Companions.owner(Mirroring.origin(subject))));
    }

    /** @param subject {@link Settings#GLOBAL} needs the permission on the cluster */
    void require(AclOperation operation, String subject) {
        if (subject.equals(Settings.GLOBAL) ? !caller.mayAccessCluster(operation) : !mayAccess(operation, subject)) {
            caller.denied(operation, orNull(subject));
            throw new RegistryException(
                    ErrorCode.FORBIDDEN,
                    "The user lacks the permission " + operation + " on "
                            + (subject.equals(Settings.GLOBAL) ? "the cluster" : Settings.label(subject))
                            + ". An administrator grants it with 'millrace acl'.");
        }
    }

    private static @Nullable String orNull(String subject) {
        return subject.equals(Settings.GLOBAL) ? null : subject;
    }

    /** Commits a write, and reports it to the caller if it has changed something. */
    <T> T write(String action, String subject, Function<Changes, T> write, Function<T, String> detail) {
        Written<T> written = await(() -> store.write(write).join());
        if (written.changed()) {
            caller.changed(action, orNull(subject), detail.apply(written.result()));
        }
        return written.result();
    }

    RegistryState readAgain() {
        return await(() -> store.read().join());
    }

    /** Waits without counting the time as work. */
    <T> T await(Supplier<T> wait) {
        long start = System.nanoTime();
        try {
            return wait.get();
        } finally {
            waitedNanos += System.nanoTime() - start;
        }
    }

    long waitedNanos() {
        return waitedNanos;
    }
}
