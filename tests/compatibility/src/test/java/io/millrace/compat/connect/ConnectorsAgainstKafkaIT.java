package io.millrace.compat.connect;

import static io.millrace.compat.connect.ComparedWorker.TOMBSTONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.MillraceWorker;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same connectors on Apache Kafka's worker and broker, and on Millrace's, each with its defaults, and compares what arrives.
 * The tests whose names start with {@code differs} cover the differences in {@code docs/reference/connect-plugins.md}.
 */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ConnectorsAgainstKafkaIT {
    private static final String STRINGS = """
        key.converter=org.apache.kafka.connect.storage.StringConverter
        value.converter=org.apache.kafka.connect.storage.StringConverter
        """;
    private static final String JSON = """
        key.converter=org.apache.kafka.connect.storage.StringConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter.schemas.enable=false
        """;
    private static final String AS_NUMBER = """
        transforms=number
        transforms.number.type=org.apache.kafka.connect.transforms.Cast$Value
        transforms.number.spec=int32
        """;
    private static final String TOLERANT_SOURCE = "errors.tolerance=all\nexactly.once.support=requested\n";

    private static final Deque<AutoCloseable> STARTED = new ArrayDeque<>();

    private static ComparedWorker kafka;
    private static ComparedWorker millrace;

    @BeforeAll
    static void start(@TempDir Path files) throws IOException {
        Map<String, String> small =
                Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");
        var oracle = started(StartedBroker.startOracleInMemory("connectors-kafka", small));
        var oracleWorker = started(ConnectWorker.withDefaults(oracle));
        kafka = new ComparedWorker(
                oracleWorker.api(), new JavaClients(oracle.bootstrap()), Files.createDirectory(files.resolve("kafka")));

        var broker = started(StartedBroker.start("connectors-millrace", small));
        Path home = Files.createDirectory(files.resolve("millrace"));
        var worker = started(MillraceWorker.withFileConnectors(home, broker));
        var api = started(new ConnectApi(worker.port(), worker::isAlive, worker::log));
        millrace = new ComparedWorker(api, new JavaClients(broker.bootstrap()), home);
    }

    private static <T extends AutoCloseable> T started(T part) {
        STARTED.push(part);
        return part;
    }

    @AfterAll
    static void stop() {
        assertThat(STARTED).allSatisfy(part -> part.close());
    }

    private static void startSources(String name, String settings, String... lines) throws IOException {
        kafka.startSource(name, settings, List.of(lines));
        millrace.startSource(name, settings, List.of(lines));
    }

    private static void startSinks(String name, String settings, String... values) throws IOException {
        for (ComparedWorker side : List.of(kafka, millrace)) {
            side.createTopic(name);
            side.produce(name, List.of(values));
            side.startSink(name, settings);
        }
    }

    /** Returns what both sides show. */
    private static List<String> same(Function<ComparedWorker, List<String>> observe) {
        List<String> expected = observe.apply(kafka);
        assertThat(observe.apply(millrace)).as("on Millrace, against Kafka").isEqualTo(expected);
        return expected;
    }

    @Test
    void sourceWritesRecordsWithSchemas() throws IOException {
        startSources("schemas", JSON + "value.converter.schemas.enable=true", "one", "", "three");

        assertThat(same(side -> side.records("schemas", 3)).getLast()).contains("\"schema\"", "three");
    }

    @Test
    void sourceThatNamesOnlyAConverterGetsItsDefaults() throws IOException {
        startSources("named", "value.converter=org.apache.kafka.connect.json.JsonConverter", "one");

        assertThat(same(side -> side.records("named", 1)).getFirst()).contains("\"schema\"");
    }

    @Test
    void sourceTransformsAndRoutesByPredicates() throws IOException {
        kafka.createTopic("shaped.out");
        millrace.createTopic("shaped.out");
        startSources("shaped", JSON + """
            transforms=wrap,key,mark,never,route
            transforms.wrap.type=org.apache.kafka.connect.transforms.HoistField$Value
            transforms.wrap.field=line
            transforms.key.type=org.apache.kafka.connect.transforms.ValueToKey
            transforms.key.fields=line
            transforms.mark.type=org.apache.kafka.connect.transforms.InsertHeader
            transforms.mark.header=origin
            transforms.mark.value.literal=file
            transforms.mark.predicate=ours
            transforms.never.type=org.apache.kafka.connect.transforms.Filter
            transforms.never.predicate=ours
            transforms.never.negate=true
            transforms.route.type=org.apache.kafka.connect.transforms.RegexRouter
            transforms.route.regex=(.*)
            transforms.route.replacement=$1.out
            predicates=ours
            predicates.ours.type=org.apache.kafka.connect.transforms.predicates.TopicNameMatches
            predicates.ours.pattern=shap.*
            """, "a", "b");

        assertThat(same(side -> side.records("shaped.out", 2))).endsWith("Struct{line=b} {\"line\":\"b\"} origin=file");
    }

    @Test
    void sourceUsesTheOverridesOfItsProducer() throws IOException {
        startSources("tuned", STRINGS + """
            producer.override.compression.type=gzip
            producer.override.linger.ms=50
            producer.override.acks=all
            producer.override.enable.idempotence=false
            producer.override.client.id=tuned
            """, "a", "b");

        assertThat(same(side -> side.records("tuned", 2))).containsExactly("null a", "null b");
    }

    @Test
    void sourceFailsAtARecordAboveTheLimitOfItsProducer() throws IOException {
        startSources("limited", STRINGS + "producer.override.max.request.size=500", "x".repeat(600));

        assertThat(same(side -> List.of(side.failure("limited").getLast())).getFirst())
                .contains("RecordTooLargeException", "500");
        assertThat(same(side -> side.records("limited", 0))).isEmpty();
    }

    @Test
    void tolerantSourceSkipsARecordThatATransformationRefuses() throws IOException {
        startSources("skipping", STRINGS + AS_NUMBER + TOLERANT_SOURCE, "1", "two", "3");

        assertThat(same(side -> side.records("skipping", 2))).containsExactly("null 1", "null 3");
    }

    @Test
    void sinkWritesValuesAndTombstones() throws IOException {
        startSinks("plain", JSON, "{\"id\":1}", TOMBSTONE, "[2]");

        assertThat(same(side -> side.lines("plain", 3))).containsExactly("{id=1}", "null", "[2]");
    }

    @Test
    void sinkFiltersAndTransformsByPredicates() throws IOException {
        startSinks("filtered", JSON + """
            transforms=drop,mask
            transforms.drop.type=org.apache.kafka.connect.transforms.Filter
            transforms.drop.predicate=tombstone
            transforms.mask.type=org.apache.kafka.connect.transforms.MaskField$Value
            transforms.mask.fields=id
            transforms.mask.predicate=third
            predicates=tombstone,third
            predicates.tombstone.type=org.apache.kafka.connect.transforms.predicates.RecordIsTombstone
            predicates.third.type=org.apache.kafka.connect.transforms.predicates.HasHeaderKey
            predicates.third.name=n2
            """, "{\"id\":1}", TOMBSTONE, "{\"id\":3}", "{\"id\":4}", TOMBSTONE);

        assertThat(same(side -> side.lines("filtered", 3))).containsExactly("{id=1}", "{id=0}", "{id=4}");
    }

    @Test
    void sinkFailsAtABadRecord() throws IOException {
        startSinks("strict", JSON, "1", "no JSON", "3");

        assertThat(same(side -> side.failure("strict").subList(0, 2)).getLast()).contains("DataException");
        assertThat(same(side -> side.lines("strict", 0))).isEmpty();
    }

    @Test
    void tolerantSinkSkipsBadRecords() throws IOException {
        startSinks("lossy", JSON + "errors.tolerance=all", "1", "no JSON", "3");

        assertThat(same(side -> side.lines("lossy", 2))).containsExactly("1", "3");
    }

    @Test
    void tolerantSinkWritesDeadLettersWithTheirContext() throws IOException {
        startSinks("letters", JSON + AS_NUMBER + """
            errors.tolerance=all
            errors.deadletterqueue.topic.name=letters.dead
            errors.deadletterqueue.topic.replication.factor=1
            errors.deadletterqueue.context.headers.enable=true
            """, "1", "no JSON", "\"three\"", "4");

        assertThat(same(side -> side.lines("letters", 2))).containsExactly("1", "4");
        assertThat(same(side -> side.records("letters.dead", 2)))
                .satisfiesExactly(
                        first -> assertThat(first).contains("1 no JSON n1=x", "stage=VALUE_CONVERTER"),
                        second -> assertThat(second).contains("2 \"three\" n2=x", "stage=TRANSFORMATION"));
    }

    @Test
    void sinkUsesTheOverridesOfItsConsumer() throws IOException {
        startSinks("modern", STRINGS + "consumer.override.group.protocol=consumer", "a", "b");
        startSinks("patient", STRINGS + "consumer.override.heartbeat.interval.ms=12000", "a", "b");
        startSinks(
                "single", JSON + "consumer.override.max.poll.records=1\nmillrace.auto.restart=false", "1", "no JSON");

        assertThat(same(side -> side.lines("modern", 2))).containsExactly("a", "b");
        assertThat(same(side -> side.lines("patient", 2))).containsExactly("a", "b");
        assertThat(same(side -> side.failure("single").subList(0, 1)).getFirst())
                .contains("Tolerance exceeded");
        assertThat(same(side -> side.lines("single", 1))).containsExactly("1");
    }

    @Test
    void differsInTheSchemasOfTheWorkersConverter() throws IOException {
        startSources("bare", "", "one");

        assertThat(kafka.records("bare", 1).getFirst()).contains("\"payload\":\"one\"");
        assertThat(millrace.records("bare", 1)).containsExactly("null \"one\"");
    }

    @Test
    void differsInTheAbortedRecordsThatASinkReads() throws IOException {
        for (ComparedWorker side : List.of(kafka, millrace)) {
            side.createTopic("aborted");
            try (var producer = side.clients().producer(Map.of("transactional.id", "aborting"))) {
                producer.initTransactions();
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("aborted", "undone"));
                producer.flush();
                producer.abortTransaction();
            }
            side.produce("aborted", List.of("kept"));
            side.startSink("aborted", STRINGS);
            side.startSink("all", STRINGS + "topics=aborted\nconsumer.override.isolation.level=read_uncommitted");
        }

        assertThat(kafka.lines("aborted", 2)).containsExactly("undone", "kept");
        assertThat(millrace.lines("aborted", 1)).containsExactly("kept");
        assertThat(same(side -> side.lines("all", 2))).containsExactly("undone", "kept");
    }

    @Test
    void differsInTheRecordsBeforeTheFailureOfASource() throws IOException {
        startSources("failing", STRINGS + AS_NUMBER, "1", "two", "3");

        assertThat(same(side -> side.failure("failing")).getLast()).contains("NumberFormatException", "two");
        assertThat(kafka.records("failing", 1)).containsExactly("null 1");
        assertThat(millrace.records("failing", 0)).isEmpty();
    }

    @Test
    void differsInARecordThatATolerantSourceCannotWrite() throws IOException {
        startSources(
                "large", STRINGS + TOLERANT_SOURCE + "producer.override.max.request.size=500", "x".repeat(600), "b");

        assertThat(kafka.records("large", 1)).containsExactly("null b");
        assertThat(millrace.failure("large").getLast()).contains("RecordTooLargeException");
    }

    @Test
    void refusesToCreateWhatAnIncludedConverterCannotDo() throws IOException {
        Map<String, String> refusals = Map.of(
                "value.converter=io.confluent.connect.protobuf.ProtobufConverter",
                "value.converter=MillraceProtobufConverter",
                "key.converter=MillraceProtobufConverter\nkey.converter.int.for.enums=true",
                "does not implement key.converter.int.for.enums");
        for (Map.Entry<String, String> refusal : refusals.entrySet()) {
            assertThat(millrace.api().refusal("unmatched", millrace.sourceConfig("unmatched", refusal.getKey())))
                    .contains(refusal.getValue(), "millrace connect plugin add");
        }
    }

    @Test
    void differsInRefusingWhatTransactionsCannotHonour() throws IOException {
        List<String> settings = List.of(
                "errors.tolerance=all",
                "producer.override.acks=1",
                "producer.override.retries=0",
                "producer.override.max.in.flight.requests.per.connection=10");
        for (String setting : settings) {
            String name = "refused-" + settings.indexOf(setting);
            kafka.startSource(name, STRINGS + setting, List.of("a"));

            assertThat(kafka.records(name, 1)).containsExactly("null a");
            assertThat(millrace.api().refusal(name, millrace.sourceConfig(name, STRINGS + setting)))
                    .contains(setting, "exactly.once.source.support=disabled");
        }
    }
}
