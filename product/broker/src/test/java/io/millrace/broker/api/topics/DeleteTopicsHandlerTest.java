package io.millrace.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.broker.topics.DeletedTopicRetention;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeleteTopicsHandlerTest {
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void deletesTopicByNameBeforeVersion6() throws Exception {
        for (int version = 1; version < 6; version++) {
            cluster.create("a", 1);
            DeleteTopicsResponseData response =
                    delete(version, new DeleteTopicsRequestData().setTopicNames(List.of("a", "nope")));
            assertThat(response.responses().find("a").errorCode()).isZero();
            assertThat(response.responses().find("nope").errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            assertThat(cluster.metadata.image().topic("a")).isEmpty();
        }
    }

    @Test
    void deletesTopicByIdInVersion6() throws Exception {
        Uuid id = cluster.create("a", 1);
        DeletableTopicResult result = deleteState(null, id);
        assertThat(result.errorCode()).isZero();
        assertThat(result.name()).isEqualTo("a");
        assertThat(deleteState(null, id).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
    }

    @Test
    void requiresEitherNameOrId() throws Exception {
        Uuid id = cluster.create("a", 1);
        assertThat(deleteState("a", id).errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(deleteState(null, Uuid.ZERO_UUID).errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(cluster.metadata.image().topic("a")).isPresent();
    }

    @Test
    void rejectsNameAndIdOfTheSameTopic() throws Exception {
        Uuid id = cluster.create("a", 1);
        DeleteTopicsResponseData response = delete(
                6,
                new DeleteTopicsRequestData()
                        .setTopics(
                                List.of(new DeleteTopicState().setName("a"), new DeleteTopicState().setTopicId(id))));
        assertThat(response.responses())
                .singleElement()
                .satisfies(result -> assertThat(result.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code()));
        assertThat(cluster.metadata.image().topic("a")).isPresent();
    }

    @Test
    void rejectsDeletionIfDisabled() throws Exception {
        cluster.create("a", 1);
        DeleteTopicsHandler handler =
                new DeleteTopicsHandler(cluster.metadata, false, new DeletedTopicRetention(_ -> 0, 0));
        DeleteTopicsRequestData request = new DeleteTopicsRequestData().setTopicNames(List.of("a"));
        assertThat(TestCluster.send(handler, 3, request, DeleteTopicsResponseData.class)
                        .responses()
                        .find("a")
                        .errorCode())
                .isEqualTo(Errors.TOPIC_DELETION_DISABLED.code());
        assertThat(TestCluster.send(handler, 2, request, DeleteTopicsResponseData.class)
                        .responses()
                        .find("a")
                        .errorCode())
                .isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(cluster.metadata.image().topic("a")).isPresent();
    }

    private DeletableTopicResult deleteState(@Nullable String name, Uuid id) throws Exception {
        DeleteTopicState state = new DeleteTopicState().setName(name).setTopicId(id);
        return delete(6, new DeleteTopicsRequestData().setTopics(List.of(state)))
                .responses()
                .iterator()
                .next();
    }

    private DeleteTopicsResponseData delete(int version, DeleteTopicsRequestData request) throws Exception {
        DeleteTopicsHandler handler =
                new DeleteTopicsHandler(cluster.metadata, true, new DeletedTopicRetention(_ -> 0, 0));
        return TestCluster.send(handler, version, request.setTimeoutMs(60_000), DeleteTopicsResponseData.class);
    }
}
