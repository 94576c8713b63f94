package io.millrace.storage.log;

import io.millrace.storage.LogSnapshot.EpochStart;
import io.millrace.storage.PartitionLog.EpochEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The leader epochs of a log with the offset at which each starts (KIP-101). Immutable.
 *
 * <p>The text format is that of Kafka's file leader-epoch-checkpoint: version 0, the number of entries, and a line with epoch and
 * start offset for each.
 */
public record LeaderEpochs(List<Start> starts) {
    /** Name of Kafka's file in a log's directory. */
    public static final String FILE = "leader-epoch-checkpoint";

    public static final LeaderEpochs NONE = new LeaderEpochs(List.of());

    private static final String VERSION = "0";

    /** An epoch and the offset of its first record. Both increase from entry to entry. */
    public record Start(int epoch, long offset) {}

    public static LeaderEpochs of(List<EpochStart> epochs) {
        return new LeaderEpochs(epochs.stream()
                .map(each -> new Start(each.leaderEpoch(), each.startOffset()))
                .toList());
    }

    public List<EpochStart> asList() {
        return starts.stream()
                .map(start -> new EpochStart(start.epoch(), start.offset()))
                .toList();
    }

    public Optional<Integer> latest() {
        return starts.isEmpty()
                ? Optional.empty()
                : Optional.of(starts.getLast().epoch());
    }

    /** Whether a record with this epoch starts a new one. */
    public boolean isNew(int epoch) {
        return epoch >= 0 && (starts.isEmpty() || epoch > starts.getLast().epoch());
    }

    /** Returns these epochs and a new one that starts at an offset. */
    public LeaderEpochs with(int epoch, long offset) {
        List<Start> all = new ArrayList<>(starts.size() + 1);
        for (Start start : starts) {
            if (start.offset() < offset) {
                all.add(start);
            }
        }
        all.add(new Start(epoch, offset));
        return new LeaderEpochs(List.copyOf(all));
    }

    /** Returns these epochs with one that starts at an offset, where they have an older one. */
    public LeaderEpochs startingEarlier(int epoch, long offset) {
        List<Start> all = new ArrayList<>(truncatedTo(offset).starts);
        all.add(new Start(epoch, offset));
        starts.stream()
                .filter(start -> start.epoch() > epoch && start.offset() > offset)
                .forEach(all::add);
        return new LeaderEpochs(List.copyOf(all));
    }

    /** Returns the epoch of the record at an offset. */
    public Optional<Integer> epochAt(long offset) {
        for (Start start : starts.reversed()) {
            if (start.offset() <= offset) {
                return Optional.of(start.epoch());
            }
        }
        return Optional.empty();
    }

    /**
     * Whether a batch with an epoch above 0 has started one at an offset. The first entry may have been moved to the start of the log
     * instead.
     */
    public boolean risesAt(long offset) {
        return (offset == 0 || epochAt(offset - 1).isPresent())
                && epochAt(offset).orElse(0) > epochAt(offset - 1).orElse(0);
    }

    /**
     * Returns where an epoch ended (KIP-279).
     *
     * @param current the leader's epoch, which may have no records yet
     */
    public Optional<EpochEnd> endOf(int epoch, int current, long logEnd) {
        if (epoch < 0) {
            return Optional.empty();
        }
        if (epoch == current
                || latest().filter(latest -> latest == epoch && current <= epoch)
                        .isPresent()) {
            return Optional.of(new EpochEnd(epoch, logEnd));
        }
        int floor = -1;
        for (Start start : starts) {
            if (start.epoch() > epoch) {
                return Optional.of(new EpochEnd(floor < 0 ? epoch : floor, start.offset()));
            }
            floor = start.epoch();
        }
        // A log whose records were all deleted has no epochs, and every earlier epoch ended at its end.
        return epoch < current ? Optional.of(new EpochEnd(floor < 0 ? epoch : floor, logEnd)) : Optional.empty();
    }

    /** Returns the epochs that start before the log's new end. */
    public LeaderEpochs truncatedTo(long end) {
        if (starts.isEmpty() || starts.getLast().offset() < end) {
            return this;
        }
        return new LeaderEpochs(
                starts.stream().filter(start -> start.offset() < end).toList());
    }

    /** Returns the epochs from the log's new start on. The epoch of the first record starts there. */
    public LeaderEpochs startingAt(long logStart) {
        if (starts.isEmpty() || starts.getFirst().offset() >= logStart) {
            return this;
        }
        List<Start> kept = new ArrayList<>();
        epochAt(logStart).ifPresent(epoch -> kept.add(new Start(epoch, logStart)));
        starts.stream().filter(start -> start.offset() > logStart).forEach(kept::add);
        return new LeaderEpochs(List.copyOf(kept));
    }

    public String asText() {
        StringBuilder text =
                new StringBuilder(VERSION).append('\n').append(starts.size()).append('\n');
        for (Start start : starts) {
            text.append(start.epoch()).append(' ').append(start.offset()).append('\n');
        }
        return text.toString();
    }

    /** Parses the text format. Empty if the text is invalid. */
    public static Optional<LeaderEpochs> ofText(String text) {
        List<String> lines = text.lines().toList();
        try {
            if (lines.size() < 2
                    || !lines.getFirst().equals(VERSION)
                    || Integer.parseInt(lines.get(1)) != lines.size() - 2) {
                return Optional.empty();
            }
            List<Start> all = new ArrayList<>();
            for (String line : lines.subList(2, lines.size())) {
                int space = line.indexOf(' ');
                all.add(new Start(
                        Integer.parseInt(line.substring(0, Math.max(0, space))),
                        Long.parseLong(line.substring(space + 1))));
            }
            return Optional.of(new LeaderEpochs(List.copyOf(all)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
