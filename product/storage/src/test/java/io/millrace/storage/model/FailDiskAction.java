package io.millrace.storage.model;

import io.millrace.storage.sim.SimFault;
import io.millrace.storage.sim.SimOp;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;

/** Lets some kinds of disk operations fail in one log directory, which then goes offline. The others stay online. */
final class FailDiskAction implements ModelAction {
    @Override
    public void on(ModelRun run) {
        Path directory = ModelRun.DIRECTORIES.get(run.random.nextInt(ModelRun.DIRECTORIES.size()));
        Set<SimOp> operations = EnumSet.noneOf(SimOp.class);
        for (SimOp operation : SimOp.values()) {
            if (run.random.nextInt(3) == 0) {
                operations.add(operation);
            }
        }
        run.disk().add(SimFault.failing(operations, path -> path.startsWith(directory), 1 + run.random.nextInt(6)));
    }
}
