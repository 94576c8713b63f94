package io.millrace.registry.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.registry.RegistryCall;
import io.millrace.broker.quota.ClientQuotas;
import io.millrace.broker.quota.QuotaWindows;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.ImageListener;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.ForwardedUser;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePVector;

/** The router of broker 0. The test answers for the other brokers. */
@Timeout(120)
class RegistryRouterTest {
    private static final ClientAccess ANN = new ClientAccess(
                    Authorizer.notEnforced(), new KafkaPrincipal("User", "ann"), "10.0.0.1")
            .withClientId("my app");
    private static final RegistryRequest READ = RegistryRequest.get("/schemas/ids/1");
    private static final RegistryResponse LOCAL = new RegistryResponse(200, "local");
    private static final RegistryResponse EMPTY = new RegistryResponse(404, "empty");

    private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
    private final Metadata metadata = new Metadata();

    private record Sent(
            int broker,
            @Nullable ForwardedUser user,
            String line,
            CompletableFuture<IncrementalAlterConfigsResponseData> response) {
        void answer(int status) {
            answer(status, "broker " + broker);
        }

        void answer(int status, String body) {
            response.complete(
                    OperationReply.of(RegistryCall.TYPE.response().encode(new RegistryCall.Reply(status, body)))
                            .response());
        }
    }

    @Test
    void repeatsRequestUntilLeaderAnswers() throws Exception {
        metadata.image = ledBy(-1);
        var response = router(60_000).submit(ANN, READ);
        metadata.image = ledBy(1);

        sent.take().response().completeExceptionally(new IOException("Connection refused"));
        sent.take().answer(503);
        Sent last = sent.take();
        last.answer(200);

        assertThat(response.get()).isEqualTo(new RegistryResponse(200, "broker 1"));
        assertThat(last.user())
                .isEqualTo(new ForwardedUser(ANN.principal(), InetAddress.ofLiteral("10.0.0.1"), "my_app"));
    }

    @Test
    void abandonsSilentLeaderOnceItIsReplaced() throws Exception {
        metadata.image = ledBy(1);
        var response = router(60_000).submit(ANN, READ);
        assertThat(sent.take().broker()).isEqualTo(1);

        metadata.image = ledBy(0);

        assertThat(response.get()).isEqualTo(LOCAL);
    }

    @ParameterizedTest
    @CsvSource({
        "false, GET, /schemas/ids/1, 404",
        "false, GET, /contexts/./schemas/ids/1, 404",
        "false, GET, /subjects/s/versions/2, 404",
        "false, POST, /subjects/s, 404",
        "false, GET, /millrace/export, 200",
        "false, GET, /contexts/./millrace/export, 200",
        "true, GET, /millrace/subjects/s/ids?offset=0, 200",
        "true, GET, /subjects/s/versions/latest, 200"
    })
    void doesNotTakeAnswerThatLacksSchemasFromReplacedLeader(boolean asBroker, String method, String target, int status)
            throws Exception {
        metadata.image = ledBy(1);
        metadata.latest = ledBy(0);
        var response = router(60_000)
                .submit(asBroker ? ClientAccess.UNRESTRICTED : ANN, new RegistryRequest(method, target, ""));

        sent.take().answer(status);

        assertThat(response.get()).isEqualTo(LOCAL);
    }

    @ParameterizedTest
    @CsvSource({
        "/schemas/ids/1, 200",
        "/subjects/s/versions/latest, 200",
        "/associations/resources/-/t, 404",
        "/config/s, 404"
    })
    void servesUsualRequestsOfClientsWithoutTheController(String target, int status) throws Exception {
        metadata.image = ledBy(1);
        metadata.latest = ledBy(0);
        var response = router(60_000).submit(ANN, RegistryRequest.get(target));

        sent.take().answer(status);

        assertThat(response.get()).isEqualTo(new RegistryResponse(status, "broker 1"));
    }

    @ParameterizedTest
    @CsvSource({
        "latest, false, 7",
        "%6Catest?notpermanent=true, false, 7?notpermanent=true",
        "-1?permanent=True, true, 7?permanent=True",
        "latest/?permanent=false, false, 7?permanent=false"
    })
    void repeatsDeletionOfLatestVersionWithItsNumber(String asked, boolean withDeleted, String repeated)
            throws Exception {
        metadata.image = ledBy(1);
        var response = router(60_000).submit(ANN, new RegistryRequest("DELETE", "/subjects/s/versions/" + asked, ""));

        Sent lookUp = sent.take();
        assertThat(lookUp.line()).isEqualTo("GET /subjects/s/versions/latest?deleted=" + withDeleted);
        lookUp.answer(200, "{\"version\":7}");
        for (int status : List.of(503, 200)) {
            Sent deletion = sent.take();
            assertThat(deletion.line()).isEqualTo("DELETE /subjects/s/versions/" + repeated);
            assertThat(deletion.user()).isNotNull();
            deletion.answer(status);
        }

        assertThat(response.get().status()).isEqualTo(200);
    }

    @Test
    void hidesMissingLatestVersionFromUserWhoMayNotDelete() throws Exception {
        metadata.image = ledBy(1);
        var response = router(60_000).submit(ANN, new RegistryRequest("DELETE", "/subjects/s/versions/latest", ""));

        sent.take().answer(404);
        sent.take().answer(403);

        assertThat(response.get().status()).isEqualTo(403);
    }

    @Test
    void sharesOneMetadataEntryBetweenRequestsThatArriveDuringTheOneBefore() throws Exception {
        BlockingQueue<CompletableFuture<ClusterImage>> entries = new LinkedBlockingQueue<>();
        metadata.entries = entries;
        RegistryRouter router = router(60_000);
        var first = router.submit(ANN, READ);
        var later =
                IntStream.range(0, 100).mapToObj(_ -> router.submit(ANN, READ)).toList();
        assertThat(entries).hasSize(1);

        entries.take().complete(metadata.image);
        assertThat(first.get()).isEqualTo(EMPTY);
        metadata.image = ledBy(0);
        entries.take().complete(metadata.image);

        assertThat(later).allMatch(response -> response.join().equals(LOCAL));
        assertThat(entries).isEmpty();
    }

    @Test
    void answersAsEmptyRegistryOnlyIfLatestMetadataLacksTheTopic() throws Exception {
        assertThat(router(0).submit(ANN, READ).get()).isEqualTo(EMPTY);

        metadata.latest = ledBy(0);

        assertThat(router(0).submit(ANN, READ).get()).isEqualTo(LOCAL);
    }

    @Test
    void namesTheCauseWhenItGivesUp() throws Exception {
        metadata.image = ledBy(-1);
        assertThat(router(0).submit(ANN, READ).get().body()).contains("\"error_code\":50003", "has no leader");
    }

    @Test
    void refusesForwardedRequestThatHasLostItsUser() throws Exception {
        assertThat(router(0).submitForwarded("User:bob", ANN, READ).get().status())
                .isEqualTo(503);
        assertThat(router(0).submitForwarded("User:ann", ANN, READ).get()).isEqualTo(LOCAL);
    }

    @Test
    void limitsConnectionsToLeaderAndServesAllRequests() throws Exception {
        metadata.image = ledBy(1);
        RegistryRouter router = router(60_000);
        var responses =
                IntStream.range(0, 200).mapToObj(_ -> router.submit(ANN, READ)).toList();
        assertThat(sent).hasSize(32);

        for (int answered = 0; answered < responses.size(); answered++) {
            sent.take().answer(200);
        }

        assertThat(responses).allMatch(response -> response.join().status() == 200);
    }

    private RegistryRouter router(long retryMs) {
        LocalRegistry local = new LocalRegistry() {
            @Override
            public CompletableFuture<RegistryResponse> submit(ClientAccess user, RegistryRequest request) {
                return CompletableFuture.completedFuture(LOCAL);
            }

            @Override
            public CompletableFuture<Optional<RegistryResponse>> submitToEmpty(
                    ClientAccess user, RegistryRequest request) {
                return CompletableFuture.completedFuture(Optional.of(EMPTY));
            }
        };
        RegistryRouter.Peers peers = (user, broker, _, _, message, _) -> {
            RegistryCall call = RegistryCall.TYPE
                    .request()
                    .decode(OperationCall.in(message).orElseThrow().body());
            Sent request = new Sent(broker, user, call.method() + ' ' + call.target(), new CompletableFuture<>());
            sent.add(request);
            return request.response();
        };
        var quotas = new ClientQuotas(Runnable::run, System::nanoTime, QuotaWindows.DEFAULTS);
        return new RegistryRouter(
                new RegistryRouter.Parts(0, metadata, local, peers, () -> {}, quotas, _ -> {}, retryMs));
    }

    private static ClusterImage ledBy(int leader) {
        var partition = new PartitionImage(List.of(0, 1), List.of(0, 1), leader, 0, 0);
        return image(List.of(
                new TopicImage(InternalTopics.SCHEMAS, InternalTopics.schemasId(1), TreePVector.singleton(partition))));
    }

    private static ClusterImage image(List<TopicImage> topics) {
        return ClusterImage.of(1, Uuid.ONE_UUID, FeatureLevel.LATEST, List.of(), topics, HashTreePMap.empty(), 0);
    }

    /** Catches up with {@link #latest} when it is asked to. */
    private static final class Metadata implements MetadataLog {
        volatile ClusterImage image = RegistryRouterTest.image(List.of());
        volatile @Nullable ClusterImage latest;

        /** If it is set, the test completes the calls of {@link #latest()}. */
        volatile @Nullable BlockingQueue<CompletableFuture<ClusterImage>> entries;

        @Override
        public ClusterImage image() {
            return image;
        }

        @Override
        public CompletableFuture<ClusterImage> latest() {
            var held = entries;
            if (held != null) {
                var entry = new CompletableFuture<ClusterImage>();
                held.add(entry);
                return entry;
            }
            image = Objects.requireNonNullElse(latest, image);
            return CompletableFuture.completedFuture(image);
        }

        @Override
        public CompletableFuture<Applied> submit(MetadataCommand command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void subscribe(ImageListener listener) {}

        @Override
        public CompletableFuture<Throwable> failure() {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {}
    }
}
