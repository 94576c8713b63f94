package io.millrace.quorum.local;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The file {@code directories} in the metadata directory: the log directories of the last run, by id.
 *
 * <pre>
 *  0  header  see {@link FileHeader}
 * 24  crc     int32: CRC32C of everything after it
 * 28  text    UTF-8, one line per directory: id, space, path
 * </pre>
 */
final class LogDirsFile {
    /** Stands for the path of a directory that an earlier run had, but the last one did not. */
    static final Path ABSENT = Path.of("-");

    private static final int TEXT_OFFSET = FileHeader.BYTES + Integer.BYTES;

    private LogDirsFile() {}

    static boolean exists(Path metaDirectory) {
        return Files.exists(file(metaDirectory));
    }

    /** Paths by id. If two directories have the same path, the later one is the newer. */
    static Map<Uuid, Path> read(Path metaDirectory) throws IOException {
        Path file = file(metaDirectory);
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        FileHeader.read(bytes, FileHeader.Kind.LOG_DIRECTORIES, file);
        int length = bytes.limit() - TEXT_OFFSET;
        if (length < 0 || bytes.getInt() != FileHeader.crc(bytes, TEXT_OFFSET, length)) {
            throw CorruptMetadataException.at(file, FileHeader.BYTES, "the checksum is wrong");
        }
        Map<Uuid, Path> directories = new LinkedHashMap<>();
        StandardCharsets.UTF_8.decode(bytes).toString().lines().forEach(line -> {
            int space = line.indexOf(' ');
            directories.put(Uuid.fromString(line.substring(0, space)), Path.of(line.substring(space + 1)));
        });
        return directories;
    }

    static void write(Path metaDirectory, Map<Uuid, Path> directories) throws IOException {
        StringBuilder lines = new StringBuilder();
        directories.forEach(
                (id, path) -> lines.append(id).append(' ').append(path).append('\n'));
        byte[] text = lines.toString().getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(TEXT_OFFSET + text.length);
        FileHeader.write(bytes, FileHeader.Kind.LOG_DIRECTORIES, 0);
        bytes.put(TEXT_OFFSET, text).putInt(FileHeader.crc(bytes, TEXT_OFFSET, text.length));
        new MetadataDirectory(metaDirectory).replace(file(metaDirectory), bytes.rewind());
    }

    private static Path file(Path metaDirectory) {
        return metaDirectory.resolve("directories");
    }
}
