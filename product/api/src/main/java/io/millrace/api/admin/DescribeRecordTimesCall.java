package io.millrace.api.admin;

import io.millrace.protocol.TimeRetention;
import io.millrace.protocol.operation.OperationType;
import java.util.function.Function;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/** Tells a producer what a topic does with old timestamps. DescribeConfigs would need a further ACL, which most producers lack. */
public final class DescribeRecordTimesCall {
    public static final OperationType<Request, Response> TYPE =
            OperationType.json("DescribeRecordTimes", Request.class, Response.class);

    public record Request(String topic) {}

    /** @param isReplaced whether the topic stores the time of arrival instead */
    public record Response(TimeRetention retention, boolean isReplaced) {
        /** @param config as for {@link TimeRetention#of} */
        public static Response of(Function<String, @Nullable String> config) {
            return new Response(
                    TimeRetention.of(config),
                    TimestampType.LOG_APPEND_TIME.name.equals(config.apply(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG)));
        }
    }

    private DescribeRecordTimesCall() {}
}
