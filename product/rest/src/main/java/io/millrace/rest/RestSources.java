package io.millrace.rest;

import io.millrace.formats.registry.RegistryTransport;
import io.millrace.metadata.MetadataLog;
import io.millrace.network.user.UserRequests;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.security.acl.ClientAccess;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The parts of the broker that the HTTP API uses.
 *
 * @param registry reaches the cluster's schema registry as a user
 * @param topicSettings finds those of a topic, or the defaults if it does not exist
 * @param createsTopics finds {@code auto.create.topics.enable}
 */
public record RestSources(
        UserRequests.Broker broker,
        MetadataLog metadata,

        Function<ClientAccess, RegistryTransport> registry,
        Function<String, TopicSettings> topicSettings,
        BooleanSupplier createsTopics,
        RestSettings settings) {}
