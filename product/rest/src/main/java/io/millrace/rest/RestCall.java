package io.millrace.rest;

import io.millrace.formats.registry.RegistryClient;
import io.millrace.http.HttpCall;
import io.millrace.http.HttpLogins;
import io.millrace.metadata.ClusterImage;
import io.millrace.network.user.UserRequests;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * One request of a user who has logged in. Safe for any thread.
 *
 * @param requests sends Kafka requests and operations as that user. Their futures complete on any thread
 */
public record RestCall(
        HttpCall http, QueryParameters query, UserRequests requests, RestSources sources, HttpLogins logins) {
    public ClusterImage image() {
        return sources.metadata().image();
    }

    public static RestException unknownTopic(String name) {
        return new RestException(404, "There is no topic " + name + ". Create it with: millrace topic create " + name);
    }

    /** The cluster's schema registry, with the user's permissions. Its methods block, and charge the request for parsing what they fetch. */
    public RegistryClient registry() {
        return new RegistryClient(sources.registry().apply(requests.access()), http.memory()::useForSchema);
    }

    /** Runs work that may block in the pool of the port, and counts its CPU time for the user's quota. */
    public <T> CompletableFuture<T> blocking(Callable<T> work) {
        return http.blocking(() -> {
            long begun = requests.beginWork();
            try {
                return work.call();
            } finally {
                requests.endWork(begun);
            }
        });
    }

    /** Checks the login again, for a stream. Fails if the user is deleted, the password has changed or the token has expired. */
    public CompletableFuture<?> checkLogin() {
        return logins.principalOfProgram(http, requests.identity().address());
    }

    /** A copy of a leader's response that fails when that broker is fenced. */
    public <T> CompletableFuture<T> untilFenced(int leader, CompletableFuture<T> response) {
        CompletableFuture<T> watched = response.copy();
        FencingWatch.start(watched, leader, this::image, http.eventLoop());
        return watched;
    }
}
