package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how consumer groups react to new topics. */
class TopicChangesTest {
    private static final int MAX_BATCH_BYTES = 4_000;

    private final SimulatedWorld world = new SimulatedWorld();
    private final SimulatedTopics topics = new SimulatedTopics();
    private final GroupCoordinator groups = GroupCoordinatorFactory.coordinator(
            new GroupConfig(
                    1,
                    6_000,
                    60_000,
                    0,
                    100,
                    100,
                    3_600_000,
                    600_000,
                    () -> MAX_BATCH_BYTES,
                    10,
                    1_000,
                    ShareGroupConfig.DEFAULTS,
                    StreamsGroupConfig.DEFAULTS),
            world.environment(),
            () -> "member",
            topics.context(ConsumerGroupConfig.DEFAULTS));
    private final Transcript transcript = new Transcript(groups, topics);

    private List<String> send(String request) {
        transcript.send(request);
        world.settle();
        return transcript.responses();
    }

    @Test
    void assignsNewTopicsEvenIfAnotherGroupMatchesTooManyForOneBatch() {
        groups.onElection(0, 1);
        world.settle();
        send("consumer-heartbeat a group=large regex=x.*");
        send("consumer-heartbeat b group=small topics=t");
        send("consumer-heartbeat c group=another topics=t");
        List<String> created = new ArrayList<>(List.of("t"));
        for (int i = 0; i < 50; i++) {
            created.add("x" + "y".repeat(100) + i);
        }
        created.forEach(name -> topics.create(name, 1));

        groups.onTopicsChanged(created);
        world.settle();
        world.advance(ConsumerGroupConfig.DEFAULTS.assignmentIntervalMs().value());

        assertThat(send("consumer-heartbeat b group=small"))
                .containsExactly("b consumer-heartbeat epoch=3 assigned [t-0]");
        assertThat(send("consumer-heartbeat c group=another"))
                .containsExactly("c consumer-heartbeat epoch=3 assigned [t-0]");
    }
}
