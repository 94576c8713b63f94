package io.millrace.launcher;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a new clone with the launcher and a fake Maven. */
abstract class LauncherFixture {
    Sandbox sandbox;
    Path launcher;

    @BeforeEach
    final void createClone(@TempDir Path directory) throws IOException {
        sandbox = new Sandbox(directory.toRealPath()).withMaven();
        launcher = sandbox.clone.resolve("millrace");
    }
}
