package io.millrace.compat.released;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades from an older release than the previous one, which {@code tests/check/scripts/oldest-release} builds. */
final class OldestReleaseUpgradeIT extends RollingUpgradeIT {
    OldestReleaseUpgradeIT(@TempDir Path directory) {
        super(directory);
    }

    @Override
    String release() {
        return "oldest-release";
    }
}
