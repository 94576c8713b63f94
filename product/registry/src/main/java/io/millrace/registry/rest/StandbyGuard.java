package io.millrace.registry.rest;

import io.millrace.formats.registry.RegistryRequest;
import io.millrace.registry.state.Changes;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.RegistryException;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.RegistryStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Gives the reasons for which the registry of a standby refuses requests. Both are empty in other clusters.
 *
 * @param newIds the reason why it assigns no id
 * @param changes the reason why only the copy of the primary's registry changes versions and settings
 */
public record StandbyGuard(Supplier<Optional<String>> newIds, Supplier<Optional<String>> changes) {
    public static final StandbyGuard NONE = new StandbyGuard(Optional::empty, Optional::empty);

    /**
     * Returns the store for a request. An import needs a permission on the cluster, so other users cannot pass as the standby. Clients can delete
     * soft-deleted versions permanently, because the copy never does.
     */
    RegistryStore guard(RegistryStore store, String method, Target target, RegistryCaller caller) {
        boolean isAllowed = caller.equals(RegistryCaller.BROKER)
                || (target.path().equals(List.of("millrace", "import")) && target.flag(RegistryRequest.AS_STANDBY))
                || (method.equals("DELETE") && target.path().getFirst().equals("subjects") && target.flag("permanent"));
        return isAllowed ? store : new Guarded(store, changes);
    }

    /** Lets a write in a standby succeed only if it changes nothing. */
    private record Guarded(RegistryStore store, Supplier<Optional<String>> refusal) implements RegistryStore {
        @Override
        public CompletableFuture<RegistryState> read() {
            return store.read();
        }

        @Override
        public <T> CompletableFuture<Written<T>> write(Function<Changes, T> write) {
            Optional<String> reason = refusal.get();
            return store.write(changes -> {
                T result = write.apply(changes);
                if (reason.isPresent() && !changes.isEmpty()) {
                    throw new RegistryException(ErrorCode.NOT_PERMITTED, reason.get());
                }
                return result;
            });
        }
    }
}
