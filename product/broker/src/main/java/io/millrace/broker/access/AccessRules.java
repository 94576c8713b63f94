package io.millrace.broker.access;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;

import io.millrace.broker.api.RequestTypes;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The access rule of each API key. */
final class AccessRules {
    /** Everybody may send these, or their handlers check the permissions. */
    private static final List<ApiKeys> CHECKED_ELSEWHERE = List.of(
            ApiKeys.API_VERSIONS,
            ApiKeys.SASL_HANDSHAKE,
            ApiKeys.SASL_AUTHENTICATE,
            ApiKeys.PRODUCE,
            ApiKeys.FETCH,
            ApiKeys.CREATE_DELEGATION_TOKEN,
            ApiKeys.RENEW_DELEGATION_TOKEN,
            ApiKeys.EXPIRE_DELEGATION_TOKEN,
            ApiKeys.DESCRIBE_DELEGATION_TOKEN,
            ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
            ApiKeys.PUSH_TELEMETRY);

    /** Requests that need one permission on the cluster. */
    private static final Map<AclOperation, List<ApiKeys>> ON_CLUSTER = Map.of(
            ALTER,
            List.of(
                    ApiKeys.ELECT_LEADERS,
                    ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                    ApiKeys.ALTER_REPLICA_LOG_DIRS,
                    ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                    ApiKeys.UPDATE_FEATURES,
                    ApiKeys.UNREGISTER_BROKER,
                    ApiKeys.ADD_RAFT_VOTER,
                    ApiKeys.REMOVE_RAFT_VOTER,
                    ApiKeys.UNREGISTER_CONTROLLER,
                    ApiKeys.CREATE_ACLS,
                    ApiKeys.DELETE_ACLS),
            DESCRIBE,
            List.of(
                    ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                    ApiKeys.DESCRIBE_LOG_DIRS,
                    ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                    ApiKeys.DESCRIBE_QUORUM,
                    ApiKeys.DESCRIBE_ACLS),
            ALTER_CONFIGS,
            List.of(ApiKeys.ALTER_CLIENT_QUOTAS),
            DESCRIBE_CONFIGS,
            List.of(ApiKeys.DESCRIBE_CLIENT_QUOTAS, ApiKeys.LIST_CONFIG_RESOURCES));

    private static final AccessRules ALL = new AccessRules();

    private final Map<ApiKeys, AccessRule<ApiMessage, ApiMessage>> rules = new EnumMap<>(ApiKeys.class);

    private AccessRules() {
        CHECKED_ELSEWHERE.forEach(key -> rules.put(key, (caller, request) -> Restriction.none()));
        ON_CLUSTER.forEach((operation, keys) -> keys.forEach(key -> rules.put(key, onCluster(operation))));
        RecordRules.addTo(this);
        TopicRules.addTo(this);
        GroupRules.addTo(this);
        ShareRules.addTo(this);
        StreamsRules.addTo(this);
        OffsetRules.addTo(this);
        TransactionRules.addTo(this);
        ConfigRules.addTo(this);
    }

    <Q extends ApiMessage, R extends ApiMessage> void add(
            Class<Q> requestType, Class<R> responseType, AccessRule<Q, R> rule) {
        rules.put(RequestTypes.key(requestType), (caller, request) -> {
            Restriction<R> restriction = rule.restrict(caller, requestType.cast(request));
            return new Restriction<>(
                    restriction.answer(), response -> restriction.completion().accept(responseType.cast(response)));
        });
    }

    /** Adds a request of a group's members, which needs only Read on the group. */
    <Q extends ApiMessage> void addForMembers(Class<Q> requestType, Function<Q, String> groupId) {
        add(requestType, ApiMessage.class, (caller, request) -> {
            caller.requireGroup(AclOperation.READ, groupId.apply(request));
            return Restriction.none();
        });
    }

    static boolean has(ApiKeys key) {
        return ALL.rules.containsKey(key);
    }

    /** The rule of an API key. Keys without one are for brokers only. */
    static AccessRule<ApiMessage, ApiMessage> rule(ApiKeys key) {
        return ALL.rules.getOrDefault(key, onCluster(CLUSTER_ACTION));
    }

    private static AccessRule<ApiMessage, ApiMessage> onCluster(AclOperation operation) {
        return (caller, request) -> {
            caller.access().requireOnCluster(operation);
            return Restriction.none();
        };
    }
}
