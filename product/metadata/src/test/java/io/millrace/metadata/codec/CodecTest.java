package io.millrace.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.AssignDirectories;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ChangeVoterEligibility;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.metadata.MetadataCommand.DeleteScramCredential;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.DirectoryAssignment;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.SetScramCredential;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.PartitionImage.Recovery;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.TestSeed;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.command.CommandProcessor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePVector;

class CodecTest {
    private static final Uuid ID = new Uuid(0x0102030405060708L, 0x1112131415161718L);
    private static final String ID_BYTES = "0102030405060708" + "1112131415161718";

    private static final StoredScramCredential CREDENTIAL =
            new StoredScramCredential(4096, new byte[] {1}, new byte[] {2, 3}, new byte[] {4});
    private static final String CREDENTIAL_BYTES = "00001000" + "0000000101" + "000000020203" + "0000000104";

    /** Commands with their bytes at feature level 11. These must never change. */
    static Stream<Arguments> commands() {
        BrokerRegistration broker = new BrokerRegistration(
                3,
                ID,
                9,
                List.of(new Endpoint("SSL", "h", 9092, SecurityProtocol.SSL)),
                "r",
                new FeatureLevelRange(0, 2),
                List.of(ID),
                BrokerState.CONTROLLED_SHUTDOWN);
        BrokerRegistration minimal = new BrokerRegistration(
                3, ID, 9, List.of(), null, new FeatureLevelRange(0, 2), List.of(), BrokerState.UNFENCED);
        return Stream.of(
                Arguments.of(new CreateCluster(ID, 1), "0101" + ID_BYTES + "00000001"),
                Arguments.of(
                        new RegisterBroker(broker, DataLoss.MEMORY_TOPICS),
                        "0202" + "00000003" + ID_BYTES + "0000000000000009" + "00000001" + "0000000353534c"
                                + "0000000168" + "00002384" + "01" + "0000000172" + "0000000000000002" + "00000001"
                                + ID_BYTES + "02" + "01"),
                Arguments.of(
                        new RegisterBroker(minimal, DataLoss.ALL),
                        "0202" + "00000003" + ID_BYTES + "0000000000000009" + "00000000" + "ffffffff"
                                + "0000000000000002" + "00000000" + "00" + "03"),
                Arguments.of(new UnregisterBroker(3), "0801" + "00000003"),
                Arguments.of(
                        new ChangeBrokerState(3, 9, BrokerState.FENCED),
                        "0901" + "00000003" + "0000000000000009" + "01"),
                Arguments.of(
                        new MarkDirectoriesOffline(3, 9, List.of(ID)),
                        "0a01" + "00000003" + "0000000000000009" + "00000001" + ID_BYTES),
                Arguments.of(
                        new AssignDirectories(3, 9, List.of(new DirectoryAssignment(ID, ID, List.of(1)))),
                        "0b01" + "00000003" + "0000000000000009" + "00000001" + ID_BYTES + ID_BYTES + "00000001"
                                + "00000001"),
                Arguments.of(
                        new AlterPartitions(
                                3, 9, List.of(new InSyncChange(ID, 1, 2, 4, List.of(new InSyncReplica(3, 9)), true))),
                        "0c01" + "00000003" + "0000000000000009" + "00000001" + ID_BYTES + "00000001" + "00000002"
                                + "00000004" + "00000001" + "00000003" + "0000000000000009" + "01"),
                Arguments.of(new ElectLeaders(true, null), "0d01" + "0101" + "00000000"),
                Arguments.of(
                        new ElectLeaders(false, List.of(new TopicPartitions("t", List.of(1)))),
                        "0d01" + "0000" + "00000001" + "0000000174" + "00000001" + "00000001"),
                Arguments.of(
                        new AlterReassignments(
                                List.of(new ReplicaTarget("t", 1, null), new ReplicaTarget("t", 2, List.of(3))), true),
                        "0e01" + "01" + "00000002" + "0000000174" + "00000001" + "01" + "00000000" + "0000000174"
                                + "00000002" + "00" + "00000001" + "00000003"),
                Arguments.of(new RaiseFeatureLevel(2), "0f01" + "00000002"),
                Arguments.of(new MetadataCommand.MigrateCluster(11), "6401" + "0000000b"),
                Arguments.of(new ChangeVoterEligibility(3, ID, false), "1101" + "00000003" + ID_BYTES + "00"),
                Arguments.of(
                        new AdmitBroker(3, ID, "h", "r", new FeatureLevelRange(1, 2)),
                        "1001" + "00000003" + ID_BYTES + "0000000168" + "0000000172" + "00000001" + "00000002"),
                Arguments.of(
                        new CreateTopic("t", ID, List.of(List.of(1, 2)), Map.of("b", "", "a", "ä")),
                        "0301" + "0000000174" + ID_BYTES + "00000001" + "00000002" + "0000000100000002" + "00000002"
                                + "0000000161" + "00000002c3a4" + "0000000162" + "00000000"),
                Arguments.of(new DeleteTopic(ID), "0401" + ID_BYTES),
                Arguments.of(
                        new CreatePartitions(ID, 4, List.of(List.of(7)), false),
                        "0501" + ID_BYTES + "00000004" + "00000001" + "00000001" + "00000007"),
                Arguments.of(
                        new ChangeConfigs(List.of(new ConfigChange(
                                new ConfigResource(ConfigResource.Type.TOPIC, "t"), Map.of("a", "b"), List.of("c")))),
                        "0601" + "00000001" + "02" + "0000000174" + "00000001" + "0000000161" + "0000000162"
                                + "00000001" + "0000000163"),
                Arguments.of(new AllocateProducerIds(1, 1000), "0701" + "00000001" + "000003e8"));
    }

    static Stream<Arguments> userCommands() {
        return Stream.of(
                Arguments.of(
                        new SetScramCredential("u", ScramMechanism.SCRAM_SHA_512, CREDENTIAL),
                        "1201" + "0000000175" + "02" + CREDENTIAL_BYTES),
                Arguments.of(
                        new DeleteScramCredential("u", ScramMechanism.SCRAM_SHA_256), "1301" + "0000000175" + "01"));
    }

    @ParameterizedTest
    @MethodSource({"commands", "userCommands"})
    void encodesAndDecodesCommands(MetadataCommand command, String hex) {
        byte[] encoded = CommandCodec.encode(command, FeatureLevel.TYPED_STATE - 1);
        assertThat(HexFormat.of().formatHex(encoded)).isEqualTo(hex);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(encoded))).isEqualTo(command);
    }

    @ParameterizedTest
    @MethodSource({"commands", "userCommands"})
    void rejectsTruncatedAndExtendedCommands(MetadataCommand command, String hex) {
        byte[] encoded = HexFormat.of().parseHex(hex);
        for (int length = 0; length < encoded.length; length++) {
            ByteBuffer truncated = ByteBuffer.wrap(encoded, 0, length);
            assertThatThrownBy(() -> CommandCodec.decode(truncated)).isInstanceOf(MetadataFormatException.class);
        }
        byte[] extended = Arrays.copyOf(encoded, encoded.length + 1);
        assertThatThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(extended)))
                .as("%s", command)
                .isInstanceOf(MetadataFormatException.class)
                .hasMessageContaining("left over");
    }

    @ParameterizedTest
    @ValueSource(strings = {"6001", "0102", "0200", "0203", "0001", "7f01", "ff01"})
    void rejectsUnknownTagsAndVersions(String hex) {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex + "00".repeat(40)));
        assertThatThrownBy(() -> CommandCodec.decode(bytes))
                .isInstanceOf(MetadataFormatException.class)
                .hasMessageContaining("newer Millrace");
    }

    @Test
    void checksLengthsBeforeAllocatingMemory() {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex("0601" + "7fffffff" + "00".repeat(20)));
        assertThatThrownBy(() -> CommandCodec.decode(bytes))
                .isInstanceOf(MetadataFormatException.class)
                .hasMessageContaining("2147483647");
    }

    @Test
    void randomBytesAreEitherACommandOrRejected() {
        long seed = TestSeed.next();
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = new byte[2 + random.nextInt(60)];
            random.nextBytes(bytes);
            bytes[0] = (byte) (1 + random.nextInt(25));
            bytes[1] = (byte) (bytes[0] == 2 ? 2 : 1);
            try {
                MetadataCommand command = CommandCodec.decode(ByteBuffer.wrap(bytes));
                assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                        .as("-Dseed=%d", seed)
                        .isEqualTo(command);
            } catch (MetadataFormatException expected) {
                assertThat(expected).as("-Dseed=%d", seed).hasMessageNotContaining("null");
            }
        }
    }

    @Test
    void encodesAndDecodesRandomCommandsAndImages() {
        long seed = TestSeed.next();
        RandomCommands commands = new RandomCommands(seed);
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : RandomCommands.newCluster()) {
            image = CommandProcessor.apply(image, command).image();
        }
        int largest = 0;
        for (int i = 0; i < 500; i++) {
            MetadataCommand command = commands.nextInCluster(image);
            assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                    .as("-Dseed=%d", seed)
                    .isEqualTo(command);
            image = CommandProcessor.apply(image, command).image();
            assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(image))))
                    .as("-Dseed=%d", seed)
                    .isEqualTo(image);
            largest = Math.max(largest, image.topics().size());
        }
        assertThat(largest).as("-Dseed=%d", seed).isPositive();
    }

    @Test
    void decodesVersion1OfARegistration() {
        String hex = "0201" + "00000003" + ID_BYTES + "0000000000000009" + "00000000" + "ffffffff";
        BrokerRegistration unfenced = new BrokerRegistration(
                3, ID, 9, List.of(), null, new FeatureLevelRange(0, 1), List.of(), BrokerState.UNFENCED);
        BrokerRegistration fenced = new BrokerRegistration(
                3, ID, 9, List.of(), null, new FeatureLevelRange(0, 1), List.of(), BrokerState.FENCED);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex + "00"))))
                .isEqualTo(new RegisterBroker(unfenced));
        assertThat(CommandCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex + "01"))))
                .isEqualTo(new RegisterBroker(fenced));
    }

    @Test
    void encodesTheEmptyImage() {
        assertThat(HexFormat.of().formatHex(ImageCodec.encode(ClusterImage.EMPTY)))
                .isEqualTo("02" + "00".repeat(8) + "00".repeat(16) + "00".repeat(4) + "00".repeat(8) + "00".repeat(4)
                        + "00".repeat(4) + "00".repeat(4) + "00".repeat(4));
    }

    private static final String IMAGE_HEAD = "0000000000000004" + ID_BYTES + "00000001" + "0000000000000005";
    private static final String BROKER_HEAD =
            "00000001" + "00000003" + ID_BYTES + "0000000000000002" + "00000000" + "ffffffff";
    private static final String TOPIC = "00000001" + "0000000174" + ID_BYTES + "00000001" + "0000000100000003"
            + "0000000100000003" + "00000003" + "00000000" + "00000000";
    private static final String CONFIGS = "00000001" + "02" + "0000000174" + "00000001" + "0000000161" + "0000000162";

    private static ClusterImage smallImage(FeatureLevelRange featureLevels) {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : List.of(
                new CreateCluster(ID, 1),
                new RegisterBroker(new BrokerRegistration(
                        3, ID, 0, List.of(), null, featureLevels, List.of(), BrokerState.UNFENCED)),
                new CreateTopic("t", ID, List.of(List.of(3)), Map.of("a", "b")),
                new AllocateProducerIds(3, 5))) {
            image = CommandProcessor.apply(image, command).image();
        }
        return image;
    }

    @Test
    void encodesAndDecodesAnImage() {
        String hex = "02" + IMAGE_HEAD + BROKER_HEAD + "0000000000000002" + "00000000" + "00" + TOPIC + "00" + CONFIGS
                + "00000001" + "00000003" + ID_BYTES + "0000000168" + "0000000172" + "01";
        ClusterImage image =
                smallImage(new FeatureLevelRange(0, 2)).withMembers(List.of(new ClusterMember(3, ID, "h", "r", true)));
        byte[] encoded = ImageCodec.encode(image);
        assertThat(HexFormat.of().formatHex(encoded)).isEqualTo(hex);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(encoded))).isEqualTo(image);
    }

    @Test
    void encodesAndDecodesAnImageWithUsers() {
        ClusterImage withoutUsers = ClusterImage.of(4, ID, 4, List.of(), List.of(), HashTreePMap.empty(), 5);
        ClusterImage image = CommandProcessor.apply(
                        withoutUsers, new SetScramCredential("u", ScramMechanism.SCRAM_SHA_256, CREDENTIAL))
                .image();
        byte[] encoded = ImageCodec.encode(image);
        assertThat(HexFormat.of().formatHex(encoded))
                .isEqualTo("03" + "0000000000000005" + ID_BYTES + "00000004" + "0000000000000005" + "00".repeat(16)
                        + "00000001" + "0000000175" + "00000001" + "01" + CREDENTIAL_BYTES);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(encoded))).isEqualTo(image);
    }

    @Test
    void decodesVersion1OfAnImage() {
        String hex = "01" + IMAGE_HEAD + BROKER_HEAD + "00" + TOPIC + CONFIGS;
        assertThat(ImageCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
                .isEqualTo(smallImage(new FeatureLevelRange(0, 1)));
    }

    @Test
    void encodesAndDecodesAPartitionWithRecoveryAndReassignment() {
        PartitionImage partition = new PartitionImage(
                List.of(1, 2),
                List.of(),
                -1,
                3,
                4,
                new Recovery(List.of(2), List.of(1), true),
                new Reassignment(List.of(1), List.of(2)),
                List.of(Uuid.ZERO_UUID, ID));
        TopicImage topic = new TopicImage("t", ID, TreePVector.singleton(partition));
        ClusterImage image = ClusterImage.of(4, ID, 1, List.of(), List.of(topic), HashTreePMap.empty(), 5);
        byte[] encoded = ImageCodec.encode(image);
        assertThat(HexFormat.of().formatHex(encoded))
                .isEqualTo("02" + IMAGE_HEAD + "00000000" + "00000001" + "0000000174" + ID_BYTES + "00000001"
                        + "00000002" + "00000001" + "00000002" + "00000000" + "ffffffff" + "00000003" + "00000004"
                        + "01" + "00000001" + "00000002" + "00000001" + "00000001" + "01" + "00000001" + "00000001"
                        + "00000001" + "00000002" + "00000002" + "00".repeat(16) + ID_BYTES + "00000000"
                        + "00000000");
        assertThat(ImageCodec.decode(ByteBuffer.wrap(encoded))).isEqualTo(image);
    }
}
