package io.millrace.coordinator.group.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.ResolvedRegex;
import io.millrace.coordinator.record.ImmutableBytes;
import io.millrace.coordinator.record.MalformedRecordException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Writes and reads random records, and compares them with those of Kafka's generated classes. */
class ConsumerGroupRecordTest {
    private static final int ROUNDS = 300;

    private final long seed = ModelSeeds.single();
    private final Random random = new Random(seed);

    @Test
    void epochsAreCompatibleWithKafka() {
        for (int i = 0; i < ROUNDS; i++) {
            GroupEpochValue epoch = new GroupEpochValue(random.nextInt(), random.nextBoolean() ? 0 : random.nextLong());
            AssignmentEpochValue target = new AssignmentEpochValue(random.nextInt(), i == 0 ? 0 : random.nextLong());
            String group = text();

            check(
                    new ConsumerGroupRecord.GroupEpoch(group, epoch),
                    new ConsumerGroupMetadataKey().setGroupId(group),
                    new ConsumerGroupMetadataValue().setEpoch(epoch.epoch()).setMetadataHash(epoch.metadataHash()));
            check(
                    new ConsumerGroupRecord.AssignmentEpoch(group, target),
                    new ConsumerGroupTargetAssignmentMetadataKey().setGroupId(group),
                    new ConsumerGroupTargetAssignmentMetadataValue()
                            .setAssignmentEpoch(target.epoch())
                            .setAssignmentTimestamp(target.timestampMs()));
        }
    }

    @Test
    void memberMetadataIsCompatibleWithKafka() {
        for (int i = 0; i < ROUNDS; i++) {
            MemberMetadataValue ours = member();
            String group = text();
            String member = text();

            check(
                    new ConsumerGroupRecord.MemberMetadata(group, member, ours),
                    new ConsumerGroupMemberMetadataKey().setGroupId(group).setMemberId(member),
                    kafkaMember(ours));
        }
    }

    @Test
    void assignmentsAreCompatibleWithKafka() {
        for (int i = 0; i < ROUNDS; i++) {
            CurrentAssignmentValue current = new CurrentAssignmentValue(
                    random.nextInt(),
                    random.nextInt(),
                    List.of(MemberState.values()).get(random.nextInt(3)),
                    partitions(),
                    partitions());
            String group = text();
            String member = text();

            check(
                    new ConsumerGroupRecord.CurrentAssignment(group, member, current),
                    new ConsumerGroupCurrentMemberAssignmentKey()
                            .setGroupId(group)
                            .setMemberId(member),
                    new ConsumerGroupCurrentMemberAssignmentValue()
                            .setMemberEpoch(current.memberEpoch())
                            .setPreviousMemberEpoch(current.previousMemberEpoch())
                            .setState(current.state().code())
                            .setAssignedPartitions(kafkaPartitions(current.assigned()))
                            .setPartitionsPendingRevocation(kafkaPartitions(current.pendingRevocation())));
            Map<AssignedPartition, Integer> target = partitions();
            check(
                    new ConsumerGroupRecord.TargetAssignment(group, member, target.keySet()),
                    new ConsumerGroupTargetAssignmentMemberKey()
                            .setGroupId(group)
                            .setMemberId(member),
                    new ConsumerGroupTargetAssignmentMemberValue()
                            .setTopicPartitions(byTopic(
                                    target,
                                    (topicId, indexes) -> new ConsumerGroupTargetAssignmentMemberValue.TopicPartition()
                                            .setTopicId(topicId)
                                            .setPartitions(indexes))));
        }
    }

    @Test
    void regularExpressionsAreCompatibleWithKafka() {
        ResolvedRegex ours = new ResolvedRegex(texts(), random.nextLong(), random.nextLong());

        check(
                new ConsumerGroupRecord.RegularExpression("g", "a.*", ours),
                new ConsumerGroupRegularExpressionKey().setGroupId("g").setRegularExpression("a.*"),
                new ConsumerGroupRegularExpressionValue()
                        .setTopics(ours.topics())
                        .setVersion(ours.metadataVersion())
                        .setTimestamp(ours.timestampMs()));
    }

    @Test
    void memberStatesHaveTheSameCodesAsInKafka() {
        for (MemberState state : MemberState.values()) {
            assertThat(org.apache.kafka.coordinator.group.modern.MemberState.fromValue(state.code())
                            .name())
                    .isEqualTo(state.name());
        }
    }

    @Test
    void usesMemberEpochForPartitionsWithoutAssignmentEpoch() {
        ConsumerGroupCurrentMemberAssignmentValue old = new ConsumerGroupCurrentMemberAssignmentValue()
                .setMemberEpoch(7)
                .setState((byte) 0)
                .setAssignedPartitions(List.of(new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .setTopicId(Uuid.ONE_UUID)
                        .setPartitions(List.of(3))))
                .setPartitionsPendingRevocation(List.of());

        assertThat(GroupRecord.read(
                        new ConsumerGroupRecord.CurrentAssignment("g", "m", null).writeKey(),
                        MessageUtil.toVersionPrefixedByteBuffer((short) 0, old)))
                .contains(new ConsumerGroupRecord.CurrentAssignment(
                        "g",
                        "m",
                        new CurrentAssignmentValue(
                                7,
                                0,
                                MemberState.STABLE,
                                Map.of(new AssignedPartition(Uuid.ONE_UUID, 3), 7),
                                Map.of())));
    }

    @Test
    void rejectsTruncatedMemberMetadata() {
        ConsumerGroupRecord.MemberMetadata record = new ConsumerGroupRecord.MemberMetadata("g", "m", member());
        ByteBuffer whole = Objects.requireNonNull(record.writeValue());
        for (int length = 0; length < whole.remaining(); length++) {
            ByteBuffer truncated = whole.duplicate().limit(length).slice();
            assertThatThrownBy(() -> GroupRecord.read(record.writeKey(), truncated))
                    .as("seed %d, %d bytes", seed, length)
                    .isInstanceOf(MalformedRecordException.class);
        }
    }

    private void check(GroupRecord ours, ApiMessage key, ApiMessage value) {
        ByteBuffer kafkaKey = MessageUtil.toCoordinatorTypePrefixedByteBuffer(key);
        ByteBuffer kafkaValue = MessageUtil.toVersionPrefixedByteBuffer((short) 0, value);

        assertThat(ours.writeKey()).as("-Dmodel.seed=%d", seed).isEqualTo(kafkaKey);
        assertThat(ours.writeValue()).as("-Dmodel.seed=%d, %s", seed, ours).isEqualTo(kafkaValue);
        assertThat(GroupRecord.read(kafkaKey, kafkaValue))
                .as("-Dmodel.seed=%d", seed)
                .contains(ours);
        assertThat(GroupRecord.read(kafkaKey, null).orElseThrow().writeValue()).isNull();
    }

    private MemberMetadataValue member() {
        MemberMetadataValue.ClassicMetadata classic = random.nextBoolean()
                ? null
                : new MemberMetadataValue.ClassicMetadata(
                        random.nextInt(),
                        texts().stream()
                                .map(name -> new MemberMetadataValue.ClassicProtocol(
                                        name, ImmutableBytes.of(text().getBytes(StandardCharsets.UTF_8))))
                                .toList());
        return new MemberMetadataValue(
                textOrNull(),
                textOrNull(),
                text(),
                text(),
                texts(),
                textOrNull(),
                random.nextInt(),
                textOrNull(),
                classic);
    }

    private static ConsumerGroupMemberMetadataValue kafkaMember(MemberMetadataValue ours) {
        ConsumerGroupMemberMetadataValue value = new ConsumerGroupMemberMetadataValue()
                .setInstanceId(ours.instanceId())
                .setRackId(ours.rackId())
                .setClientId(ours.clientId())
                .setClientHost(ours.clientHost())
                .setSubscribedTopicNames(ours.topics())
                .setSubscribedTopicRegex(ours.regex())
                .setRebalanceTimeoutMs(ours.rebalanceTimeoutMs())
                .setServerAssignor(ours.assignor());
        MemberMetadataValue.ClassicMetadata classic = ours.classic();
        return classic == null
                ? value
                : value.setClassicMemberMetadata(new ConsumerGroupMemberMetadataValue.ClassicMemberMetadata()
                        .setSessionTimeoutMs(classic.sessionTimeoutMs())
                        .setSupportedProtocols(classic.protocols().stream()
                                .map(protocol -> new ConsumerGroupMemberMetadataValue.ClassicProtocol()
                                        .setName(protocol.name())
                                        .setMetadata(protocol.metadata().bytes()))
                                .toList()));
    }

    private static List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions> kafkaPartitions(
            Map<AssignedPartition, Integer> partitions) {
        return byTopic(
                partitions,
                (topicId, indexes) -> new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .setTopicId(topicId)
                        .setPartitions(indexes)
                        .setAssignmentEpochs(indexes.stream()
                                .map(index -> partitions.get(new AssignedPartition(topicId, index)))
                                .toList()));
    }

    private static <T> List<T> byTopic(
            Map<AssignedPartition, Integer> partitions, BiFunction<Uuid, List<Integer>, T> list) {
        Map<Uuid, List<Integer>> topics = new TreeMap<>();
        partitions.keySet().stream()
                .sorted()
                .forEach(partition -> topics.computeIfAbsent(partition.topicId(), id -> new ArrayList<>())
                        .add(partition.index()));
        List<T> lists = new ArrayList<>();
        topics.forEach((topicId, indexes) -> lists.add(list.apply(topicId, indexes)));
        return lists;
    }

    private Map<AssignedPartition, Integer> partitions() {
        Map<AssignedPartition, Integer> partitions = new HashMap<>();
        List<Uuid> topics = IntStream.range(0, 3)
                .mapToObj(i -> new Uuid(random.nextLong(), random.nextLong()))
                .toList();
        for (int left = random.nextInt(8); left > 0; left--) {
            partitions.put(new AssignedPartition(topics.get(random.nextInt(3)), random.nextInt(100)), random.nextInt());
        }
        return partitions;
    }

    private @Nullable String textOrNull() {
        return random.nextBoolean() ? null : text();
    }

    private List<String> texts() {
        return Stream.generate(this::text).limit(random.nextInt(4)).toList();
    }

    private String text() {
        return random.ints(random.nextInt(200), 'a', 'é')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
