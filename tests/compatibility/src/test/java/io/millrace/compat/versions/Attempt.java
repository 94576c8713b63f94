package io.millrace.compat.versions;

import io.millrace.compat.RawConnection;
import io.millrace.compat.oracle.MessageJson;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** One version of one request in one situation. */
record Attempt(ApiKeys key, short version, Situation situation) {
    private static final int FIRST_JOIN_WITH_INSTANCE_ID = 5;
    private static final int FIRST_ADD_PARTITIONS_OF_BROKERS = 4;

    /** These change the state of their connection, or may close it. */
    private static final Set<ApiKeys> WITH_OWN_CONNECTION =
            Set.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE, ApiKeys.SHARE_FETCH, ApiKeys.SHARE_ACKNOWLEDGE);

    /** The request that was sent, and what came back. */
    record Result(ApiMessage request, Outcome outcome) {}

    static List<Attempt> all() {
        var attempts = new ArrayList<Attempt>();
        for (var key : ApiKeys.brokerApis()) {
            for (short version = key.oldestVersion(); version <= key.latestVersion(false); version++) {
                for (var situation : Situation.values()) {
                    attempts.add(new Attempt(key, version, situation));
                }
            }
        }
        return attempts.stream().filter(Attempt::applies).toList();
    }

    /** Millrace accepts these from brokers only, not from super users. {@code OracleComparisonIT} compares them. */
    private boolean isBetweenBrokers() {
        return key.name().contains("_SHARE_GROUP_STATE")
                || (key == ApiKeys.ADD_PARTITIONS_TO_TXN && version >= FIRST_ADD_PARTITIONS_OF_BROKERS);
    }

    private boolean applies() {
        if (isBetweenBrokers()) {
            return situation == Situation.DENIED;
        }
        var fields = ValidFields.of("topic", new Uuid(1, 1), "unique").set("member_id", "member");
        situation.beforePreparation(fields);
        if (situation == Situation.STATIC_MEMBER_RESTARTS && version < FIRST_JOIN_WITH_INSTANCE_ID) {
            return false;
        }
        return situation.appliesToAll()
                || !situation.change(fields).request(key, version).equals(fields.request(key, version));
    }

    Result run(ComparedCluster cluster) throws IOException {
        var valid = cluster.fields(key.id + "-" + version + "-" + situation, situation);
        situation.beforePreparation(valid);
        new Preparation(cluster.shared(ComparedCluster.LEADER, ComparedCluster.SUPER_USER), valid)
                .prepare(key, version);
        if (situation != Situation.THROTTLED && !WITH_OWN_CONNECTION.contains(key)) {
            return run(cluster.shared(situation.brokerId(), situation.user()), valid);
        }
        try (var connection = cluster.connect(situation.brokerId(), situation.user())) {
            return run(connection, valid);
        }
    }

    private Result run(RawConnection connection, Fields valid) throws IOException {
        Preparation.prepareConnection(connection, key, valid);
        var request = situation.change(valid).request(key, version);
        return new Result(request, send(connection, request));
    }

    Outcome send(RawConnection connection, ApiMessage request) throws IOException {
        try {
            return Outcome.of(MessageJson.of(connection.send(key, version, request), version));
        } catch (EOFException closed) {
            throw new IOException("The broker has closed the connection: " + this, closed);
        }
    }
}
