package io.millrace.coordinator;

/** A coordinator whose shards follow the leadership of the partitions of its internal topic. */
public abstract class ShardedCoordinator implements ShardElectionListener, AutoCloseable {
    protected abstract ShardRuntime<?, ?> runtime();

    @Override
    public void onPartitions(int count) {
        runtime().resize(count);
    }

    @Override
    public void onElection(int partition, int leaderEpoch) {
        runtime().elect(partition, leaderEpoch);
    }

    @Override
    public void onResignation(int partition) {
        runtime().resign(partition);
    }

    @Override
    public boolean leads(int partition) {
        return runtime().leads(partition);
    }

    @Override
    public void close() {
        runtime().close();
    }
}
