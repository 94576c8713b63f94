package io.millrace.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Packs {@link FileSink} and {@link FileSource} as a plug-in. */
final class PluginArchive {
    private PluginArchive() {}

    /** Has no manifest for the service loader, and an entry that points out of the directory. */
    static Path writeTo(Path files) throws IOException {
        Path archive = files.resolve("file-sink.zip");
        try (var zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            zip.putNextEntry(new ZipEntry("../lib/sink.jar"));
            var jar = new ZipOutputStream(zip);
            for (Class<?> type :
                    List.of(FileSink.class, FileSink.Appender.class, FileSource.class, FileSource.LineTask.class)) {
                String name = type.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new ZipEntry(name));
                try (InputStream bytes = Objects.requireNonNull(type.getResourceAsStream('/' + name))) {
                    bytes.transferTo(jar);
                }
            }
            jar.finish();
        }
        return archive;
    }
}
