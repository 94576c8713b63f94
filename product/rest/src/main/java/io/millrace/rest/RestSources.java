package io.millrace.rest;

import io.millrace.formats.registry.RegistryTransport;
import io.millrace.metadata.MetadataLog;
import io.millrace.network.user.UserRequests;
import io.millrace.security.acl.ClientAccess;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * The parts of the broker that the HTTP API uses.
 *
 * @param registry reaches the cluster's schema registry as a user
 * @param messageBytesMax finds {@code max.message.bytes} of a topic
 * @param createsTopics finds {@code auto.create.topics.enable}
 */
public record RestSources(
        UserRequests.Broker broker,
        MetadataLog metadata,

        Function<ClientAccess, RegistryTransport> registry,
        ToIntFunction<String> messageBytesMax,
        BooleanSupplier createsTopics,
        RestSettings settings) {}
