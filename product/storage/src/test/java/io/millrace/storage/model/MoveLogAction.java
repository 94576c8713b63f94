package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.kafka.common.errors.KafkaStorageException;

/** Moves a log to a random directory. If that is its own one, this cancels a move in progress. */
final class MoveLogAction implements ModelAction {
    @Override
    public void on(ModelRun run) {
        LogModel model = run.randomModel();
        Path to = ModelRun.DIRECTORIES.get(run.random.nextInt(ModelRun.DIRECTORIES.size()));
        model.mayMove();
        try {
            var _ = run.store().moves().move(model.partition, model.config, to);
        } catch (KafkaStorageException e) {
            assertThat(run.areAllOnline()).as("rejected with %s", e).isFalse();
        }
    }

    /** Completes all moves, and checks that each log is in one directory and that no future logs are left. */
    static void completeAll(ModelRun run) {
        run.runWorkers();
        run.store().tick();
        run.runWorkers();
        for (LogModel model : run.models()) {
            assertThat(run.store().directories())
                    .filteredOn(directory -> directory.logs().containsKey(model.partition))
                    .hasSize(1);
        }
        assertThat(run.store().directories())
                .allMatch(directory -> directory.copies().isEmpty());
    }
}
