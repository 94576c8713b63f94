package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.released.ReleasedEncoding;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class OperationTransportTest {
    private static final String REPORT = "{'rows':[{'a':1.0},{'a':2}],'missingBrokers':[1,2],'truncated':true}";
    private static final String PARTITION = "{'topic':'t','partition':1}";

    private final List<ApiMessage> sent = new ArrayList<>();

    static Stream<Arguments> released() {
        return Stream.of(
                Arguments.of("Report.lag", "{'argument':'a:b'}", "millrace:broker:lag:a:b", REPORT),
                Arguments.of(
                        "VerifyLogs",
                        "{'id':7,'bytesPerSecond':9,'topic':'t'}",
                        "millrace:broker:verify:7:9:t",
                        REPORT),
                Arguments.of("SetMaintenance", "{'broker':3,'start':false}", "millrace:maintenance:end:3", "{}"),
                Arguments.of("UndeleteTopic", "{'topicId':'ID','name':'t'}", "restore.as", "{}"),
                Arguments.of("FreeDeletedTopic", "{'topicId':'ID'}", "millrace:deleted:ID", "{}"),
                Arguments.of("PinTopic", "{'topic':'t','pinned':false}", "millrace.replicas.pinned", "{}"),
                Arguments.of(
                        "GiveUpOffsets",
                        "{'broker':3,'topic':'t','partition':1,'firstOffset':4,'lastOffset':5,'force':true}",
                        "t:1:4:5:true",
                        "{}"),
                Arguments.of(
                        "CountShareRecords",
                        "{'group':'g','partitions':[" + PARTITION + "]}",
                        "topicName='t'",
                        "{'rows':[{'partition':" + PARTITION
                                + ",'counts':{'locked':1,'delivered':2,'waiting':3},'waits':null}],'missingBrokers':[]}"),
                Arguments.of("Restore", "\1command", "validateOnly=true", "origin"),
                Arguments.of("RestorePointStep", "step", "resources=[]", "report"),
                Arguments.of("SchemaRegistry", "request", "resources=[]", "response"));
    }

    @ParameterizedTest
    @MethodSource("released")
    void repeatsTheCallInTheEncodingOfAnOlderBroker(String name, String body, String onTheWire, String answer) {
        var reply = OperationReply.of(bytes(answer));

        assertThat(olderBroker(reply)
                        .exchange(new OperationCall(name, true, bytes(body)))
                        .join())
                .contains(reply);
        assertThat(sent.getLast().toString()).contains(onTheWire);
    }

    @Test
    void sendsNothingButARequestWithoutResourcesForANewOperation() {
        var call = new OperationCall("AdoptTopic", false, bytes("{}"));

        assertThat(olderBroker(OperationReply.of(bytes("{}"))).exchange(call).join())
                .isEmpty();
        assertThat(sent).singleElement().asString().contains("resources=[]");
        assertThat(OperationCall.in(sent.getFirst())).contains(call);
    }

    @Test
    void takesAnInvalidTopicForAnUnknownReport() {
        var kafka = olderBroker(OperationReply.failed(Errors.INVALID_TOPIC_EXCEPTION, null));

        assertThat(kafka.exchange(new OperationCall("Report.lag", false, bytes("{}")))
                        .join())
                .isEmpty();
    }

    private OperationTransport olderBroker(OperationReply reply) {
        return (_, _, request, response) -> {
            sent.add(request);
            for (ReleasedEncoding encoding : ReleasedEncoding.all()) {
                Optional<OperationCall> call = encoding.call(request);
                if (call.isPresent()) {
                    assertThat(encoding.request(call.get())).contains(request);
                    return CompletableFuture.completedFuture(encoding.response(request, reply));
                }
            }
            return CompletableFuture.completedFuture(response);
        };
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(Utils.utf8(text.replace('\'', '"')));
    }
}
