package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.MigrationPolicy;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which conversions {@code group.consumer.migration.policy} allows. The transcripts show how they work. */
class MigrationPolicyTest {
    private final SimulatedWorld world = new SimulatedWorld();
    private final SimulatedTopics topics = new SimulatedTopics();

    /** Sends the requests to a coordinator with this policy and returns the last response. */
    private String send(MigrationPolicy policy, String... requests) {
        ConsumerGroupConfig defaults = ConsumerGroupConfig.DEFAULTS;
        ConsumerGroupConfig config = new ConsumerGroupConfig(
                defaults.sessionTimeoutMs(),
                defaults.heartbeatIntervalMs(),
                defaults.assignmentIntervalMs(),
                defaults.maxSize(),
                defaults.assignors(),
                policy);
        topics.create("t", 2);
        List<String> responses = new ArrayList<>();
        try (GroupCoordinator coordinator = GroupCoordinatorFactory.coordinator(
                GroupConfig.DEFAULTS,
                world.environment(),
                () -> UUID.randomUUID().toString(),
                topics.context(config))) {
            coordinator.onElection(coordinator.partitionFor("g"), 1);
            world.settle();
            Transcript transcript = new Transcript(coordinator, topics);
            for (String request : requests) {
                transcript.send(request);
                world.advance(3_000);
                responses.addAll(transcript.responses());
            }
        }
        return responses.getLast();
    }

    @ParameterizedTest
    @EnumSource
    void upgradesClassicGroupOnlyIfAllowed(MigrationPolicy policy) {
        String group = send(
                policy,
                "join a v=3 protocols=range:@t",
                "sync a assign=a:@/t-0/t-1",
                "consumer-heartbeat n topics=t",
                "describe-consumer g");

        assertThat(group)
                .startsWith("g describe-consumer " + (policy.allowsUpgrade() ? "Reconciling" : "GROUP_ID_NOT_FOUND"));
    }

    @ParameterizedTest
    @EnumSource
    void downgradesGroupWithOnlyClassicMembersOnlyIfAllowed(MigrationPolicy policy) {
        String group = send(
                policy,
                "consumer-heartbeat n topics=t",
                "join a v=3 protocols=range:@t",
                "consumer-heartbeat n epoch=-1",
                "describe-consumer g");

        // With DISABLED, the classic member could not join in the first place.
        String notDowngraded = policy == MigrationPolicy.DISABLED ? "Empty" : "Reconciling";
        assertThat(group)
                .startsWith("g describe-consumer " + (policy.allowsDowngrade() ? "GROUP_ID_NOT_FOUND" : notDowngraded));
    }

    @Test
    void rejectsClassicMembersOfAConsumerGroupIfMigrationIsDisabled() {
        String response =
                send(MigrationPolicy.DISABLED, "consumer-heartbeat n topics=t", "join a v=3 protocols=range:@t");

        assertThat(response).startsWith("a join INCONSISTENT_GROUP_PROTOCOL");
    }
}
