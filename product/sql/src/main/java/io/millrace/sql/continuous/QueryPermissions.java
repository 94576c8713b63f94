package io.millrace.sql.continuous;

import com.google.common.base.Throwables;
import io.millrace.sql.QueryException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/** Finds out what the user of a query may do, with requests that change nothing and disturb no running query. */
record QueryPermissions(Pipeline pipeline, ContinuousClients clients) {
    /** @throws QueryException if a permission is missing. A broker cannot tell whether the user could write to a missing topic */
    void require() {
        requireOnTopic(pipeline.input(), AclOperation.READ, "Read");
        requireOnTopic(pipeline.output(), AclOperation.WRITE, "Write");
        if (!mayJoinGroup()) {
            throw QueryException.failed(missing("Read on the group '" + pipeline.group() + "'"), null);
        }
        var _ = transactionalIdPrefix();
    }

    /** @throws QueryException if the user may use none of the pipeline's prefixes */
    String transactionalIdPrefix() {
        return pipeline.transactionalIdPrefixes().stream()
                .filter(prefix -> mayWrite(prefix + 0))
                .findFirst()
                .orElseThrow(() -> QueryException.failed(withoutTransactionalIds(pipeline), null));
    }

    static String withoutTransactionalIds(Pipeline pipeline) {
        return missing("Write on the transactional ids with the prefix "
                + String.join(" or ", pipeline.transactionalIdPrefixes()));
    }

    private static String missing(String permission) {
        return "Not authorized: the query needs " + permission + ". See: millrace acl add --help";
    }

    private void requireOnTopic(String topic, AclOperation operation, String name) {
        if (!allows(topic, operation)) {
            throw QueryException.failed(missing(name + " on the topic '" + topic + "'"), null);
        }
    }

    boolean allows(String topic, AclOperation operation) {
        if (clients.consumer().partitionsFor(topic).isEmpty()) {
            return true;
        }
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        Set<AclOperation> allowed = Objects.requireNonNull(ContinuousClients.await(clients.admin()
                                .describeTopics(List.of(topic), options)
                                .allTopicNames())
                        .get(topic))
                .authorizedOperations();
        return allowed == null || allowed.contains(operation);
    }

    /** Removing an unknown member needs Read, also in a group that does not exist yet. */
    private boolean mayJoinGroup() {
        var unknown = new MemberToRemove(UUID.randomUUID().toString());
        try {
            ContinuousClients.await(clients.admin()
                    .removeMembersFromConsumerGroup(
                            pipeline.group(), new RemoveMembersFromConsumerGroupOptions(List.of(unknown)))
                    .memberResult(unknown));
            return true;
        } catch (UnknownMemberIdException | GroupIdNotFoundException afterAuthorization) {
            return true;
        } catch (GroupAuthorizationException denied) {
            return false;
        }
    }

    /**
     * A broker checks the permission, and then refuses the timeout without fencing the producer that has the id. If it has no limit
     * for timeouts, a running query continues from its last commit.
     */
    private boolean mayWrite(String transactionalId) {
        Map<String, Object> properties = new HashMap<>(clients.properties());
        properties.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, Integer.MAX_VALUE);
        var producer = new ContinuousClients(clients.admin(), clients.consumer(), properties).producer(transactionalId);
        try {
            producer.initTransactions();
            return true;
        } catch (KafkaException e) {
            Throwable cause = Throwables.getRootCause(e);
            if (cause instanceof TransactionalIdAuthorizationException) {
                return false;
            }
            if (cause.getClass() == KafkaException.class) { // the producer has no class for the invalid timeout
                return true;
            }
            throw e;
        } finally {
            producer.close(ContinuousClients.CLOSE_TIMEOUT);
        }
    }
}
