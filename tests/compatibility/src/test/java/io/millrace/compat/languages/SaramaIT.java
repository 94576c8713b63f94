package io.millrace.compat.languages;

import java.util.List;

/** Sarama, a client in pure Go. */
final class SaramaIT extends LanguageSuite {
    @Override
    void requireLibrary() {
        Go.requireSarama();
    }

    @Override
    Driver driver(String bootstrap) {
        return Go.driver(bootstrap);
    }

    /** Sarama 1.22 sends Produce v3, and zstd needs v7. */
    @Override
    List<String> codecs() {
        return List.of("none", "gzip", "snappy", "lz4");
    }
}
