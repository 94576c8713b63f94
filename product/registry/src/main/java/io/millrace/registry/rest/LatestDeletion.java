package io.millrace.registry.rest;

import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.registry.state.RegistryException;
import io.millrace.security.acl.ClientAccess;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * A request that deletes the latest version of a subject. It is sent with the number of that version, because each repetition during a
 * failover could otherwise delete another one.
 *
 * @param versions the path up to the version
 */
public record LatestDeletion(RegistryRequest request, String versions, boolean permanent) {
    /** Returns empty for all other requests. */
    public static Optional<LatestDeletion> of(RegistryRequest request) {
        if (!request.method().equals("DELETE")) {
            return Optional.empty();
        }
        try {
            Target target = Target.parse(request.target());
            if (!Routes.isLatestVersion(target.path())) {
                return Optional.empty();
            }
            String versions = "/subjects/" + RegistryClient.escape(target.path().get(1)) + "/versions/";
            return Optional.of(new LatestDeletion(request, versions, target.flag("permanent")));
        } catch (RegistryException invalid) {
            return Optional.empty(); // the leader answers with this error
        }
    }

    /** The broker looks up the number, so that the user needs only the permission to delete. */
    public CompletableFuture<RegistryResponse> send(
            ClientAccess user, BiFunction<ClientAccess, RegistryRequest, CompletableFuture<RegistryResponse>> route) {
        int mark = request.target().indexOf('?');
        String query = mark < 0 ? "" : request.target().substring(mark);
        return route.apply(ClientAccess.UNRESTRICTED, RegistryRequest.get(versions + "latest?deleted=" + permanent))
                .thenCompose(latest -> switch (latest.status()) {
                    case 200 ->
                        route.apply(
                                user, new RegistryRequest("DELETE", versions + Responses.version(latest) + query, ""));
                    case 400, 404, 422 -> route.apply(user, request); // gets the error that this user may see
                    default -> CompletableFuture.completedFuture(latest);
                });
    }
}
