package io.millrace.protocol.released;

import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Translates between operations and one older encoding. It checks no permission: a translated call passes the same dispatcher. */
public interface ReleasedEncoding {
    /** The requests that carry operations, in any encoding. */
    Set<ApiKeys> KEYS =
            Set.of(ApiKeys.INCREMENTAL_ALTER_CONFIGS, ApiKeys.DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS);

    static List<ReleasedEncoding> all() {
        return List.of(
                new ReleasedReports(),
                new ReleasedActions(),
                new ReleasedShareCounts(),
                ReleasedFields.POINT_STEP,
                ReleasedFields.RESTORE,
                ReleasedFields.REGISTRY);
    }

    /** Reads the request of an older sender. Returns empty if it is not in this encoding. */
    Optional<OperationCall> call(ApiMessage request);

    /** Answers a request that {@link #call} has accepted. */
    ApiMessage response(ApiMessage request, OperationReply reply);

    /** Writes a call for an older broker. Returns empty if this encoding does not have the operation. */
    Optional<ApiMessage> request(OperationCall call);

    /** Reads the answer to {@link #request}. Returns empty if the broker does not know this encoding either. */
    Optional<OperationReply> reply(ApiMessage response);
}
