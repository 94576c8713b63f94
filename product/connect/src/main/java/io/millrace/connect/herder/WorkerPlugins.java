package io.millrace.connect.herder;

import java.util.Map;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.sink.SinkTask;

/** Loads the plug-ins of a worker, and wraps each sink task in {@link DroppedRecordCommits}. */
public final class WorkerPlugins extends Plugins {
    public WorkerPlugins(Map<String, String> config) {
        super(config);
    }

    @Override
    public Task newTask(Class<? extends Task> type) {
        Task task = super.newTask(type);
        return task instanceof SinkTask sink ? new DroppedRecordCommits(sink) : task;
    }
}
