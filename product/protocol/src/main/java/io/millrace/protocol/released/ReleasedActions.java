package io.millrace.protocol.released;

import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.RecordJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Changes as IncrementalAlterConfigs for one resource, with a topic name or a key that cannot exist otherwise. */
final class ReleasedActions implements ReleasedEncoding {
    private static final Pattern MAINTENANCE = Pattern.compile("millrace:maintenance:(start|end):(\\d+)");
    private static final String DELETED = "millrace:deleted:";
    private static final String RESTORE_AS = "restore.as";
    private static final String FREE = "free";
    private static final String PINNED = "millrace.replicas.pinned";
    private static final String GIVE_UP = "millrace:give-up";
    private static final List<String> GIVE_UP_FIELDS =
            List.of("topic", "partition", "firstOffset", "lastOffset", "force");

    @Override
    public Optional<OperationCall> call(ApiMessage request) {
        if (!(request instanceof IncrementalAlterConfigsRequestData alter)
                || alter.resources().size() != 1
                || alter.validateOnly()) {
            return Optional.empty();
        }
        AlterConfigsResource resource = alter.resources().iterator().next();
        AlterableConfig entry =
                resource.configs().size() == 1 ? resource.configs().iterator().next() : new AlterableConfig();
        String value = Objects.toString(entry.value(), "");
        return switch (ConfigResource.Type.forId(resource.resourceType())) {
            case TOPIC -> topicCall(resource.resourceName(), entry, value);
            case BROKER ->
                entry.name().equals(GIVE_UP) ? giveUp(resource.resourceName(), value.split(":", -1)) : Optional.empty();
            default -> Optional.empty();
        };
    }

    private static Optional<OperationCall> giveUp(String broker, String[] values) {
        if (values.length != GIVE_UP_FIELDS.size()) {
            return Optional.empty();
        }
        Map<String, String> fields = new HashMap<>(Map.of("broker", broker));
        GIVE_UP_FIELDS.forEach(field -> fields.put(field, values[GIVE_UP_FIELDS.indexOf(field)]));
        return named("GiveUpOffsets", fields);
    }

    private static Optional<OperationCall> topicCall(String name, AlterableConfig entry, String value) {
        Matcher maintenance = MAINTENANCE.matcher(name);
        if (maintenance.matches()) {
            return named(
                    "SetMaintenance",
                    Map.of(
                            "broker",
                            maintenance.group(2),
                            "start",
                            maintenance.group(1).equals("start")));
        }
        if (name.startsWith(DELETED)
                && (entry.name().equals(FREE) || entry.name().equals(RESTORE_AS))) {
            return named(
                    entry.name().equals(FREE) ? "FreeDeletedTopic" : "UndeleteTopic",
                    Map.of("topicId", name.substring(DELETED.length()), "name", value));
        }
        boolean pins = entry.configOperation() == OpType.SET.id() && value.equals("*");
        return entry.name().equals(PINNED) && (pins || entry.configOperation() == OpType.DELETE.id())
                ? named("PinTopic", Map.of("topic", name, "pinned", pins))
                : Optional.empty();
    }

    private static Optional<OperationCall> named(String operation, Map<String, ?> fields) {
        return Optional.of(new OperationCall(operation, true, RecordJson.encode(fields)));
    }

    @Override
    public ApiMessage response(ApiMessage request, OperationReply reply) {
        var resource = ((IncrementalAlterConfigsRequestData) request)
                .resources()
                .iterator()
                .next();
        return new IncrementalAlterConfigsResponseData()
                .setResponses(List.of(new AlterConfigsResourceResponse()
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName())
                        .setErrorCode(reply.error().code())
                        .setErrorMessage(reply.errorMessage())));
    }

    @Override
    public Optional<ApiMessage> request(OperationCall call) {
        UnaryOperator<String> field =
                name -> String.valueOf(RecordJson.decode(Map.class, call.body()).get(name));
        return switch (call.name()) {
            case "SetMaintenance" ->
                alter(
                        "millrace:maintenance:" + (field.apply("start").equals("true") ? "start:" : "end:")
                                + field.apply("broker"),
                        "",
                        null);
            case "UndeleteTopic" -> alter(DELETED + field.apply("topicId"), RESTORE_AS, field.apply("name"));
            case "FreeDeletedTopic" -> alter(DELETED + field.apply("topicId"), FREE, "true");
            case "PinTopic" ->
                alter(field.apply("topic"), PINNED, field.apply("pinned").equals("true") ? "*" : null);
            case "GiveUpOffsets" ->
                alter(
                        field.apply("broker"),
                        GIVE_UP,
                        GIVE_UP_FIELDS.stream().map(field).collect(Collectors.joining(":")));
            default -> Optional.empty();
        };
    }

    /** @param value null deletes the key */
    private static Optional<ApiMessage> alter(String name, String key, @Nullable String value) {
        ConfigResource.Type type = key.equals(GIVE_UP) ? ConfigResource.Type.BROKER : ConfigResource.Type.TOPIC;
        var resource = new AlterConfigsResource().setResourceType(type.id()).setResourceName(name);
        if (!key.isEmpty()) {
            OpType change = value == null ? OpType.DELETE : OpType.SET;
            resource.configs()
                    .add(new AlterableConfig().setName(key).setValue(value).setConfigOperation(change.id()));
        }
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return Optional.of(request);
    }

    @Override
    public Optional<OperationReply> reply(ApiMessage response) {
        var result =
                ((IncrementalAlterConfigsResponseData) response).responses().getFirst();
        Errors error = Errors.forCode(result.errorCode());
        if (ReleasedReports.isNoTopic(error)
                && MAINTENANCE.matcher(result.resourceName()).matches()) {
            return Optional.empty();
        }
        return Optional.of(
                error == Errors.NONE
                        ? OperationReply.of(RecordJson.encode(Map.of()))
                        : OperationReply.failed(error, result.errorMessage()));
    }
}
