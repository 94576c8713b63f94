package io.millrace.broker.api;

import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Maps Kafka's request classes to their API keys. Kafka generates the names of both from one specification. */
public final class RequestTypes {
    private static final Map<String, ApiKeys> KEYS =
            Stream.of(ApiKeys.values()).collect(Collectors.toMap(key -> key.name + "RequestData", key -> key));

    private RequestTypes() {}

    public static ApiKeys key(Class<? extends ApiMessage> type) {
        return Objects.requireNonNull(KEYS.get(type.getSimpleName()), () -> type + " is not a request of Kafka");
    }
}
