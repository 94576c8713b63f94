package io.millrace.compat.badinput;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.RawConnection;
import io.millrace.compat.Seed;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends malformed frames, invalid requests and random bytes to a broker that other clients use at the same time. */
final class BadInputIT {
    /** Keys that may be answered late or, like a produce request with acks=0, never. */
    private static final Set<ApiKeys> MAY_STAY_UNANSWERED =
            EnumSet.of(ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.SHARE_FETCH, ApiKeys.JOIN_GROUP, ApiKeys.SYNC_GROUP);

    private static final int REQUESTS_PER_VERSION = Integer.getInteger("compat.badinput.each", 12);

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.with(Map.of("socket.request.max.bytes", "1048576"));

    private static JavaClients clients() {
        return new JavaClients(BROKER.bootstrap());
    }

    static Stream<Named<byte[]>> malformedFrames() {
        return Stream.of(
                Named.of("negative length", hex("ffffffff")),
                Named.of("smallest length", hex("80000000")),
                Named.of("length of zero", hex("00000000")),
                Named.of("length above socket.request.max.bytes", hex("00100001 0003 0000 00000001")),
                Named.of("largest length", hex("7fffffff 0003 0000 00000001")),
                Named.of("one byte", hex("00000001 00")),
                Named.of("incomplete header", hex("00000004 0003 0000")),
                Named.of("client id longer than the frame", hex("0000000c 0003 0000 00000001 7fff 0000")),
                Named.of("client id with negative length", hex("0000000c 0003 0000 00000001 8000 0000")),
                Named.of("unknown API key", hex("0000000c 270f 0000 00000001 ffff 0000")),
                Named.of("negative API key", hex("0000000c ffff 0000 00000001 ffff 0000")),
                Named.of("unknown version", hex("0000000c 0003 0063 00000001 ffff 0000")),
                Named.of("negative version", hex("0000000c 0003 ffff 00000001 ffff 0000")),
                Named.of("API key that Kafka 4 removed", hex("0000000c 0004 0000 00000001 ffff 0000")),
                Named.of("array of 2 147 483 647 elements", hex("0000000e 0003 0001 00000001 ffff 7fffffff")),
                Named.of("string longer than the frame", hex("00000010 0003 0001 00000001 ffff 00000001 7000")),
                Named.of("varint without a last byte", hex("00000010 0003 000c 00000001 ffff 00 ffffffffff")),
                Named.of("4 294 967 295 tagged fields", hex("00000010 0003 000c 00000001 ffff ffffffff0f 00")),
                Named.of("HTTP request", "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8)),
                Named.of("TLS ClientHello", hex("16030100c8010000c40303" + "5a".repeat(190))));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    @AfterEach
    void assertBrokerServesOtherClients() throws Exception {
        var topic = clients().createTopic("healthy", 1);
        try (var producer = clients().producer()) {
            producer.send(new ProducerRecord<>(topic, "k", "v")).get(30, SECONDS);
        }
        assertThat(clients().readAll(topic, 1)).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("malformedFrames")
    void closesConnectionAfterMalformedFrame(byte[] frame) throws IOException {
        try (var otherConnection = new RawConnection(BROKER.broker().port());
                var connection = new RawConnection(BROKER.broker().port())) {
            requestMetadata(otherConnection);
            connection.sendBytes(frame);
            assertThat(isClosed(connection)).as("closed").isTrue();
            requestMetadata(otherConnection);
        }
    }

    /** ANY selects ACLs, but an ACL cannot have it. */
    @Test
    void rejectsAclForAnyResourceType() throws IOException {
        var acl = new CreateAclsRequestData.AclCreation()
                .setResourceType(ResourceType.ANY.code())
                .setResourceName("orders")
                .setResourcePatternType(PatternType.LITERAL.code())
                .setPrincipal("User:ann")
                .setHost("*")
                .setOperation(AclOperation.READ.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
        try (var connection = new RawConnection(BROKER.broker().port())) {
            var response = (CreateAclsResponseData) connection.send(
                    ApiKeys.CREATE_ACLS, (short) 3, new CreateAclsRequestData().setCreations(List.of(acl)));
            assertThat(response.results())
                    .extracting(result -> Errors.forCode(result.errorCode()))
                    .containsExactly(Errors.INVALID_REQUEST);
        }
    }

    /** Skips responses until the broker closes the connection. Returns false if it is still open after the timeout. */
    private static boolean isClosed(RawConnection connection) throws IOException {
        try {
            while (true) {
                connection.receive();
            }
        } catch (SocketTimeoutException e) {
            return false;
        } catch (EOFException | SocketException e) {
            return true;
        }
    }

    private static void requestMetadata(RawConnection connection) throws IOException {
        connection.send(ApiKeys.METADATA, (short) 12, new MetadataRequestData().setTopics(List.of()));
    }

    @Test
    void servesOthersAfterClientsDisconnectInsideAFrame() throws IOException {
        for (int i = 0; i < 50; i++) {
            try (var connection = new RawConnection(BROKER.broker().port())) {
                connection.sendBytes(hex("000f0000 0003 0000 00000001"));
            }
        }
        try (var connection = new RawConnection(BROKER.broker().port())) {
            requestMetadata(connection);
        }
    }

    @Test
    void answersPipelinedRequestsInOrder() throws IOException {
        try (var connection = new RawConnection(BROKER.broker().port())) {
            for (int i = 1; i <= 200; i++) {
                var request = new MetadataRequestData().setTopics(List.of());
                connection.sendFrame(RawConnection.encode(ApiKeys.METADATA, (short) (i % 8), request, i));
            }
            for (int i = 1; i <= 200; i++) {
                assertThat(connection.receive().getInt()).isEqualTo(i);
            }
        }
    }

    @Test
    void answersDecodableRequestsWithInvalidValues() throws IOException {
        var generator = new RequestGenerator(Seed.repeatable("BadInputIT, invalid values"), names("invalid"));
        sendAndCheckFootprint(generator::wellFormed);
    }

    @Test
    void answersOrDisconnectsAfterCorruptedRequests() throws IOException {
        var generator = new RequestGenerator(Seed.repeatable("BadInputIT, corrupted requests"), names("corrupted"));
        sendAndCheckFootprint(generator::corrupted);
    }

    @Test
    void closesConnectionAfterRandomBytes() throws IOException {
        Random random = Seed.repeatable("BadInputIT, random bytes");
        for (int i = 0; i < 200; i++) {
            var bytes = new byte[8 + random.nextInt(200)];
            random.nextBytes(bytes);
            ByteBuffer.wrap(bytes).putInt(0, bytes.length - 4);
            if (ByteBuffer.wrap(bytes).getShort(4) == ApiKeys.API_VERSIONS.id) {
                continue; // the broker answers every version of it
            }
            try (var connection = new RawConnection(BROKER.broker().port())) {
                connection.sendBytes(bytes);
                assertThat(isClosed(connection))
                        .as("closed on %s", HexFormat.of().formatHex(bytes))
                        .isTrue();
            }
        }
    }

    /** Creates two topics. Their names are the same in each run, because the corrupted bytes depend on the length of a request. */
    private static List<String> names(String prefix) {
        var topics = List.of(new NewTopic(prefix + "-a", 2, (short) 1), new NewTopic(prefix + "-b", 1, (short) 1));
        try (var admin = clients().admin()) {
            JavaClients.done(admin.createTopics(topics).all());
            topics.forEach(topic -> JavaClients.awaitLeaders(admin, topic.name(), topic.numPartitions()));
        }
        return List.of(prefix + "-a", prefix + "-b", "0", "retention.ms", "1000", "consumer", "range", "fuzzed-group");
    }

    /** Generates a request of an API key and version. */
    private interface FrameGenerator {
        ByteBuffer generate(ApiKeys key, short version);
    }

    /** Sends requests of every API key and version, and checks that the broker's threads and memory do not grow. */
    private static void sendAndCheckFootprint(FrameGenerator generator) throws IOException {
        send(generator, 2);
        var before = BROKER.broker().footprint();
        send(generator, REQUESTS_PER_VERSION);
        Awaitility.await().untilAsserted(() -> {
            var after = BROKER.broker().footprint();
            assertThat(after.threads()).as("threads").isLessThanOrEqualTo(before.threads() + 8);
            assertThat(after.residentKb()).as("resident kB").isLessThan(before.residentKb() + 300_000);
        });
    }

    private static void send(FrameGenerator generator, int each) throws IOException {
        for (var key : ApiKeys.brokerApis()) {
            for (short version : key.allVersions()) {
                for (int i = 0; i < each; i++) {
                    sendOne(key, version, generator.generate(key, version));
                }
            }
        }
    }

    private static void sendOne(ApiKeys key, short version, ByteBuffer frame) throws IOException {
        boolean mayStayUnanswered = MAY_STAY_UNANSWERED.contains(key) || BrokerUnderTest.isApacheKafka();
        try (var connection = new RawConnection(BROKER.broker().port())) {
            connection.timeoutMs(mayStayUnanswered ? 50 : 60_000);
            connection.sendFrame(frame);
            connection.receive();
        } catch (SocketTimeoutException e) {
            assertThat(mayStayUnanswered)
                    .as(
                            "%s v%d got no response and the connection stayed open: %s",
                            key, version, HexFormat.of().formatHex(bytes(frame)))
                    .isTrue();
        } catch (EOFException | SocketException closed) {
            assertThat(BROKER.broker().isAlive()).isTrue();
        }
    }

    private static byte[] bytes(ByteBuffer frame) {
        var bytes = new byte[frame.limit()];
        frame.get(0, bytes);
        return bytes;
    }
}
