package io.millrace.connect.herder;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.runtime.AbstractStatus;
import org.apache.kafka.connect.runtime.ConnectorStatus;
import org.apache.kafka.connect.runtime.TaskStatus;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.KafkaStatusBackingStore;
import org.apache.kafka.connect.util.SharedTopicAdmin;

/**
 * Stores the failure of a start as unconditionally as a successful start. Safe for any thread.
 *
 * <p>Kafka Connect drops a failure if another worker has written the stored status in a higher generation of the group. But generations begin
 * again when the brokers have deleted the empty group, and each process of a worker has a new id.
 */
final class StartFailureStore extends KafkaStatusBackingStore {
    /** The connectors and tasks whose present run has written a status. */
    private final Set<Object> started = ConcurrentHashMap.newKeySet();

    StartFailureStore(Converter converter, SharedTopicAdmin admin, String clientIdBase) {
        super(Time.SYSTEM, converter, admin, clientIdBase);
    }

    @Override
    public void put(ConnectorStatus status) {
        note(status);
        super.put(status);
    }

    @Override
    public void put(TaskStatus status) {
        note(status);
        super.put(status);
    }

    @Override
    public void putSafe(ConnectorStatus status) {
        if (endRun(status)) {
            super.put(status);
        } else {
            super.putSafe(status);
        }
    }

    @Override
    public void putSafe(TaskStatus status) {
        if (endRun(status)) {
            super.put(status);
        } else {
            super.putSafe(status);
        }
    }

    private void note(AbstractStatus<?> status) {
        if (status.state() == AbstractStatus.State.RUNNING) {
            started.add(status.id());
        } else if (status.state() == AbstractStatus.State.DESTROYED) {
            started.remove(status.id());
        }
    }

    /** Returns true if the run has failed at its start. */
    private boolean endRun(AbstractStatus<?> status) {
        return !started.remove(status.id()) && status.state() == AbstractStatus.State.FAILED;
    }
}
