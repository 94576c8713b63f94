package io.millrace.quorum.ratis.observer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.QuorumLogState;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a voter with the entries 11 to 20 of term 5 sends to an observer. */
class MetadataFeedTest {
    private static final long TERM = 5;
    private static final long FIRST = 11;
    private static final long LAST = 20;

    @ParameterizedTest(name = "observer at entry {1} of term {0}, first known term at {2}, leader {3}: {4}")
    @CsvSource({
        "5, 15, 10, true, 5 entries",
        "5, 15, 10, false, 5 entries",
        "5, 10, 10, true, 10 entries",
        "5, 20, 10, true, 0 entries",
        "6, 25, 10, true, 0 entries",
        "5, 9, 10, true, snapshot",
        "5, 10, 11, true, snapshot",
        "0, -1, 10, true, snapshot",
        "4, 15, 10, true, other history",
        "4, 10, 10, true, other history",
        "4, 25, 10, true, other history",
        "6, 15, 10, true, other history",
        "6, 15, 10, false, 0 entries",
        "6, 9, 10, false, 0 entries"
    })
    void sendsEntriesOnlyAfterOneOfTheSameTerm(
            long term, long index, long firstKnownTerm, boolean hasLeader, String expected) throws Exception {
        Voter voter = new Voter(clusterOfOne(), firstKnownTerm, hasLeader);
        String observer =
                QuorumMember.addresses(voter.image).keySet().iterator().next();
        MetadataFeed feed = new MetadataFeed(() -> Optional.of(voter), () -> QuorumView.NONE, Duration.ZERO);
        ObserverFetch fetch = new ObserverFetch(new PeerPosition(term, index), Optional.empty(), -1, 0);

        byte[] response = feed.fetch(observer, fetch.encode()).get(60, TimeUnit.SECONDS);

        assertThat(describe(ObserverFetchResponse.decode(response).content())).isEqualTo(expected);
    }

    private static String describe(ObserverFetchResponse.Content content) {
        return switch (content) {
            case ObserverFetchResponse.Entries entries -> entries.entries().size() + " entries";
            case ObserverFetchResponse.SnapshotPart _ -> "snapshot";
            case ObserverFetchResponse.OtherHistory _ -> "other history";
            case ObserverFetchResponse.NoVoter _ -> "no voter";
        };
    }

    private static ClusterImage clusterOfOne() {
        ClusterImage created = CommandProcessor.apply(
                        ClusterImage.EMPTY, new CreateCluster(new Uuid(7, 7), FeatureLevel.LATEST))
                .image();
        return CommandProcessor.apply(
                        created, new AdmitBroker(3, new Uuid(3, 3), "127.0.0.1:1", null, FeatureLevelRange.KNOWN))
                .image();
    }

    private record Voter(ClusterImage image, long firstKnownTerm, boolean hasLeader) implements MetadataFeed.Source {
        @Override
        public AppliedState applied() {
            return new AppliedState(QuorumLogState.of(image), TERM, LAST);
        }

        @Override
        public Optional<CommittedEntry> entry(long index) {
            return index < FIRST ? Optional.empty() : Optional.of(new CommittedEntry(TERM, ByteBuffer.allocate(0)));
        }

        @Override
        public OptionalLong term(long index) {
            return index < firstKnownTerm ? OptionalLong.empty() : OptionalLong.of(TERM);
        }

        @Override
        public QuorumView view() {
            return new QuorumView(hasLeader ? Optional.of("leader") : Optional.empty(), TERM, List.of(), false);
        }

        @Override
        public boolean needsRaftOn(String peer) {
            return false;
        }
    }
}
