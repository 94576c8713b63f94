package io.millrace.metadata;

import io.millrace.metadata.MetadataCommand.ChangeState;
import java.util.List;
import java.util.Set;

/**
 * Marks the brokers that the controller has demoted. Such a broker leads a partition only if no other
 * replica can, and is in sync only where it is needed.
 */
public final class SlowBrokers {
    private SlowBrokers() {}

    /** The work in which a broker is slow. The names are stored. */
    public enum Symptom {
        /** Its own logs become durable late. */
        DISK,
        /** A leader waits for it. */
        FOLLOWER,
        /** It waits for most of its followers. */
        LEADER
    }

    /**
     * A wait for a broker, beside the same wait for the others.
     *
     * @param othersMs {@link #NO_COMPARISON} if no other broker does such work
     */
    public record Evidence(Symptom symptom, long waitMs, long othersMs) {
        public static final long NO_COMPARISON = -1;

        /** Returns a sentence without its full stop, in which "it" is the broker. */
        public String describe() {
            String wait = switch (symptom) {
                case DISK -> "its flushes take ";
                case FOLLOWER -> "a leader waits for it for ";
                case LEADER -> "its followers confirm its records after ";
            };
            return wait + waitMs + " ms" + (othersMs == NO_COMPARISON ? "" : " (other brokers: " + othersMs + " ms)");
        }

        /** Returns a sentence that names the likely cause. */
        public String advice() {
            return switch (symptom) {
                case DISK -> "Check its disks.";
                case FOLLOWER -> "Check its network, disks and CPU.";
                case LEADER -> "Check its network, also the MTU.";
            };
        }
    }

    /** @param returnAfterMs how long the broker has to keep up with the others before the mark is removed */
    public record Mark(int brokerId, Evidence evidence, long returnAfterMs) {}

    public static boolean isMarked(ClusterImage image, int brokerId) {
        return image.state().has(StateParts.SLOW_BROKERS, brokerId);
    }

    /** The ids of the marked brokers. */
    public static Set<Integer> brokers(ClusterImage image) {
        return image.state().keys(StateParts.SLOW_BROKERS);
    }

    /** The marks, by broker id. A single broker has none, although recovered metadata may contain one. */
    public static List<Mark> marks(ClusterImage image) {
        return brokers(image).stream()
                .filter(_ -> image.brokers().size() > 1)
                .sorted()
                .flatMap(id -> image.state().get(StateParts.SLOW_BROKERS, id).stream())
                .toList();
    }

    /** The command that sets a mark, and elects other leaders. */
    public static ChangeState mark(Mark mark) {
        return new ChangeState(StateParts.SLOW_BROKERS.set(mark.brokerId, mark));
    }

    public static ChangeState unmark(int brokerId) {
        return new ChangeState(StateParts.SLOW_BROKERS.remove(brokerId));
    }
}
