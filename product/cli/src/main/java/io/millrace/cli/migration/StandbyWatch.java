package io.millrace.cli.migration;

import io.millrace.api.standby.PromoteStandbyCall.Request;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.standby.StandbyStatus.Peer;
import io.millrace.api.standby.StandbyStatus.Refusal;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.Table;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** Waits for the steps of a new link or a promotion, by reading the status of the cluster. */
record StandbyWatch(Supplier<StandbyStatus> status, Consumer<String> progress, LongSupplier nowMs, LongConsumer sleep) {
    private static final long POLL_MS = 100;
    private static final Duration READY_MAX = Duration.ofSeconds(20);

    /** A broker's metadata can be from before the promotion began, but not for this long. */
    private static final Duration STALE_MAX = Duration.ofSeconds(20);

    /** A link that has not changed compares the topics every five seconds, so it can still show a stop whose cause has just gone. */
    private static final Duration NEXT_COMPARISON = Duration.ofSeconds(7);

    StandbyWatch(Supplier<StandbyStatus> status, Consumer<String> progress) {
        this(status, progress, Time.SYSTEM::hiResClockMs, Time.SYSTEM::sleep);
    }

    /**
     * Waits until the brokers have compared the topics of this cluster with the primary's. Returns the status with their result.
     *
     * @throws CliException if they have not done that in time
     */
    StandbyStatus awaitComparison(Duration limit) {
        StandbyStatus present = await(limit, each -> !isCompared(each));
        if (!isCompared(present)) {
            throw CliException.failed(
                    ("The link is saved, but the brokers have not compared all topics with the primary's yet. "
                                            + Table.printable(present.problem()))
                                    .strip()
                            + " See 'millrace standby status'. To wait again, repeat this command.");
        }
        return await(NEXT_COMPARISON, each -> !each.stoppedTopics().isEmpty());
    }

    private static boolean isCompared(StandbyStatus present) {
        return present.state().equals(StandbyStatus.FOLLOWING)
                && present.topics().stream().noneMatch(topic -> topic.state().equals(StandbyStatus.READ_ONLY));
    }

    /** Gives a standby that has just started some seconds, and also groups whose members have just left. Returns the last status. */
    StandbyStatus awaitReady(Request request) {
        return await(READY_MAX, present -> {
            List<Refusal> refusals = present.refusals(request);
            return refusals.isEmpty()
                    ? request.isForced() && isStarting(present)
                    : refusals.stream().allMatch(Refusal::endsByItself);
        });
    }

    /** A standby needs its coordinator to know what it can lose. */
    private static boolean isStarting(StandbyStatus present) {
        return present.state().equals(StandbyStatus.STARTING) && present.lagMs() == StandbyStatus.UNKNOWN;
    }

    /** @throws CliException if the cluster goes back to being a standby */
    void awaitEnd() {
        String shown = "";
        long promotingMs = nowMs.getAsLong();
        for (StandbyStatus present = status.get();
                !present.state().equals(StandbyStatus.NONE);
                present = status.get()) {
            if (present.state().equals(StandbyStatus.PROMOTING)) {
                promotingMs = nowMs.getAsLong();
            } else if (nowMs.getAsLong() - promotingMs > STALE_MAX.toMillis()) {
                throw CliException.failed(
                        "The promotion was abandoned, by 'millrace standby create --from HOST:PORT' here, by a forced promotion of the other cluster, or by a failed check."
                                + " This cluster is still a standby. See 'millrace standby promote --dry-run'.");
            }
            if (!present.problem().isEmpty() && !present.problem().equals(shown)) {
                shown = present.problem();
                progress.accept("Waiting: " + shown);
            }
            sleep.accept(POLL_MS);
        }
    }

    /**
     * Waits until the former primary follows. Returns false if the feature level keeps this cluster from knowing that.
     *
     * @throws CliException if it does not follow in time
     */
    boolean awaitFollower(Duration limit) {
        Peer peer = await(
                        limit,
                        present -> List.of(Peer.WAITING, Peer.STOPPED)
                                .contains(present.peer().state()))
                .peer();
        if (peer.state().equals(Peer.FOLLOWS) || peer.state().equals(Peer.NONE)) {
            return peer.state().equals(Peer.FOLLOWS);
        }
        throw CliException.failed("This cluster is promoted and takes records, but it has no working standby. "
                + StandbySubcommand.describe(peer)
                + " See 'millrace standby status' there. To wait again, repeat this command.");
    }

    private StandbyStatus await(Duration limit, Predicate<StandbyStatus> waits) {
        long endMs = nowMs.getAsLong() + limit.toMillis();
        StandbyStatus present = status.get();
        while (waits.test(present) && nowMs.getAsLong() < endMs) {
            sleep.accept(POLL_MS);
            present = status.get();
        }
        return present;
    }
}
