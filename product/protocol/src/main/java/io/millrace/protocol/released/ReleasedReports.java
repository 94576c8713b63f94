package io.millrace.protocol.released;

import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.RecordJson;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.utils.Utils;

/** Reports as DescribeConfigs for the topic {@code millrace:SCOPE:SUBJECT:ARGUMENT}. Each row is a JSON object under its index. */
final class ReleasedReports implements ReleasedEncoding {
    private static final String SUBJECTS =
            "topics|deleted|writers|clients|disks|changes|lag|brokers|traffic|repair|balance|pins|damage|suspect|memory|tiered|store";
    private static final Pattern REPORT =
            Pattern.compile("millrace:(cluster|broker):(" + SUBJECTS + "):(.*)", Pattern.DOTALL);
    private static final Pattern VERIFY =
            Pattern.compile("millrace:(cluster|broker):verify:(\\d{1,18}):(\\d{1,18}):(.*)");
    private static final String REPORT_PREFIX = "Report.";
    private static final String VERIFY_LOGS = "VerifyLogs";
    private static final String MISSING = "missing.brokers";
    private static final String TRUNCATED = "truncated";

    private record Query(String argument) {}

    private record Check(long id, long bytesPerSecond, String topic) {}

    private record Report(List<Object> rows, List<Integer> missingBrokers, boolean truncated) {}

    @Override
    public Optional<OperationCall> call(ApiMessage request) {
        if (!(request instanceof DescribeConfigsRequestData describe)
                || describe.resources().size() != 1
                || describe.resources().getFirst().resourceType() != ConfigResource.Type.TOPIC.id()) {
            return Optional.empty();
        }
        Matcher name = REPORT.matcher(describe.resources().getFirst().resourceName());
        if (name.matches()) {
            return call(REPORT_PREFIX + name.group(2), name, new Query(name.group(3)));
        }
        return name.usePattern(VERIFY).matches()
                ? call(
                        VERIFY_LOGS,
                        name,
                        new Check(Long.parseLong(name.group(2)), Long.parseLong(name.group(3)), name.group(4)))
                : Optional.empty();
    }

    private static Optional<OperationCall> call(String operation, Matcher name, Record body) {
        return Optional.of(new OperationCall(operation, name.group(1).equals("broker"), RecordJson.encode(body)));
    }

    @Override
    public ApiMessage response(ApiMessage request, OperationReply reply) {
        var result = new DescribeConfigsResult()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(((DescribeConfigsRequestData) request)
                        .resources()
                        .getFirst()
                        .resourceName())
                .setErrorCode(reply.error().code())
                .setErrorMessage(reply.errorMessage());
        if (reply.error() == Errors.NONE) {
            Report report = RecordJson.decode(Report.class, reply.body());
            report.rows()
                    .forEach(
                            row -> add(result, Integer.toString(result.configs().size()), RecordJson.write(row)));
            add(
                    result,
                    MISSING,
                    report.missingBrokers().stream().map(String::valueOf).collect(Collectors.joining(",")));
            add(result, TRUNCATED, Boolean.toString(report.truncated()));
        }
        return new DescribeConfigsResponseData().setResults(List.of(result));
    }

    private static void add(DescribeConfigsResult result, String name, String value) {
        result.configs()
                .add(new DescribeConfigsResourceResult()
                        .setName(name)
                        .setValue(value)
                        .setReadOnly(true)
                        .setConfigSource(DescribeConfigsResponse.ConfigSource.DEFAULT_CONFIG.id()));
    }

    @Override
    public Optional<ApiMessage> request(OperationCall call) {
        String name = call.local() ? "millrace:broker:" : "millrace:cluster:";
        if (call.name().equals(VERIFY_LOGS)) {
            Check check = RecordJson.decode(Check.class, call.body());
            name += "verify:" + check.id() + ':' + check.bytesPerSecond() + ':' + check.topic();
        } else if (call.name().matches(REPORT_PREFIX + '(' + SUBJECTS + ')')) {
            name += call.name().substring(REPORT_PREFIX.length())
                    + ':'
                    + RecordJson.decode(Query.class, call.body()).argument();
        } else {
            return Optional.empty();
        }
        var resource = new DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(name);
        return Optional.of(new DescribeConfigsRequestData().setResources(List.of(resource)));
    }

    @Override
    public Optional<OperationReply> reply(ApiMessage response) {
        DescribeConfigsResult result =
                ((DescribeConfigsResponseData) response).results().getFirst();
        Errors error = Errors.forCode(result.errorCode());
        if (error != Errors.NONE) {
            return isNoTopic(error)
                    ? Optional.empty()
                    : Optional.of(OperationReply.failed(error, result.errorMessage()));
        }
        Map<String, String> entries = new LinkedHashMap<>();
        result.configs().forEach(entry -> entries.put(entry.name(), entry.value()));
        boolean truncated = Boolean.parseBoolean(entries.remove(TRUNCATED));
        String missing = Objects.toString(entries.remove(MISSING), "");
        String json = "{\"rows\":" + entries.values().stream().collect(Collectors.joining(",", "[", "]"))
                + ",\"missingBrokers\":[" + missing + "],\"truncated\":" + truncated + '}';
        return Optional.of(OperationReply.of(ByteBuffer.wrap(Utils.utf8(json))));
    }

    /** Whether the broker has taken the name for that of a topic. */
    static boolean isNoTopic(Errors error) {
        return error == Errors.INVALID_TOPIC_EXCEPTION || error == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
