package io.millrace.compat.conversation;

import java.util.ArrayList;
import java.util.List;

/** A topic and what clients do with it, one after the other. */
record Conversation(long seed, TopicSettings topic, List<Step> steps) {
    static Conversation of(long seed) {
        var draw = new Draw(seed);
        var topic = TopicSettings.draw(draw);
        var steps = new ArrayList<Step>();
        for (int round = draw.oneOf(1, 2, 3); round > 0; round--) {
            steps.add(Produce.draw(draw, topic));
            if (draw.percent(20)) {
                steps.add(new DeleteRecords(draw.below(101)));
            }
            if (draw.percent(25)) {
                steps.add(ExceedQuota.draw(draw));
            }
            if (draw.percent(25) && topic.hasCreateTimes()) {
                steps.add(SeekToTime.draw(draw));
            }
            for (int fetches = draw.oneOf(2, 3, 4); fetches > 0; fetches--) {
                steps.add(Poll.draw(draw));
            }
        }
        steps.add(CatchUp.draw(draw));
        steps.add(new ReadStored());
        return new Conversation(seed, topic, steps);
    }

    @Override
    public String toString() {
        var text = new StringBuilder("seed " + seed + ": " + topic);
        for (int i = 0; i < steps.size(); i++) {
            text.append("\n  step ").append(i).append(": ").append(steps.get(i));
        }
        return text.toString();
    }

    /**
     * Returns the steps that may get a batch above their limit for a partition, and need more than that limit to end their wait. Only Millrace
     * adds the records that no longer fit to the size of such a batch, and so answers earlier. The manual lists that.
     */
    List<Integer> pollsOfOversizedBatches() {
        List<Integer> polls = new ArrayList<>();
        int batchBytesMax = 0;
        for (int index = 0; index < steps.size(); index++) {
            if (steps.get(index) instanceof Produce produce) {
                batchBytesMax = Math.max(batchBytesMax, produce.settings().batchSize());
            } else if (steps.get(index) instanceof Poll poll
                    && poll.position() != Poll.Position.LOG_END
                    && poll.settings().maxPartitionFetchBytes()
                            < Math.min(batchBytesMax, poll.settings().fetchMinBytes())) {
                polls.add(index);
            }
        }
        return polls;
    }
}
